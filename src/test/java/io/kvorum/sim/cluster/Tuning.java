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
 * Randomized thresholds and limits, like FoundationDB's knobs. They let a small simulation reach code that otherwise needs heavy load or a
 * large machine. They are drawn from a separate random generator, so a regression seed that runs under {@link #NONE} is unaffected by new
 * knobs.
 *
 * <p>Half the seeds defer copies early, and half have front loops. A third have a few kilobytes of record memory, half of those with
 * off-heap slabs. Two in seven split sections for anti-entropy, cleanup and the check of old files, and transfer four records a page, some
 * of which get lost.
 *
 * <p>Records must then stay below twice the limit, even after recovery. This is not checked with siblings, or when nodes without off-heap
 * memory remove records, since a crash brings those back without a bound. Conditional, watch and move simulations always have ample memory.
 *
 * <p>Another third use the disk engine, on all nodes or drawn at each start, which converts the directory. While a disk is slow, its table
 * also falls behind, refuses batches and fails reads. RocksDB itself runs in the nemesis and in {@code FullDiskIT}.
 *
 * <p>In tuned runs, half of the writes have ids, with duplicated attempts, lost responses and attempts up to 16 seconds late
 * ({@code SimRetries}), and forwarding nodes retry writes. Each attempt of a plain write may apply, but never after a take. No retry may
 * win over a later write of its client ({@code RetryOrderChecker}). The clients of conditional writes overlap their calls to exercise this.
 * In the simulations of conditional writes, locks and rate limits, one tuned seed in five has no ids, neither of clients nor of nodes.
 * Two in five have a proxy that repeats attempts ({@code SimProxy}).
 *
 * <p>One seed in thirteen has a quota, whose counter is checked against a recount. In the purge simulation such seeds run at the highest
 * level, so that the quota can start early purges.
 *
 * <p>One tuned seed in nineteen of {@code SimulationTest} has 8 to 12 nodes in three zones ({@code LargeCluster}), with room for about four
 * hints each. One node or a whole zone is down, paused or partitioned until the clients have finished. Members do not change in these
 * seeds. Of the others, one in seventeen has two clocks that differ by more than {@code clock.maxSkewMs}, and one in five with the disk
 * engine has slow disks on all founders.
 *
 * <p>In the simulation of conditional writes, one tuned seed in eleven has long turns, so that requests wait to start.
 *
 * <p>{@code -Dsim.tuned=false} disables tuning. Only in tuned runs do requests wait for nodes that have just started.
 *
 * @param busy the thresholds at which a node counts as busy
 * @param frontLoops the number of front loops per node; 0 when the home loop does everything
 * @param memory each node's memory limits until the faults are healed
 * @param diskPercent the percentage of node starts that use the disk engine
 * @param scans the limits of storage scans, such as the size of a transfer page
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

    /** Thresholds under which a node waits for an unresponsive peer until the call times out. */
    private static final BusyThresholds TIMEOUTS_ONLY = new BusyThresholds(
            BusyThresholds.DEFAULT.writes(),
            BusyThresholds.DEFAULT.reads(),
            BusyThresholds.DEFAULT.sections(),
            Integer.MAX_VALUE,
            BusyThresholds.DEFAULT.maxBacklogBytes(),
            BusyThresholds.DEFAULT.starts(),
            true);
    /** No tuning: nodes have one loop, the memory engine and ample memory. */
    public static final Tuning NONE = new Tuning(TIMEOUTS_ONLY, 0, AMPLE_MEMORY, 0, ScanLimits.DEFAULT);

    public static final int PAGE_RECORDS = 4;

    /** Makes values much larger than their vector clocks, which can keep growing when memory is full. */
    private static final String PADDING = ".".repeat(400);

    /** A slab of this size holds about four padded records. */
    private static final int SLAB_BYTES = 2_048;

    private static final int QUEUE_BYTES = 12_000;

    private static final int BACKLOG_BYTES = 3_000;

    private static final long AMPLE_QUOTA = Long.MAX_VALUE;

    /** Creates a tuning without scrubbing. */
    public Tuning(
            BusyThresholds busy,
            int frontLoops,
            MemorySettings memory,
            int diskPercent,
            ScanLimits scans,
            long quotaBytes) {
        this(busy, frontLoops, memory, diskPercent, scans, quotaBytes, false);
    }

    /** Creates a tuning without scrubbing or a quota. */
    public Tuning(BusyThresholds busy, int frontLoops, MemorySettings memory, int diskPercent, ScanLimits scans) {
        this(busy, frontLoops, memory, diskPercent, scans, 0);
    }

    /** Derives a tuning from the seed, with the probabilities given in the class comment. */
    public static Tuning draw(long seed) {
        Random random = new Random(~seed * Upgrade.SEED_MULTIPLIER);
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
        // The remainders 11 and 12 were chosen to leave existing regression seeds unchanged.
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

    /** Returns a copy that treats a few keys like a large store: transfers take many pages, and comparisons descend the digest tree. */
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

    /** Returns a copy in which a node can hold about four hints, and as many items queued for unresponsive peers. */
    public Tuning withSmallBacklog() {
        BusyThresholds small = new BusyThresholds(
                busy.writes(),
                busy.reads(),
                busy.sections(),
                busy.silenceMillis(),
                BACKLOG_BYTES,
                busy.starts(),
                busy.assignsIds());
        return new Tuning(small, frontLoops, memory, diskPercent, scans, quotaBytes, scrubs);
    }

    /** Returns a copy in which neither clients nor nodes give writes ids. */
    public Tuning withoutIds() {
        BusyThresholds noIds = new BusyThresholds(
                busy.writes(),
                busy.reads(),
                busy.sections(),
                busy.silenceMillis(),
                busy.maxBacklogBytes(),
                busy.starts(),
                false);
        return new Tuning(noIds, frontLoops, memory, diskPercent, scans, quotaBytes, scrubs);
    }

    /** Returns a copy whose event loops have long turns, and start one request in the turn after each. */
    public Tuning withLongTurns() {
        BusyThresholds oneStart = new BusyThresholds(
                busy.writes(),
                busy.reads(),
                busy.sections(),
                busy.silenceMillis(),
                busy.maxBacklogBytes(),
                1,
                busy.assignsIds());
        return new Tuning(oneStart, frontLoops, memory, diskPercent, scans, quotaBytes, scrubs);
    }

    boolean hasLongTurns() {
        return busy.starts() == 1;
    }

    private static MemorySettings small(long heapBytes, long slabsOffHeap) {
        return new MemorySettings(heapBytes, QUEUE_BYTES, 0, slabsOffHeap * SLAB_BYTES, SLAB_BYTES);
    }

    /** Returns a copy with ample memory and quota, for checkers that need most writes of new keys to succeed. */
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

    /** Picks the engine for a node's next start. It draws no random number if the cluster never uses the disk engine. */
    EngineType engine(Random random) {
        return diskPercent > 0 && random.nextInt(100) < diskPercent ? EngineType.DISK : EngineType.MEMORY;
    }

    /** Returns the node's timers. Under {@link #NONE}, requests do not wait for peers that are starting. */
    NodeTimers timers() {
        NodeTimers base = NodeTimers.DEFAULT;
        return equals(NONE)
                ? new NodeTimers(
                        base.tickMillis(), base.farewellMillis(), 0, base.warmUpMillis(), base.applicationStopMillis())
                : base;
    }

    /** Whether clients retry writes, and forwarding nodes retry plain ones. */
    public boolean retriesWrites() {
        return !equals(NONE) && busy.assignsIds();
    }

    KvorumConfig configured(KvorumConfig base) {
        return retriesWrites() ? base : base.with(new JsonObject("{\"quorum\":{\"retryWrites\":false}}"));
    }

    public boolean hasSmallMemory() {
        return !memory.equals(AMPLE_MEMORY);
    }

    /** Returns the padding that clients append to their values. */
    public String padding() {
        return hasSmallMemory() ? PADDING : "";
    }
}
