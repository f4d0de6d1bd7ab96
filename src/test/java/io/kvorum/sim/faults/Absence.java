package io.kvorum.sim.faults;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * A fault plan in which one member stays away until the others have excluded it and purged without it. It returns while
 * the clients are still at work.
 *
 * @param faults the absence, the faults of the twist, and a few transient ones
 * @param standIn null unless a second member goes away after a join
 */
public record Absence(SimSettings settings, Twist twist, List<Fault> faults, StandIn standIn) {

    private static final long LEAVES_AT_MILLIS = 8_000;
    private static final int OPERATIONS = 150;

    /** The number of keys that are written before the absence. Every second one is deleted during it. */
    private static final int KEYS = 16;

    private static final List<Fault.Kind> ABSENCES =
            List.of(Fault.Kind.KILL, Fault.Kind.POWER_LOSS, Fault.Kind.RESTART, Fault.Kind.PAUSE, Fault.Kind.CUT_OFF);
    private static final Fault.Kind[] TRANSIENT_FAULTS =
            EnumSet.range(Fault.Kind.LOSS, Fault.Kind.PAUSE).toArray(Fault.Kind[]::new);

    /** What else happens. */
    public enum Twist {
        /** The absent member returns with a full disk, or another member fills up before the exclusion. */
        FULL_DISK,
        /** Another member goes away just before the first returns, and is excluded in turn. */
        SECOND_ABSENCE,
        /** The absent member comes back for a moment, perhaps too short for its check, and goes away again. */
        BRIEF_RETURN,
        /** A node joins during the absence, or a member is removed. After half of the joins, another member goes away. */
        MEMBERS_CHANGE,
        /** Any one member loses its disk. */
        LOST_DISK,
        /** Any one member goes back to its files from before the absence. */
        OLD_FILES,
        /** Clocks jump, and the absent member returns with a clock that is hours off. */
        WRONG_CLOCKS,
        /** The cluster rises from the last release's level just before the absence. */
        UPGRADE
    }

    /** Derives a plan from the seed, whose remainder selects the twist. */
    public static Absence draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 9);
        Twist twist = Twist.values()[Math.floorMod(seed, Twist.values().length)];
        int nodes = random.nextInt(3) == 0 ? 5 : 3;
        QuorumSpec spec = nodes == 5 && random.nextBoolean() ? new QuorumSpec(5, 3, 3) : new QuorumSpec(3, 2, 2);
        SimSettings settings =
                drawn.conditional().purging().sized(nodes, 1, OPERATIONS).withQuorum(spec);
        int absent = random.nextInt(nodes);
        int other = (absent + 1 + random.nextInt(nodes - 1)) % nodes;
        int any = random.nextBoolean() ? absent : other;
        long awayMillis = 45_000L + random.nextInt(65_000);
        long backMillis = LEAVES_AT_MILLIS + awayMillis;
        long laterMillis = 20_000 + random.nextLong(backMillis);
        if (twist == Twist.MEMBERS_CHANGE && random.nextBoolean()) {
            return withStandIn(settings, absent, other, random);
        }
        List<Fault> faults = new ArrayList<>();
        faults.add(away(random, LEAVES_AT_MILLIS, awayMillis, absent));
        switch (twist) {
            case SECOND_ABSENCE -> faults.add(away(random, backMillis - random.nextInt(3_000), 60_000, other));
            case BRIEF_RETURN -> faults.add(away(random, backMillis + 1 + random.nextInt(1_500), 50_000, absent));
            case MEMBERS_CHANGE ->
                faults.add(new Fault(
                        nodes > spec.n() && random.nextBoolean() ? Fault.Kind.LEAVE : Fault.Kind.JOIN,
                        laterMillis,
                        0,
                        other,
                        any,
                        0));
            case LOST_DISK -> faults.add(new Fault(Fault.Kind.EMPTY_DISK, laterMillis, 300, any, any, 0));
            case OLD_FILES ->
                faults.add(new Fault(Fault.Kind.OLD_DISK, LEAVES_AT_MILLIS - 2_000, laterMillis, any, any, 1));
            case WRONG_CLOCKS -> {
                faults.addAll(Fault.draw(random, settings, backMillis - 20_000, 3, Fault.Kind.CLOCK_JUMPS));
                faults.add(new Fault(
                        Fault.Kind.CLOCK_HOURS_OFF,
                        backMillis - 5_000,
                        15_000,
                        absent,
                        absent,
                        1 + 2 * random.nextInt(48)));
            }
            case FULL_DISK -> {
                long fullAtMillis = any == absent ? backMillis - 1_000 : LEAVES_AT_MILLIS + random.nextInt(25_000);
                faults.add(new Fault(Fault.Kind.DISK_FULL, fullAtMillis, 60_000, any, any, 100 + random.nextInt(300)));
            }
            case UPGRADE -> {}
        }
        // Beside a wrong clock or old files, a partition is beyond the limits of the store.
        if (twist != Twist.WRONG_CLOCKS && twist != Twist.OLD_FILES) {
            faults.addAll(Fault.draw(random, settings, settings.durationMillis(), random.nextInt(5), TRANSIENT_FAULTS));
        }
        return new Absence(settings, twist, faults, null);
    }

    /** No other fault delays the return, so that it has a deadline. */
    private static Absence withStandIn(SimSettings settings, int absent, int other, Random random) {
        long backMillis = 70_000L + random.nextInt(20_000);
        StandIn standIn = new StandIn(SimSettings.id(absent), backMillis);
        List<Fault> faults = List.of(
                away(random, LEAVES_AT_MILLIS, backMillis - LEAVES_AT_MILLIS, absent),
                new Fault(Fault.Kind.JOIN, LEAVES_AT_MILLIS + random.nextInt(40_000), 0, other, other, 0),
                away(random, backMillis - random.nextInt(StandIn.LEAD_MILLIS), 60_000, other));
        return new Absence(settings, Twist.MEMBERS_CHANGE, faults, standIn);
    }

    private static Fault away(Random random, long atMillis, long forMillis, int node) {
        return new Fault(ABSENCES.get(random.nextInt(ABSENCES.size())), atMillis, forMillis, node, node, 0);
    }

    /** Schedules the writes of values that the absent member holds, and that the others delete and purge. */
    public void start(SimCluster cluster, FaultInjector injector, Random random) {
        if (standIn != null) {
            standIn.start(cluster, injector);
        }
        SimClient client = new SimClient(cluster, "archivist", random);
        for (int i = 0; i < KEYS; i++) {
            String key = "archive" + i;
            injector.schedule(200L * i, () -> Rollback.write(cluster, client, key, key, random));
            if (i % 2 == 0) {
                injector.schedule(
                        LEAVES_AT_MILLIS + 2_000 + 200L * i, () -> Rollback.write(cluster, client, key, null, random));
            }
        }
    }
}
