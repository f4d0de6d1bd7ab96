package io.kvorum.sim.cluster;

import io.kvorum.config.KvorumConfig;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.quota.Quota;
import io.kvorum.storage.table.MemorySettings;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Random;

/**
 * What load and hardware decide in production, scaled down to the few clients and keys of a simulation. Drawn from a random source of
 * its own: under {@link #NONE} a seed gives the same run whatever is drawn here, so seeds that are pinned to a bug run that way.
 *
 * <p>Half the seeds defer copies early, and half have front loops. A third have a few kilobytes of record memory, half
 * of those with off-heap slabs. Two in seven split sections for anti-entropy, cleanup and the check of old files, and
 * transfer four records a page, some of which get lost.
 *
 * <p>Records must then stay below twice the limit, even after recovery. This is not checked with siblings, or when
 * nodes without off-heap memory remove records, since a crash brings those back without a bound. Conditional, watch and
 * move simulations always have ample memory.
 *
 * <p>Another third use the disk engine, on all nodes or drawn at each start, which converts the directory. While a disk
 * is slow, its table also falls behind, refuses batches and fails reads. RocksDB itself runs in the nemesis and in
 * {@code FullDiskIT}.
 *
 * <p>In tuned runs, half of the writes have ids, with duplicated attempts, lost responses and attempts up to 16 seconds
 * late ({@code SimRetries}), and forwarding nodes repeat writes. Each attempt of a plain write may apply, but never
 * after a take. No repeat may win over a later write of its client ({@code RepeatCheck}). The clients of conditional
 * writes overlap their calls to exercise this.
 *
 * <p>One seed in thirteen has a quota, whose counter is checked against a recount. In the purge simulation such seeds
 * run at the highest level, so that the quota can start early purges.
 *
 * <p>One tuned seed in nineteen of {@code SimulationTest} has 8 to 12 nodes in three zones ({@code LargeCluster}), with
 * room for about four hints each. One node or a whole zone dies, freezes or is cut off until the clients have finished.
 * Members do not change in these seeds.
 *
 * <p>{@code -Dsim.tuned=false} disables tuning. Only in tuned runs do requests wait for nodes that have just started.
 *
 * @param frontLoops of each node; 0 when the home loop does everything
 * @param memory of each node until the faults end
 * @param diskPercent so many of a hundred starts of a node are with the disk engine; a start with another engine converts
 * @param quotaBytes the quota for all keys on each node until the faults end; 0 for none
 * @param scrubs whether nodes run the scrub, as they do for one seed in thirteen
 */
public record Tuning(
        BusyThresholds busy,
        int frontLoops,
        MemorySettings memory,
        int diskPercent,
        ScanLimits scans,
        long quotaBytes,
        boolean scrubs) {
    public static final MemorySettings AMPLE_MEMORY = new MemorySettings(1 << 28, 1 << 24, 0);

    /** Only timeouts end the wait for a silent peer. */
    private static final BusyThresholds PATIENT = new BusyThresholds(
            BusyThresholds.DEFAULT.writes(),
            BusyThresholds.DEFAULT.reads(),
            BusyThresholds.DEFAULT.sections(),
            Integer.MAX_VALUE,
            BusyThresholds.DEFAULT.maxBacklogBytes());
    /** An idle node with one loop and ample memory. */
    public static final Tuning NONE = new Tuning(PATIENT, 0, AMPLE_MEMORY, 0, ScanLimits.DEFAULT);

    public static final int PAGE_RECORDS = 4;

    /** Values must outweigh their clocks, which may grow in a full memory too. */
    private static final String PADDING = ".".repeat(400);

    /** Each holds about four padded records. */
    private static final int SLAB_BYTES = 2_048;

    private static final int QUEUE_BYTES = 12_000;

    private static final int BACKLOG_BYTES = 3_000;

    private static final long AMPLE_QUOTA = Long.MAX_VALUE;

    /** Without the scrub. */
    public Tuning(
            BusyThresholds busy,
            int frontLoops,
            MemorySettings memory,
            int diskPercent,
            ScanLimits scans,
            long quotaBytes) {
        this(busy, frontLoops, memory, diskPercent, scans, quotaBytes, false);
    }

    /** Without a quota. */
    public Tuning(BusyThresholds busy, int frontLoops, MemorySettings memory, int diskPercent, ScanLimits scans) {
        this(busy, frontLoops, memory, diskPercent, scans, 0);
    }

    /** Half of all clusters are busy, half have front loops, and a third have a small memory. Half of the rest use the disk engine. */
    public static Tuning draw(long seed) {
        Random random = new Random(~seed * Upgrade.SPREAD);
        BusyThresholds busy = random.nextBoolean()
                ? new BusyThresholds(
                        random.nextInt(4) == 0 ? 2 : 1, 1 + random.nextInt(2), BusyThresholds.DEFAULT.sections())
                : BusyThresholds.DEFAULT;
        int frontLoops = random.nextBoolean() ? 2 + random.nextInt(2) : 0;
        MemorySettings memory =
                switch (random.nextInt(12)) {
                    case 0 -> small(4_000, 0);
                    case 1 -> small(8_000, 0);
                    case 2 -> small(4_000, 2);
                    case 3 -> small(4_000, 64);
                    default -> AMPLE_MEMORY;
                };
        int diskPercent =
                switch (random.nextInt(4)) {
                    case 0 -> 100;
                    case 1 -> 60;
                    default -> 0;
                };
        // No seed that is pinned to a bug has the remainder 11 or 12.
        long quotaBytes = seed % 13 == 11 ? 500L << random.nextInt(4) : 0;
        Tuning tuning = new Tuning(
                busy,
                frontLoops,
                memory,
                memory.equals(AMPLE_MEMORY) ? diskPercent : 0,
                ScanLimits.DEFAULT,
                quotaBytes,
                seed % 13 == 12);
        return seed % 7 >= 5 ? tuning.asIfLarge() : tuning;
    }

    /** Transfers take many pages, and anti-entropy, cleanup and the check of old files narrow digests, however few keys there are. */
    public Tuning asIfLarge() {
        return new Tuning(
                new BusyThresholds(busy.writes(), busy.reads(), 0),
                frontLoops,
                memory,
                diskPercent,
                new ScanLimits(PAGE_RECORDS, 1),
                quotaBytes,
                scrubs);
    }

    /** A node has room for about four hints, and for as many items that wait for unresponsive peers. */
    public Tuning withSmallBacklog() {
        BusyThresholds small =
                new BusyThresholds(busy.writes(), busy.reads(), busy.sections(), busy.silenceMillis(), BACKLOG_BYTES);
        return new Tuning(small, frontLoops, memory, diskPercent, scans, quotaBytes, scrubs);
    }

    private static MemorySettings small(long heapBytes, long slabsOffHeap) {
        return new MemorySettings(heapBytes, QUEUE_BYTES, 0, slabsOffHeap * SLAB_BYTES, SLAB_BYTES);
    }

    /** For a run whose judges need most writes of new keys to succeed. */
    public Tuning withAmpleMemory() {
        return new Tuning(
                busy, frontLoops, AMPLE_MEMORY, diskPercent, scans, quotaBytes == 0 ? 0 : AMPLE_QUOTA, scrubs);
    }

    public Tuning withScrub() {
        return new Tuning(busy, frontLoops, memory, diskPercent, scans, quotaBytes, true);
    }

    public List<Quota> quotas() {
        return quotaBytes == 0 ? List.of() : List.of(new Quota("", quotaBytes, false));
    }

    /** The engine of a node's next start. Takes nothing from the random source in a cluster without the disk engine. */
    EngineType engine(Random random) {
        return diskPercent > 0 && random.nextInt(100) < diskPercent ? EngineType.DISK : EngineType.MEMORY;
    }

    /** Under {@link #NONE} no request waits for its quorum, as if each were short of time. */
    NodeTimers timers() {
        NodeTimers usual = NodeTimers.DEFAULT;
        return equals(NONE)
                ? new NodeTimers(
                        usual.tickMillis(),
                        usual.farewellMillis(),
                        0,
                        usual.warmUpMillis(),
                        usual.applicationStopMillis())
                : usual;
    }

    /** Under {@link #NONE} clients repeat no writes, and forwarding nodes no plain ones. */
    public boolean repeatsWrites() {
        return !equals(NONE);
    }

    KvorumConfig configured(KvorumConfig usual) {
        return repeatsWrites() ? usual : usual.with(new JsonObject("{\"quorum\":{\"retryWrites\":false}}"));
    }

    public boolean hasSmallMemory() {
        return !memory.equals(AMPLE_MEMORY);
    }

    /** What clients append to their values. */
    public String padding() {
        return hasSmallMemory() ? PADDING : "";
    }
}
