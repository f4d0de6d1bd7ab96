package io.kvorum.nemesis;

import io.kvorum.process.LocalNode;
import io.kvorum.testing.Load;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A workload of random calls to random nodes. Most go to a few hot keys. The keys change over time, so that the history of each stays
 * short enough to be checked with every read.
 */
final class Clients implements AutoCloseable {
    private static final int HOT_KEYS = 3;
    private static final int COLD_KEYS = 30;
    /** Calls of all clients together before others become the keys in use. */
    private static final int CALLS_FOR_EACH_KEYS = 600;

    private static final Duration MAX_THINK_TIME = Duration.ofMillis(12);
    private static final int MOMENT_MILLIS = 500;

    private final NemesisCluster cluster;
    private final Load load = new Load(Cluster.PATIENCE);

    private Clients(NemesisCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts so many; what each of them does is drawn from the seed. */
    static Clients start(NemesisCluster cluster, int count, long seed) {
        Clients clients = new Clients(cluster);
        for (int i = 0; i < count; i++) {
            NemesisClient client = new NemesisClient(cluster, "client" + i);
            clients.add(seed + i, random -> clients.anyCall(client, random));
        }
        return clients;
    }

    /** The same with clients that make other calls, and choose their keys themselves. */
    static Clients start(NemesisCluster cluster, int count, long seed, Consumer<Random> anyCall) {
        Clients clients = new Clients(cluster);
        for (int i = 0; i < count; i++) {
            clients.add(seed + i, anyCall);
        }
        return clients;
    }

    private void add(long seed, Consumer<Random> anyCall) {
        Random random = new Random(seed + 1_000);
        load.startWorker(MAX_THINK_TIME, random, () -> anyCall.accept(random));
    }

    private void anyCall(NemesisClient client, Random random) {
        List<LocalNode> nodes = cluster.nodes();
        LocalNode node = nodes.get(random.nextInt(nodes.size()));
        String key = anyKey(random);
        Level level = Level.draw(random);
        boolean withContext = random.nextInt(3) > 0;
        // Most are in a hurry, or all would soon wait for the same node that stands still.
        Duration patience = random.nextInt(15) == 0
                ? NemesisClient.PATIENT
                : Duration.ofMillis(cluster.settings().timeoutMillis() + MOMENT_MILLIS);
        int draw = random.nextInt(100);
        if (draw < 45) {
            client.read(node, key, level, patience);
        } else if (draw < 90) {
            client.put(node, key, withContext, level, patience);
        } else {
            client.delete(node, key, withContext, level, patience);
        }
    }

    private String anyKey(Random random) {
        long now = load.iterations() / CALLS_FOR_EACH_KEYS;
        long generation = random.nextInt(10) == 0 ? random.nextLong(now + 1) : now;
        return random.nextInt(3) > 0
                ? "hot" + generation + "-" + random.nextInt(HOT_KEYS)
                : "cold" + generation + "-" + random.nextInt(COLD_KEYS);
    }

    /** Waits until so many more calls have ended, with any result. */
    void awaitCalls(int more) {
        load.awaitIncrease("calls of the clients", load::iterations, more);
    }

    /** Writes that were acknowledged so far. */
    int acknowledged() {
        return cluster.history().counts().acknowledged();
    }

    /** Waits until so many writes were acknowledged in all. */
    void awaitAcknowledged(int writes) {
        load.await("acknowledged writes", () -> acknowledged() >= writes);
    }

    /** Waits for the calls under way. */
    @Override
    public void close() {
        load.close();
    }
}
