package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NodeApi.Answer;
import java.time.Duration;
import java.util.List;

/**
 * A workload in which no request may fail. Clients write through one node and read back through the next, without retries. The test
 * tells them which nodes to use, as it would tell a load balancer.
 */
public final class SteadyClients implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int WRITES_OF_A_KEY = 3;
    /** Leaves the processors to nodes that start. */
    private static final Duration THINK_TIME = Duration.ofMillis(50);

    private final Load load = new Load(Duration.ofMinutes(1));
    private final LastWrites writes = new LastWrites();
    private List<NodeApi> nodes;

    /** @param prefix of every key */
    public SteadyClients(String prefix, List<NodeApi> nodes) {
        this.nodes = nodes;
        for (int i = 0; i < CLIENTS; i++) {
            String client = prefix + i + "/";
            load.repeat(THINK_TIME, turn -> writeAndRead(client, turn));
        }
    }

    private void writeAndRead(String client, int turn) {
        if (nodes.isEmpty()) {
            return;
        }
        String key = client + turn / WRITES_OF_A_KEY;
        String value = "value " + turn;
        NodeApi node = nodes.get(turn % nodes.size());
        Answer written = node.put(key, value);
        Answer read = nodes.get((turn + 1) % nodes.size()).get(key);
        if (written.status() != 200 || !value.equals(read.value())) {
            throw new AssertionError("PUT of %s at %s: %d %s, GET at the next: %d %s"
                    .formatted(key, node.base(), written.status(), written.text(), read.status(), read.text()));
        }
        writes.record(key, value, written);
    }

    /** Returns when no request is under way at any other node. */
    public void use(List<NodeApi> others) {
        load.whilePaused(() -> nodes = others);
    }

    /** Waits for some more writes and reads; fails if any request has failed so far. */
    public void awaitProgress() {
        load.awaitMore("acknowledged writes", writes::acknowledgements, 3 * CLIENTS);
    }

    /** Ends the load, and reads all that was written through this node. */
    public void assertNothingFailedOrLost(NodeApi node) {
        awaitProgress();
        use(List.of());
        load.assertNothingFailed();
        assertThat(writes.violations(node)).isEmpty();
        System.out.println(writes.acknowledgements() + " writes and as many reads, none failed or lost");
    }

    @Override
    public void close() {
        load.stop();
    }
}
