package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NodeApi.Response;
import java.time.Duration;
import java.util.List;

/**
 * A workload in which no request may fail. Clients write through one node and read back through the next, without retries. The test
 * tells them which nodes to use, as it would tell a load balancer.
 */
public final class SteadyClients implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int WRITES_PER_KEY = 3;
    /** Leaves CPU time for nodes that are starting. */
    private static final Duration THINK_TIME = Duration.ofMillis(50);

    private final Load load = new Load(Duration.ofMinutes(1));
    private final LastWrites writes = new LastWrites();

    /** The nodes that receive requests. The list is replaced only while the load is paused. */
    private List<NodeApi> nodes;

    /** @param prefix the prefix of every key that the clients write */
    public SteadyClients(String prefix, List<NodeApi> nodes) {
        this.nodes = nodes;
        for (int i = 0; i < CLIENTS; i++) {
            String client = prefix + i + "/";
            load.startWorker(THINK_TIME, iteration -> writeAndRead(client, iteration));
        }
    }

    private void writeAndRead(String client, int iteration) {
        if (nodes.isEmpty()) {
            return;
        }
        String key = client + iteration / WRITES_PER_KEY;
        String value = "value " + iteration;
        NodeApi node = nodes.get(iteration % nodes.size());
        Response written = node.put(key, value);
        Response read = nodes.get((iteration + 1) % nodes.size()).get(key);
        if (written.status() != 200 || !value.equals(read.value())) {
            throw new AssertionError("PUT of %s at %s: %d %s, GET at the next: %d %s"
                    .formatted(key, node.base(), written.status(), written.text(), read.status(), read.text()));
        }
        writes.record(key, value, written);
    }

    /** Routes all further requests to the given nodes. Waits for the requests in flight first. */
    public void routeTo(List<NodeApi> targets) {
        load.whilePaused(() -> nodes = targets);
    }

    /** Waits until a few more writes and reads have completed. Fails if any request has failed. */
    public void awaitProgress() {
        load.awaitIncrease("acknowledged writes", writes::acknowledgements, 3 * CLIENTS);
    }

    /** Stops the load, and verifies every acknowledged write through the given node. */
    public void assertNothingFailedOrLost(NodeApi node) {
        awaitProgress();
        routeTo(List.of());
        load.assertNothingFailed();
        assertThat(writes.violations(node)).isEmpty();
        System.out.println(writes.acknowledgements() + " writes and as many reads, none failed or lost");
    }

    @Override
    public void close() {
        load.stop();
    }
}
