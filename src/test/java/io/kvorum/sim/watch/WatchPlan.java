package io.kvorum.sim.watch;

import io.kvorum.config.KvorumConfig;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.Fault.Kind;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The plan for one simulation of watches, generated from a seed.
 *
 * @param watchBytes the value of {@code limits.watchBytes}
 * @param losesWrites whether the faults may destroy acknowledged writes, so that keys go back to older values
 * @param hasZones whether the nodes are assigned to three zones round-robin
 */
public record WatchPlan(
        SimSettings settings,
        List<Fault> faults,
        Upgrade upgrade,
        long watchBytes,
        boolean losesWrites,
        boolean hasZones) {
    private static final long AMPLE_BYTES = 1 << 20;
    /** The smallest limit fits one view without its values, and journals of eight keys. */
    private static final List<Long> WATCH_BYTES = List.of(8_192L, 12_000L, AMPLE_BYTES, AMPLE_BYTES);

    private static final int MAX_NODES = 5;
    private static final int MAX_NODES_IF_LARGE = 12;
    private static final int ZONES = 3;
    private static final int PLAIN_CALLS = 20;
    private static final int THINK_MILLIS = 2_000;
    private static final Set<Kind> ROLLBACK_FAULTS = Set.of(Kind.OLD_DISK, Kind.BIT_FLIP);

    /**
     * Generates the plan for a seed. One cluster in twelve has a single node, one in six purges tombstones, one in
     * seven is upgraded, and one in five loses writes. One in eleven is large, and has nodes that stay down. Large
     * clusters are rare because their pings are expensive to simulate.
     */
    public static WatchPlan draw(long seed) {
        return draw(seed, seed % 11 == 8);
    }

    private static WatchPlan draw(long seed, boolean mayBeLarge) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER);
        boolean purges = seed % 6 == 4;
        SimSettings settings = settings(SimSettings.draw(random), seed % 12 == 0, purges);
        boolean isLarge = mayBeLarge && settings.nodes() > 1;
        if (isLarge) {
            int nodes = random.nextInt(MAX_NODES + 1, MAX_NODES_IF_LARGE + 1);
            settings = settings.sized(
                    nodes, Math.min(settings.spare(), MAX_NODES_IF_LARGE - nodes), settings.operations());
        }
        boolean hasZones = isLarge && settings.spec().n() <= ZONES && random.nextBoolean();
        boolean losesWrites = seed % 5 == 0 && !purges;
        long durationMillis = settings.durationMillis();
        List<Fault> faults = Fault.draw(random, settings, durationMillis);
        faults.addAll(Fault.draw(
                random,
                settings,
                durationMillis,
                random.nextInt(5),
                Kind.JOIN,
                Kind.LEAVE,
                Kind.EMPTY_DISK,
                Kind.CUT_OFF,
                Kind.KILL,
                Kind.CLOCK_SKEW));
        int maxLostDisks = losesWrites ? 2 : Math.min(1, settings.spec().w() - 1);
        faults.removeIf(fault -> !losesWrites && ROLLBACK_FAULTS.contains(fault.kind()));
        faults.removeAll(faults.stream()
                .filter(fault -> fault.kind() == Kind.EMPTY_DISK)
                .skip(maxLostDisks)
                .toList());
        if (isLarge) {
            faults.addAll(permanentCrashes(random, settings, hasZones));
        }
        // The first release has no zones.
        Upgrade upgrade = seed % 7 == 0 && !hasZones ? Upgrade.early(settings) : Upgrade.completed(settings);
        return new WatchPlan(
                settings, faults, upgrade, WATCH_BYTES.get(random.nextInt(WATCH_BYTES.size())), losesWrites, hasZones);
    }

    /** Generates a plan with at most five nodes, whatever the seed. */
    public static WatchPlan drawSmall(long seed) {
        return draw(seed, false);
    }

    /** Crashes up to a third of the nodes for the rest of the workload. With zones, they make up one whole zone. */
    private static List<Fault> permanentCrashes(Random random, SimSettings settings, boolean hasZones) {
        long durationMillis = settings.durationMillis();
        List<Fault> crashes = new ArrayList<>();
        for (int node = random.nextInt(ZONES); node < settings.nodes(); node += ZONES) {
            if (hasZones || crashes.isEmpty() || random.nextBoolean()) {
                long atMillis = random.nextLong(durationMillis / 2);
                Kind kind = random.nextBoolean() ? Kind.KILL : Kind.POWER_LOSS;
                crashes.add(new Fault(kind, atMillis, durationMillis - atMillis, node, node, 0));
            }
        }
        return crashes;
    }

    /**
     * Adapts random settings to this simulation. One plain client remains, on other keys, and its pace sets the
     * duration of the run.
     */
    private static SimSettings settings(SimSettings drawn, boolean isSingleNode, boolean purges) {
        return new SimSettings(
                isSingleNode ? 1 : Math.min(drawn.nodes(), MAX_NODES),
                isSingleNode ? 0 : drawn.spare(),
                isSingleNode ? new QuorumSpec(1, 1, 1) : drawn.spec(),
                drawn.policy(),
                drawn.repair(),
                drawn.vnodes(),
                4 * drawn.segmentBytes(),
                drawn.batchRecords(),
                drawn.hintRecords(),
                drawn.siblings(),
                drawn.snapshotMillis(),
                Math.max(500, drawn.peerTimeoutMillis()),
                1,
                purges ? 6 * PLAIN_CALLS : PLAIN_CALLS,
                drawn.coldKeys(),
                THINK_MILLIS,
                purges ? SimSettings.SHORT_KEEP_SECONDS : 0,
                0);
    }

    /**
     * Whether the run can use conditional writes. They need last write wins, and a reserved key becomes unreadable if
     * it loses a majority of its replicas.
     */
    public boolean supportsConditionalWrites() {
        boolean losesDisk = faults.stream().anyMatch(fault -> fault.kind() == Kind.EMPTY_DISK);
        return settings.policy() == ConflictPolicy.LWW
                && !losesWrites
                && (!losesDisk || settings.spec().n() > 2);
    }

    boolean isShortOfMemory() {
        return watchBytes < AMPLE_BYTES;
    }

    /** Configures each node's zone, if the plan has zones. Call this before the nodes start. */
    public void assignZones(SimCluster cluster) {
        for (int i = 0; hasZones && i < cluster.nodes().size(); i++) {
            JsonObject zone = JsonObject.of("node", JsonObject.of("zone", "zone" + i % ZONES));
            JsonObject config = settings.config(i).mergeIn(config(), true).mergeIn(zone, true);
            cluster.nodes().get(i).configure(KvorumConfig.defaults().with(config));
        }
    }

    /** Returns the configuration that the nodes need in addition to the settings. */
    public JsonObject config() {
        return new JsonObject().put("limits", new JsonObject().put("watchBytes", watchBytes));
    }
}
