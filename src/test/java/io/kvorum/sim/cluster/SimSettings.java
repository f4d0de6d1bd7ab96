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
 * How one simulated cluster is set up, drawn from the seed.
 *
 * @param nodes members at the beginning
 * @param spare nodes that may join later
 * @param clients how many work side by side
 * @param operations calls of all clients together
 * @param coldKeys keys that are rarely used, beside the few hot ones
 * @param thinkMillis longest pause of a client between two calls
 * @param keepSeconds how long tombstones are kept, 0 for ever
 * @param endingPercent so many of a hundred writes end by themselves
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
    public static final int HOT_KEYS = 3;
    public static final long TIMEOUT_MILLIS = 2_000;
    public static final long MAX_SKEW_MILLIS = 5_000;
    /** Room for the small files and a snapshot. */
    static final long DISK_RESERVE = 3_000;

    static final int BATCH_BYTES = 8_192;

    private static final int PLAIN_CALLS_BESIDE_ROUNDS = 120;
    private static final int PORT = 7_000;

    private static final int SLOW_THINK_MILLIS = 2_000;
    /** As short as may be with these timeouts and clocks. */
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

    /** Three nodes as most people run them, and nothing at random. */
    public static SimSettings ofThreeNodes() {
        return of(3);
    }

    /** The same with any number of nodes. */
    public static SimSettings of(int nodes) {
        return of(nodes, 0);
    }

    /** The same with nodes that may join later. */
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

    /** The same with tombstones that are removed while clients, who take their time, go on. */
    public SimSettings purging() {
        return with(SLOW_THINK_MILLIS, SHORT_KEEP_SECONDS, endingPercent);
    }

    /** The same with values most or all of which end by themselves. */
    public SimSettings ending() {
        return with(thinkMillis, keepSeconds, oneOf(new Random(operations), List.of(50, 80, 95, 100)));
    }

    /** The same where conditional writes are possible. One client of plain keys is left, whose pace sets the length of the run. */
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
                PLAIN_CALLS_BESIDE_ROUNDS,
                coldKeys,
                300 + thinkMillis / 2,
                keepSeconds,
                endingPercent);
    }

    /** The same with other numbers of machines and calls. */
    public SimSettings sized(int otherNodes, int otherSpare, int otherOperations) {
        return with(otherNodes, otherSpare, otherOperations, thinkMillis, keepSeconds, endingPercent);
    }

    /** The same with many machines. They have few tokens, which keeps a run cheap, and only memory limits their hints. */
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

    /** The configuration of one node. One that is not among the first asks to join them, or is told who they are. */
    public JsonObject config(int number) {
        String id = id(number);
        JsonObject cluster = new JsonObject().put("vnodes", vnodes);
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
                                // By it is reckoned how long anything may be under way.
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

    /** About how long the clients work. */
    public long lengthMillis() {
        long calls = operations / clients;
        return 1_000 + calls * (thinkMillis / 2 + 5);
    }
}
