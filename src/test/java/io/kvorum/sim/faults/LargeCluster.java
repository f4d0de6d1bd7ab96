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
 * A cluster of 8 to 12 nodes in three zones. Beside the usual faults, one node or a whole zone dies, freezes or is cut
 * off, and stays so until the clients have finished.
 */
public record LargeCluster(SimSettings settings, List<Fault> faults) {
    private static final int ZONES = 3;
    private static final long LASTING_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final List<Kind> OUTAGES = List.of(Kind.KILL, Kind.POWER_LOSS, Kind.PAUSE, Kind.CUT_OFF);

    /** Large clusters cost more, so they are rare. No seed that is pinned to a bug has one. */
    public static boolean isDrawn(long seed, Tuning tuning) {
        return !tuning.equals(Tuning.NONE) && seed % 19 == 10;
    }

    public static LargeCluster draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SPREAD + 11);
        SimSettings settings = drawn.large(8 + random.nextInt(5));
        List<Fault> faults = new ArrayList<>(Fault.draw(random, settings, settings.lengthMillis()));
        // With zones, members leave by a move, which only the judges of the move simulation follow.
        faults.removeIf(fault -> fault.kind() == Kind.LEAVE);
        Kind outage = OUTAGES.get(random.nextInt(OUTAGES.size()));
        long atMillis = random.nextLong(settings.lengthMillis() / 2);
        int step = random.nextInt(3) == 0 ? settings.nodes() : ZONES;
        for (int node = random.nextInt(ZONES); node < settings.nodes(); node += step) {
            faults.add(new Fault(outage, atMillis, LASTING_MILLIS, node, node, 0));
        }
        return new LargeCluster(settings, faults);
    }

    /** To be called before the nodes start. */
    public void nameZones(SimCluster cluster) {
        for (int node = 0; node < settings.nodes(); node++) {
            JsonObject config = settings.config(node);
            config.getJsonObject("node").put("zone", "zone" + node % ZONES);
            cluster.nodes().get(node).configure(KvorumConfig.defaults().with(config));
        }
    }
}
