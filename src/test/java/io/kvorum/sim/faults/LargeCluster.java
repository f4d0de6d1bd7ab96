package io.kvorum.sim.faults;

import io.kvorum.config.KvorumConfig;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.faults.Fault.Kind;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The settings and fault schedule for a cluster of 8 to 12 nodes in three zones. In addition to the usual faults, one node or a whole zone
 * is down, paused or partitioned until the workload ends.
 */
public record LargeCluster(SimSettings settings, List<Fault> faults) {
    private static final int ZONES = 3;
    private static final long OUTAGE_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final List<Kind> OUTAGES = List.of(Kind.KILL, Kind.POWER_LOSS, Kind.PAUSE, Kind.CUT_OFF);

    /** Whether the seed gets a large cluster. Few seeds do, because large clusters are slow to simulate. */
    public static boolean isDrawn(long seed, Tuning tuning) {
        return !tuning.equals(Tuning.NONE) && seed % 19 == 10;
    }

    public static LargeCluster draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 11);
        SimSettings settings = drawn.large(8 + random.nextInt(5));
        List<Fault> faults = new ArrayList<>(Fault.draw(random, settings, settings.durationMillis()));
        // With zones, members leave through a move, which only the move simulation's checkers track.
        faults.removeIf(fault -> fault.kind() == Kind.LEAVE);
        Kind outage = OUTAGES.get(random.nextInt(OUTAGES.size()));
        long atMillis = random.nextLong(settings.durationMillis() / 2);
        int step = random.nextInt(3) == 0 ? settings.nodes() : ZONES;
        for (int node = random.nextInt(ZONES); node < settings.nodes(); node += step) {
            faults.add(new Fault(outage, atMillis, OUTAGE_MILLIS, node, node, 0));
        }
        return new LargeCluster(settings, faults);
    }

    /** Assigns the nodes to zones round-robin. Call it before they start. */
    public void assignZones(SimCluster cluster) {
        for (int node = 0; node < settings.nodes(); node++) {
            JsonObject config = settings.config(node);
            config.getJsonObject("node").put("zone", "zone" + node % ZONES);
            cluster.nodes().get(node).configure(KvorumConfig.defaults().with(config));
        }
    }
}
