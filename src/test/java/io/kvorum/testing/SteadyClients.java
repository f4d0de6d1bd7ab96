package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.NodeApi.Answer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Clients that write through one node and read it back through the next, and for whom no request may fail. They try nothing
 * again, and are told which nodes to use as a load balancer is.
 */
public final class SteadyClients implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int WRITES_OF_A_KEY = 3;
    /** Leaves the processors to nodes that start. */
    private static final int PAUSE_MILLIS = 50;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CLIENTS);
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final LastWrites writes = new LastWrites();
    private List<NodeApi> nodes;

    /** @param prefix of every key */
    public SteadyClients(String prefix, List<NodeApi> nodes) {
        this.nodes = nodes;
        for (int i = 0; i < CLIENTS; i++) {
            String client = prefix + i + "/";
            AtomicInteger turns = new AtomicInteger();
            var unused = threads.scheduleWithFixedDelay(
                    () -> writeAndRead(client, turns.getAndIncrement()), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void writeAndRead(String client, int turn) {
        lock.readLock().lock();
        try {
            if (nodes.isEmpty()) {
                return;
            }
            String key = client + turn / WRITES_OF_A_KEY;
            String value = "value " + turn;
            NodeApi node = nodes.get(turn % nodes.size());
            Answer written = node.put(key, value);
            Answer read = nodes.get((turn + 1) % nodes.size()).get(key);
            if (written.status() != 200 || !value.equals(read.value())) {
                failures.add("PUT of %s at %s: %d %s, GET at the next: %d %s"
                        .formatted(key, node.base(), written.status(), written.text(), read.status(), read.text()));
            }
            writes.record(key, value, written);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns when no request is under way at any other node. */
    public void use(List<NodeApi> others) {
        lock.writeLock().lock();
        try {
            nodes = others;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Waits for some more writes and reads; fails if any request has failed so far. */
    public void awaitProgress() {
        int wanted = writes.acknowledgements() + 3 * CLIENTS;
        await("acknowledged writes")
                .atMost(Duration.ofMinutes(1))
                .until(() -> !failures.isEmpty() || writes.acknowledgements() >= wanted);
        assertThat(failures).as("failed requests").isEmpty();
    }

    /** Ends the load, and reads all that was written through this node. */
    public void assertNothingFailedOrLost(NodeApi node) {
        awaitProgress();
        use(List.of());
        assertThat(failures).as("failed requests").isEmpty();
        assertThat(writes.violations(node)).isEmpty();
        System.out.println(writes.acknowledgements() + " writes and as many reads, none failed or lost");
    }

    @Override
    public void close() {
        use(List.of());
        threads.shutdownNow();
    }
}
