package io.kvorum.testing;

import io.kvorum.testing.NodeApi.Response;
import java.time.Duration;
import java.util.List;

/**
 * A workload for durability tests. Each client writes to one node without think time, and records every response in {@link LastWrites}.
 * Every fourth write creates a key, and the others overwrite one. A client stops when its node refuses connections.
 */
public final class Writers implements AutoCloseable {
    private static final int OVERWRITTEN_KEYS = 8;

    private final LastWrites writes;
    private final Load load = new Load(Duration.ofSeconds(60));

    private Writers(LastWrites writes) {
        this.writes = writes;
    }

    /**
     * Starts {@code perNode} clients for each node.
     *
     * @param prefix the prefix of every key; it must be new to {@code writes}, because each key may have only one writer
     */
    public static Writers start(LastWrites writes, String prefix, int perNode, List<NodeApi> nodes) {
        Writers writers = new Writers(writes);
        for (int i = 0; i < perNode * nodes.size(); i++) {
            NodeApi node = nodes.get(i % nodes.size());
            String client = prefix + "/" + i;
            writers.load.startWorkerWhile(
                    iteration -> writers.write(client, node, iteration).status() != Response.NOT_SENT);
        }
        return writers;
    }

    private Response write(String client, NodeApi node, int iteration) {
        String key = client + (iteration % 4 == 0 ? "/new" + iteration : "/over" + iteration % OVERWRITTEN_KEYS);
        String value = client + "=" + iteration;
        Response response = node.put(key, value);
        writes.record(key, value, response);
        return response;
    }

    public void awaitAcknowledgements(int more) {
        load.awaitIncrease("acknowledged writes", writes::acknowledgements, more);
    }

    /** Stops the clients, and waits until all responses are recorded. */
    @Override
    public void close() {
        load.close();
    }
}
