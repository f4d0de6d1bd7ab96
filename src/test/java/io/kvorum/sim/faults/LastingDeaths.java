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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A fault plan that checks that purges progress during a long outage. Some members stay dead (crashed, paused or partitioned) until the
 * others have purged without them. Nodes join shortly before and during the outage, so the dead members hold records of ranges that they no
 * longer own.
 *
 * @param zones the number of zones; 0 for none
 * @param deaths one fault for each dead member
 * @param others the joins, and transient faults of the other members
 * @param twist an additional fault of one surviving founder
 * @param subject the zero-based index of that founder
 */
public record LastingDeaths(
        SimSettings settings, int zones, List<Fault> deaths, List<Fault> others, Twist twist, int subject) {
    private static final long SECOND = 1_000_000_000L;
    private static final long UNTIL_THE_END_MILLIS = 3_600_000;
    private static final int CALLS_PER_CLIENT = 40;
    private static final int SPARE_NODES = 2;
    private static final int DEATH_MILLIS = 12_000;

    /** The number of keys that are written before the outage, and deleted during it. */
    private static final int KEYS = 30;

    private static final List<Kind> DEATHS = List.of(Kind.KILL, Kind.POWER_LOSS, Kind.PAUSE, Kind.CUT_OFF);
    private static final Kind[] TRANSIENT_FAULTS = {
        Kind.LOSS,
        Kind.DUPLICATION,
        Kind.REORDERING,
        Kind.SLOW_LINK,
        Kind.KILL,
        Kind.POWER_LOSS,
        Kind.RESTART,
        Kind.PAUSE
    };

    /** The additional fault of one surviving member. */
    public enum Twist {
        NONE,
        /** The member is removed without a move during the outage. */
        LEAVE,
        /** The member loses its disk during the outage. */
        LOST_DISK,
        /** After the purges, the member restarts on files from before the outage, and can reach only the members that were dead. */
        ROLLBACK,
        /** Like {@link #ROLLBACK}, but one of the members that could detect the rollback is removed first. */
        ROLLBACK_AFTER_LEAVE
    }

    /** Derives a plan from the seed. Only one in five has 8 to 12 founders, because their pings are slow to simulate. */
    public static LastingDeaths draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 8);
        int minNodes = drawn.spec().n() + 1;
        int nodes = random.nextInt(5) == 0 ? 8 + random.nextInt(5) : minNodes + random.nextInt(3);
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
        List<Fault> others =
                Fault.draw(random, settings, settings.durationMillis(), random.nextInt(6), TRANSIENT_FAULTS);
        others.removeIf(fault -> dead.contains(fault.node()));
        for (int joins = random.nextInt(SPARE_NODES + 1); joins > 0; joins--) {
            others.add(new Fault(Kind.JOIN, 4_000 + random.nextInt(joins == 1 ? 6_000 : 26_000), 0, 0, 0, 0));
        }
        int zones = random.nextBoolean() ? 0 : 3 + random.nextInt(2);
        Twist twist = Twist.values()[random.nextInt(Twist.values().length)];
        int subject = order.get(nodes - 1);
        long atMillis = DEATH_MILLIS + 3_000L + random.nextInt(20_000);
        if (twist == Twist.LOST_DISK) {
            others.add(new Fault(Kind.EMPTY_DISK, atMillis, 300, subject, subject, 0));
        } else if (twist == Twist.LEAVE && dead.size() < (nodes - 1) / 2) {
            others.add(new Fault(Kind.LEAVE, atMillis, 0, subject, subject, 0));
        }
        return new LastingDeaths(settings, zones, deaths, others, twist, subject);
    }

    /** Assigns the zones. Call it before the nodes start. */
    public void prepare(SimCluster cluster) {
        for (int i = 0; i < cluster.nodes().size() && zones > 0; i++) {
            SimNode node = cluster.nodes().get(i);
            JsonObject zone = new JsonObject().put("zone", "zone" + i % zones);
            node.configure(node.config().with(new JsonObject().put("node", zone)));
        }
    }

    /**
     * Waits until the founders have reported their cleanups, and then schedules the plan's faults and writes.
     *
     * @return the check to run after the workload, and before the faults are healed
     */
    public Runnable start(SimCluster cluster, FaultInjector injector, Random random) {
        for (int seconds = 0; !cluster.haveAllCleanedUp(); seconds++) {
            if (seconds == 2 * settings.keepSeconds()) {
                throw new Violation(Promise.ROOM_COMES_BACK, "The founders do not report their cleanups");
            }
            cluster.time().advance(SECOND);
        }
        Ring initialRing = cluster.nodes()
                .get(0)
                .process()
                .coordinator()
                .members()
                .membership()
                .ring();
        injector.scheduleFaults(deaths);
        injector.scheduleFaults(others);
        SimClient client = new SimClient(cluster, "archivist", random);
        for (int i = 0; i < KEYS; i++) {
            String key = "archive" + i;
            injector.schedule(100L * i, () -> Rollback.write(cluster, client, key, key, random));
            injector.schedule(
                    DEATH_MILLIS + 4_000 + 300L * i, () -> Rollback.write(cluster, client, key, null, random));
        }
        Map<String, byte[]> files = new HashMap<>();
        SimNode node = cluster.nodes().get(subject);
        injector.schedule(DEATH_MILLIS - 1, () -> files.putAll(node.copyFiles()));
        return () -> {
            requirePurges(cluster, initialRing);
            if (twist == Twist.ROLLBACK || twist == Twist.ROLLBACK_AFTER_LEAVE) {
                rollBack(cluster, injector, files, random);
            }
        };
    }

    /** The members that missed the purges must not let the node serve a purged value, even if it starts twice. */
    private void rollBack(SimCluster cluster, FaultInjector injector, Map<String, byte[]> files, Random random) {
        SimNode node = cluster.nodes().get(subject);
        List<SimNode> dead =
                deaths.stream().map(death -> cluster.nodes().get(death.node())).toList();
        List<SimNode> witnesses = cluster.running().stream()
                .filter(other -> other.isUp() && other != node && !dead.contains(other))
                .toList();
        List<String> purged = cluster.history().keys().stream()
                .filter(key -> node.storedRecord(key) == null
                        && witnesses.stream().allMatch(other -> other.storedRecord(key) == null))
                .filter(key -> key.startsWith("archive"))
                .toList();
        node.kill();
        node.disableAutoRestart();
        node.restore(files, false);
        cluster.network().healAll();
        dead.forEach(SimNode::resume);
        dead.forEach(SimNode::start);
        cluster.time().advance(5 * SECOND);
        if (twist == Twist.ROLLBACK_AFTER_LEAVE) {
            int leaver = cluster.nodes().indexOf(witnesses.get(random.nextInt(witnesses.size())));
            injector.inject(new Fault(Kind.LEAVE, 0, 0, leaver, leaver, 0));
            cluster.time().advance(5 * SECOND);
        }
        for (SimNode witness : witnesses) {
            cluster.network().link(node.id(), witness.id()).partitioned = true;
            cluster.network().link(witness.id(), node.id()).partitioned = true;
        }
        for (int starts = 1 + random.nextInt(2); starts > 0; starts--) {
            node.kill();
            node.start();
            cluster.time().advance(4 * SECOND);
            purged.forEach(key -> requireNotServed(node, key));
        }
        cluster.coverage().count("old files beside members that were dead");
    }

    private static void requireNotServed(SimNode node, String key) {
        if (node.isUp()
                && !node.storedState(key).values().isEmpty()
                && node.process()
                        .coordinator()
                        .members()
                        .readGate()
                        .refusal(key)
                        .isEmpty()) {
            throw new Violation(Promise.NO_DELETE_UNDONE, node.id() + " serves " + key + " from its old files");
        }
    }

    /**
     * Requires that all tombstones are purged whose keys no dead member can hold. Joins only take keys away from a member, so the initial
     * ring tells which those are. Keys of a node that left without a move are exempt, because their purge needs all members.
     */
    private void requirePurges(SimCluster cluster, Ring initialRing) {
        List<String> dead =
                deaths.stream().map(death -> SimSettings.id(death.node())).toList();
        List<String> purgeable = cluster.history().keys().stream()
                .filter(key -> Collections.disjoint(initialRing.replicas(key).nodes(), dead))
                .filter(key ->
                        twist != Twist.LEAVE || !initialRing.replicas(key).contains(SimSettings.id(subject)))
                .toList();
        long purged = cluster.coverage().times("tombstones purged");
        for (int seconds = 0; !tombstones(cluster, purgeable).isEmpty(); seconds += 2) {
            if (seconds > 4 * settings.keepSeconds()) {
                cluster.history().verify();
                throw new Violation(
                        Promise.ROOM_COMES_BACK, dead + " never held, but hold back " + tombstones(cluster, purgeable));
            }
            cluster.time().advance(2 * SECOND);
        }
        if (cluster.coverage().times("tombstones purged") > purged) {
            cluster.coverage().count("purged beside a dead member");
        }
    }

    private static List<Record> tombstones(SimCluster cluster, List<String> keys) {
        return cluster.nodes().stream()
                .filter(node -> node.isUp() && node.process().topology().isMember(node.id()))
                .flatMap(node -> keys.stream().map(node::storedRecord))
                .filter(record -> record != null && record.versioned().values().isEmpty())
                .toList();
    }
}
