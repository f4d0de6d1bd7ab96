package io.kvorum.sim.faults;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.ring.Ring;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.faults.Fault.Kind;
import io.kvorum.version.Record;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Members that stay dead, frozen or cut off until the others have purged without them. Nodes join just before and during
 * that time, so the dead hold records of ranges that they have lost.
 *
 * @param zones the number of zones; 0 for none
 * @param deaths one fault for each dead member
 * @param others the joins, and passing faults of the other members
 */
public record LastingDeaths(SimSettings settings, int zones, List<Fault> deaths, List<Fault> others) {
    private static final long SECOND = 1_000_000_000L;
    private static final long UNTIL_THE_END_MILLIS = 3_600_000;
    private static final int CALLS_PER_CLIENT = 40;
    private static final int SPARE_NODES = 2;
    private static final int DEATH_MILLIS = 12_000;

    /** These keys are written before the deaths, and deleted after them. */
    private static final int KEYS = 30;

    private static final List<Kind> DEATHS = List.of(Kind.KILL, Kind.POWER_LOSS, Kind.PAUSE, Kind.CUT_OFF);
    private static final Kind[] PASSING = {
        Kind.LOSS,
        Kind.DUPLICATION,
        Kind.REORDERING,
        Kind.SLOW_LINK,
        Kind.KILL,
        Kind.POWER_LOSS,
        Kind.RESTART,
        Kind.PAUSE
    };

    /** One cluster in five has 8 to 12 founders. The pings of so many are costly. */
    public static LastingDeaths draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SPREAD + 8);
        int fewest = drawn.spec().n() + 1;
        int nodes = random.nextInt(5) == 0 ? 8 + random.nextInt(5) : fewest + random.nextInt(3);
        nodes = Math.max(4, nodes);
        SimSettings settings = drawn.purging().sized(nodes, SPARE_NODES, CALLS_PER_CLIENT * drawn.clients());
        List<Integer> order = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
        Collections.shuffle(order, random);
        List<Integer> dead = order.subList(0, 1 + random.nextInt(Math.min(3, nodes / 2 - 1)));
        List<Fault> deaths = dead.stream()
                .map(node -> new Fault(
                        DEATHS.get(random.nextInt(DEATHS.size())),
                        DEATH_MILLIS + random.nextInt(2_000),
                        UNTIL_THE_END_MILLIS,
                        node,
                        node,
                        0))
                .toList();
        List<Fault> others = Fault.draw(random, settings, settings.lengthMillis(), random.nextInt(6), PASSING);
        others.removeIf(fault -> dead.contains(fault.node()));
        for (int joins = random.nextInt(SPARE_NODES + 1); joins > 0; joins--) {
            others.add(new Fault(Kind.JOIN, 4_000 + random.nextInt(joins == 1 ? 6_000 : 26_000), 0, 0, 0, 0));
        }
        return new LastingDeaths(settings, random.nextBoolean() ? 0 : 3 + random.nextInt(2), deaths, others);
    }

    /** To be called before the nodes start. */
    public void prepare(SimCluster cluster) {
        for (int i = 0; i < cluster.nodes().size() && zones > 0; i++) {
            SimNode node = cluster.nodes().get(i);
            JsonObject zone = new JsonObject().put("zone", "zone" + i % zones);
            node.configure(node.config().with(new JsonObject().put("node", zone)));
        }
    }

    /**
     * Waits until the founders have reported their cleanups, and begins the story.
     *
     * @return the check to run once the clients are done, and before the dead return
     */
    public Runnable play(SimCluster cluster, FaultPlayer player, Random random) {
        for (int seconds = 0; !cluster.haveAllCleanedUp(); seconds++) {
            if (seconds == 2 * settings.keepSeconds()) {
                throw new Violation(Promise.ROOM_COMES_BACK, "The founders do not report their cleanups");
            }
            cluster.time().run(SECOND);
        }
        Ring founded = cluster.nodes()
                .get(0)
                .process()
                .coordinator()
                .members()
                .membership()
                .ring();
        player.play(deaths);
        player.play(others);
        SimClient client = new SimClient(cluster, "archivist", random);
        for (int i = 0; i < KEYS; i++) {
            String key = "archive" + i;
            player.after(100L * i, () -> Rollback.write(cluster, client, key, key, random));
            player.after(DEATH_MILLIS + 4_000 + 300L * i, () -> Rollback.write(cluster, client, key, null, random));
        }
        return () -> requirePurges(cluster, founded);
    }

    /** Joins only take keys away, so a dead member can hold only the keys that it had at the founding. */
    private void requirePurges(SimCluster cluster, Ring founded) {
        List<String> dead =
                deaths.stream().map(death -> SimSettings.id(death.node())).toList();
        List<String> free = cluster.history().keys().stream()
                .filter(key -> Collections.disjoint(founded.replicas(key).nodes(), dead))
                .toList();
        long purged = cluster.coverage().times("tombstones purged");
        for (int seconds = 0; !tombstones(cluster, free).isEmpty(); seconds += 2) {
            if (seconds > 4 * settings.keepSeconds()) {
                cluster.history().verify();
                throw new Violation(
                        Promise.ROOM_COMES_BACK, dead + " never held, but hold back " + tombstones(cluster, free));
            }
            cluster.time().run(2 * SECOND);
        }
        if (cluster.coverage().times("tombstones purged") > purged) {
            cluster.coverage().count("purged beside a dead member");
        }
    }

    private static List<Record> tombstones(SimCluster cluster, List<String> keys) {
        return cluster.nodes().stream()
                .filter(node -> node.isUp() && node.process().topology().isMember(node.id()))
                .flatMap(node -> keys.stream().map(node::held))
                .filter(record -> record != null && record.versioned().values().isEmpty())
                .toList();
    }
}
