package io.kvorum.nemesis;

import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.nemesis.NemesisClient.Result;
import io.kvorum.process.LocalNode;
import io.kvorum.testing.Load;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A workload for rolling restarts. Clients fail over to the next node, and only a node that is being restarted may fail a call. */
final class FailoverClients implements AutoCloseable {
    private static final int HOT_KEYS = 4;
    private static final int COLD_KEYS = 200;
    private static final Duration MAX_THINK_TIME = Duration.ofMillis(10);

    /** Above every deadline of a node, so that the node's own answer comes first. */
    private static final Duration PATIENT = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final Set<LocalNode> restarting = ConcurrentHashMap.newKeySet();
    private final Load load = new Load(Cluster.PATIENCE);

    private FailoverClients(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts so many.
     *
     * @param name begins the name of each, and no other client's of this cluster
     */
    static FailoverClients start(Cluster cluster, String name, int count, Random random) {
        FailoverClients all = new FailoverClients(cluster);
        for (int i = 0; i < count; i++) {
            Random own = new Random(random.nextLong());
            NemesisClient client = new NemesisClient(cluster, name + i);
            all.load.startWorker(MAX_THINK_TIME, own, () -> all.request(client, own));
        }
        return all;
    }

    /** One request, which has to be answered by one of the nodes the first time it is asked. */
    private void request(NemesisClient client, Random random) {
        List<LocalNode> nodes = cluster.nodes();
        int first = random.nextInt(nodes.size());
        int draw = random.nextInt(10);
        String key = random.nextBoolean() ? "hot" + random.nextInt(HOT_KEYS) : "cold" + random.nextInt(COLD_KEYS);
        boolean withContext = random.nextBoolean();
        for (int i = 0; i < nodes.size(); i++) {
            LocalNode node = nodes.get((first + i) % nodes.size());
            long before = node.transitions();
            boolean excused = restarting.contains(node);
            Result result = draw < 5
                    ? client.read(node, key, Level.CONFIGURED, PATIENT)
                    : draw < 9
                            ? client.put(node, key, withContext, Level.CONFIGURED, PATIENT)
                            : client.delete(node, key, withContext, Level.CONFIGURED, PATIENT);
            if (result == Result.DONE) {
                return;
            }
            excused |= restarting.contains(node) || node.transitions() != before;
            cluster.coverage().count((excused ? "restarting node: " : "running node: ") + result);
            if (!excused) {
                broken(node.id() + " is up and the answer to a call of " + key + " was " + result);
            }
        }
        broken("No node answered a call of " + key);
    }

    private void broken(String found) {
        cluster.history().broken(new Violation(Promise.SERVES_AGAIN, found));
    }

    /**
     * Ends a node and starts it again, as an operator is told to. Clients work before it and while the node is down.
     *
     * @param end ends the process
     * @param calls that must be answered in each of these times
     */
    void restart(LocalNode node, Runnable end, int calls) {
        awaitAnswers(calls);
        restarting.add(node);
        end.run();
        awaitAnswers(calls);
        node.start();
        node.awaitReady();
        restarting.remove(node);
        // Ready is not enough: a node that still takes this one for down would be alone with the next one.
        cluster.awaitWhole();
    }

    /** Waits until so many more calls were answered. */
    void awaitAnswers(int more) {
        load.awaitIncrease("answered calls", this::answers, more);
    }

    private int answers() {
        History.Counts now = cluster.history().counts();
        return now.acknowledged() + now.answered();
    }

    /** Waits for the calls under way. */
    @Override
    public void close() {
        load.close();
    }
}
