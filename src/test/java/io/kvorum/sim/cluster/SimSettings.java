package io.kvorum.sim.cluster;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.RepairMode;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * The size, configuration and workload of a simulated cluster. Randomized runs {@link #draw} them from the seed, while scripted tests use
 * fixed ones.
 *
 * @param nodes the number of founding members
 * @param spare the number of further nodes that may join later
 * @param spec the initial N, W and R
 * @param segmentBytes the size of a log segment
 * @param batchRecords the limit on records per batch
 * @param hintRecords the limit on hints per peer
 * @param siblings the limit on siblings per key
 * @param snapshotMillis the interval between snapshots
 * @param clients the number of concurrent clients
 * @param operations the total number of operations of all clients
 * @param coldKeys the number of rarely used keys, in addition to the {@link #HOT_KEYS}
 * @param thinkMillis a client's maximum think time between operations
 * @param keepSeconds how long tombstones are retained; 0 means forever
 * @param endingPercent the percentage of writes that have a TTL
 */
public record SimSettings(
        int nodes,
        int spare,
        QuorumSpec spec,
        ConflictPolicy policy,
        RepairMode repair,
        int vnodes,
        long segmentBytes,
        int batchRecords,
        int hintRecords,
        int siblings,
        long snapshotMillis,
        long peerTimeoutMillis,
        int clients,
        int operations,
        int coldKeys,
        int thinkMillis,
        int keepSeconds,
        int endingPercent) {
    /** The number of contended keys, which get two thirds of all operations. */
    public static final int HOT_KEYS = 3;
    /** The timeout of a client's request. */
    public static final long TIMEOUT_MILLIS = 2_000;

    public static final long MAX_SKEW_MILLIS = 5_000;
    /** Enough bytes for the state files and a snapshot. */
    static final long DISK_RESERVE = 3_000;

    static final int BATCH_BYTES = 8_192;

    private static final int PLAIN_OPERATIONS_IN_PAXOS_RUNS = 120;
    private static final int PORT = 7_000;

    private static final int SLOW_THINK_MILLIS = 2_000;
    /** The shortest tombstone retention that these timeouts and this clock skew allow. */
    public static final int SHORT_KEEP_SECONDS = 52;

    private static final List<QuorumSpec> SPECS = List.of(
            new QuorumSpec(3, 2, 2),
            new QuorumSpec(3, 2, 2),
            new QuorumSpec(3, 2, 2),
            new QuorumSpec(3, 3, 1),
            new QuorumSpec(3, 1, 3),
            new QuorumSpec(3, 2, 3),
            new QuorumSpec(3, 1, 1),
            new QuorumSpec(3, 2, 1),
            new QuorumSpec(2, 2, 1),
            new QuorumSpec(5, 3, 3),
            new QuorumSpec(5, 2, 4));

    public static SimSettings draw(Random random) {
        QuorumSpec spec = oneOf(random, SPECS);
        return new SimSettings(
                Math.max(spec.n(), 3 + random.nextInt(5)),
                random.nextInt(3),
                spec,
                oneOf(random, List.of(ConflictPolicy.values())),
                oneOf(random, List.of(RepairMode.values())),
                oneOf(random, List.of(1, 8, 24)),
                oneOf(random, List.of(1_500L, 6_000L, 40_000L)),
                oneOf(random, List.of(1, 4, 64)),
                oneOf(random, List.of(0, 8, 1_000)),
                oneOf(random, List.of(3, 64)),
                oneOf(random, List.of(700L, 5_000L, 30_000L)),
                oneOf(random, List.of(150L, 500L, 1_000L)),
                1 + random.nextInt(6),
                120 + random.nextInt(400),
                10 + random.nextInt(40),
                oneOf(random, List.of(20, 200, 1_000)),
                0,
                0);
    }

    /** Returns fixed, typical settings for three nodes. */
    public static SimSettings ofThreeNodes() {
        return of(3);
    }

    /** Returns fixed, typical settings without spare nodes. */
    public static SimSettings of(int nodes) {
        return of(nodes, 0);
    }

    /** Returns fixed, typical settings: N=3, W=2, R=2 and last write wins. */
    public static SimSettings of(int nodes, int spare) {
        return new SimSettings(
                nodes,
                spare,
                new QuorumSpec(3, 2, 2),
                ConflictPolicy.LWW,
                RepairMode.ASYNC,
                8,
                100_000,
                64,
                1_000,
                3,
                5_000,
                500,
                1,
                0,
                0,
                0,
                0,
                0);
    }

    /** Returns a copy with short tombstone retention and slow clients, so that purges overlap with the workload. */
    public SimSettings purging() {
        return with(SLOW_THINK_MILLIS, SHORT_KEEP_SECONDS, endingPercent);
    }

    /** Returns a copy in which at least half of the writes have a TTL. */
    public SimSettings expiring() {
        return with(thinkMillis, keepSeconds, oneOf(new Random(operations), List.of(50, 80, 95, 100)));
    }

    /** Returns a copy that allows conditional writes. It keeps one client for plain keys, whose pace sets the duration of the run. */
    public SimSettings conditional() {
        return new SimSettings(
                nodes,
                spare,
                spec,
                ConflictPolicy.LWW,
                repair,
                vnodes,
                4 * segmentBytes,
                batchRecords,
                hintRecords,
                siblings,
                snapshotMillis,
                peerTimeoutMillis,
                1,
                PLAIN_OPERATIONS_IN_PAXOS_RUNS,
                coldKeys,
                300 + thinkMillis / 2,
                keepSeconds,
                endingPercent);
    }

    /** Returns a copy with different numbers of nodes and operations. */
    public SimSettings sized(int otherNodes, int otherSpare, int otherOperations) {
        return with(otherNodes, otherSpare, otherOperations, thinkMillis, keepSeconds, endingPercent);
    }

    /** Returns a copy with another N, W and R. */
    public SimSettings withQuorum(QuorumSpec other) {
        return new SimSettings(
                nodes,
                spare,
                other,
                policy,
                repair,
                vnodes,
                segmentBytes,
                batchRecords,
                hintRecords,
                siblings,
                snapshotMillis,
                peerTimeoutMillis,
                clients,
                operations,
                coldKeys,
                thinkMillis,
                keepSeconds,
                endingPercent);
    }

    /** Returns a copy for a large cluster. Few tokens keep the run cheap, and hints are in effect limited only by memory. */
    public SimSettings large(int otherNodes) {
        return new SimSettings(
                otherNodes,
                0,
                spec,
                policy,
                repair,
                Math.min(vnodes, 8),
                segmentBytes,
                batchRecords,
                1_000,
                siblings,
                snapshotMillis,
                peerTimeoutMillis,
                clients,
                operations,
                coldKeys,
                Math.min(thinkMillis, 200),
                keepSeconds,
                endingPercent);
    }

    private SimSettings with(int otherThinkMillis, int otherKeepSeconds, int otherEndingPercent) {
        return with(nodes, spare, operations, otherThinkMillis, otherKeepSeconds, otherEndingPercent);
    }

    private SimSettings with(
            int otherNodes,
            int otherSpare,
            int otherOperations,
            int otherThinkMillis,
            int otherKeepSeconds,
            int otherEndingPercent) {
        return new SimSettings(
                otherNodes,
                otherSpare,
                spec,
                policy,
                repair,
                vnodes,
                segmentBytes,
                batchRecords,
                hintRecords,
                siblings,
                snapshotMillis,
                peerTimeoutMillis,
                clients,
                otherOperations,
                coldKeys,
                otherThinkMillis,
                otherKeepSeconds,
                otherEndingPercent);
    }

    private static <T> T oneOf(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public static String id(int number) {
        return "node" + (number + 1);
    }

    public static String address(String id) {
        return id + ":" + PORT;
    }

    /** Returns the configuration of the node with this zero-based index. Spares alternate between a join address and a peer list. */
    public JsonObject config(int number) {
        String id = id(number);
        // A majority of founders reaches more states than the default does, such as a member that has never run.
        JsonObject cluster = new JsonObject().put("vnodes", vnodes).put("founders", "majority");
        if (number < nodes || number % 2 == 1) {
            JsonArray peers = new JsonArray();
            for (int i = 0; i < nodes; i++) {
                if (i != number) {
                    peers.add(new JsonObject().put("id", id(i)).put("address", address(id(i))));
                }
            }
            cluster.put("peers", peers);
        } else {
            cluster.put("join", address(id(number % nodes)));
        }
        return new JsonObject()
                .put("node", new JsonObject().put("id", id))
                .put("http", new JsonObject().put("port", PORT).put("advertised", address(id)))
                .put("cluster", cluster)
                .put(
                        "quorum",
                        new JsonObject()
                                .put("n", spec.n())
                                .put("w", spec.w())
                                .put("r", spec.r())
                                .put("timeoutMs", TIMEOUT_MILLIS)
                                // Purges assume that no request stays in flight for longer than this.
                                .put("maxTimeoutMs", keepSeconds > 0 ? TIMEOUT_MILLIS : 30_000)
                                .put("peerTimeoutMs", peerTimeoutMillis))
                .put("conflicts", policy.name().toLowerCase(Locale.ROOT))
                .put("repair", repair.name().toLowerCase(Locale.ROOT))
                .put("tombstones", new JsonObject().put("keepSeconds", keepSeconds))
                .put("clock", new JsonObject().put("maxSkewMs", MAX_SKEW_MILLIS))
                .put(
                        "limits",
                        new JsonObject()
                                .put("valueBytes", 1_024)
                                .put("batchBytes", BATCH_BYTES)
                                .put("batchRecords", batchRecords)
                                .put("hintRecords", hintRecords)
                                .put("siblings", siblings)
                                .put("diskReserveBytes", DISK_RESERVE));
    }

    /** Estimates the duration of the workload. */
    public long durationMillis() {
        long calls = operations / clients;
        return 1_000 + calls * (thinkMillis / 2 + 5);
    }
}
