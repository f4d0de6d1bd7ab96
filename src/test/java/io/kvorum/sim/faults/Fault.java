package io.kvorum.sim.faults;

import io.kvorum.sim.cluster.SimSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * One entry of a fault schedule, which {@link FaultInjector} injects and later heals. Its string form is part of the trace hash.
 *
 * @param atMillis when the fault starts, relative to the start of the workload
 * @param durationMillis how long it lasts
 * @param node the zero-based index of the affected node
 * @param other the receiving node of a link fault, or the member that {@link Kind#LEAVE} removes
 * @param amount a number from 0 to 999, which each kind interprets as its severity or variant
 */
public record Fault(Kind kind, long atMillis, long durationMillis, int node, int other, int amount) {
    /** The kinds of fault. Reordering them changes the schedule of every seed. */
    public enum Kind {
        /** A link drops up to 30% of its messages. */
        LOSS,
        /** A link delivers some calls twice. */
        DUPLICATION,
        /** A link delays messages by up to 100 ms, which reorders them. */
        REORDERING,
        /** A link delays messages by up to a second. */
        SLOW_LINK,
        /** An asymmetric partition: one direction of a link drops everything. */
        CUT_ONE_WAY,
        /** The node is partitioned from all others. */
        CUT_OFF,
        /** The node is repeatedly partitioned and reconnected. */
        FLAPPING,
        /** The cluster is partitioned into two random groups. */
        SPLIT,
        /** The process is killed. Unsynced writes survive in the page cache. */
        KILL,
        /** The machine loses power, and with it any part of its unsynced writes. */
        POWER_LOSS,
        /** A kill interrupts one of the next few disk operations. */
        KILL_IN_DISK_WORK,
        /** A power loss interrupts one of the next few disk operations. */
        POWER_LOSS_IN_DISK_WORK,
        /** The node crashes four times in quick succession, possibly during recovery. */
        CRASH_LOOP,
        /** All nodes lose power together. */
        POWER_LOSS_OF_ALL,
        /** The node shuts down gracefully, and starts again. */
        RESTART,
        /** The founders restart one after another. */
        ROLLING_RESTART,
        /** The process is suspended, possibly for longer than its timeouts. */
        PAUSE,
        /** The disk is replaced by an empty one. */
        EMPTY_DISK,
        /** The disk is rolled back to an earlier copy. */
        OLD_DISK,
        /** The node restarts with a flipped bit in its log or snapshot. */
        BIT_FLIP,
        /** Some or all fsyncs fail. */
        FSYNC_FAILURE,
        /** The disk has less than 10 kB free. */
        DISK_FULL,
        /** Disk operations take up to a second longer. */
        SLOW_DISK,
        /** The wall clock is off by some seconds. */
        CLOCK_SKEW,
        /** The wall clock jumps back and forth. */
        CLOCK_JUMPS,
        /** A spare node starts, and joins the cluster. */
        JOIN,
        /** A member is removed by force, if enough others remain. */
        LEAVE,
        /** The wall clock jumps by hours, and the node may be restarted with it. Only {@link #drawWrongClocks} draws it. */
        CLOCK_HOURS_OFF
    }

    private static final int MAX_FAULTS = 14;
    private static final int WRONG_CLOCKS = 4;
    private static final int MAX_LOST_DISKS = 2;

    /** Draws a random fault schedule for a run of about the given duration. */
    public static List<Fault> draw(Random random, SimSettings settings, long runMillis) {
        Kind[] kinds = EnumSet.range(Kind.LOSS, Kind.LEAVE).toArray(Kind[]::new);
        return draw(random, settings, runMillis, random.nextInt(MAX_FAULTS + 1), kinds);
    }

    /**
     * Draws a schedule in which one clock at a time is hours off, because a majority of wrong clocks would define the cluster's time. It
     * has no partitions, because a node that starts in isolation can only trust its own clock.
     */
    public static List<Fault> drawWrongClocks(Random random, SimSettings settings, long runMillis) {
        List<Fault> faults = draw(random, settings, runMillis, 3, Kind.DUPLICATION, Kind.REORDERING, Kind.SLOW_DISK);
        long turnMillis = runMillis / WRONG_CLOCKS;
        for (int i = 0; i < WRONG_CLOCKS; i++) {
            int node = random.nextInt(settings.nodes());
            // Each run has all four cases: ahead and behind, with and without a restart.
            int amount = WRONG_CLOCKS * random.nextInt(48) + i;
            faults.add(new Fault(Kind.CLOCK_HOURS_OFF, i * turnMillis, turnMillis * 2 / 3, node, node, amount));
        }
        return faults;
    }

    /**
     * Sets one clock as far ahead and another as far behind as a skew goes, for the middle half of a run. Only such a pair makes a replica
     * refuse a timestamp.
     */
    public static List<Fault> oppositeSkews(long runMillis) {
        // A skew lasts four times its fault's duration.
        return List.of(
                new Fault(Kind.CLOCK_SKEW, runMillis / 4, runMillis / 8, 0, 0, 999),
                new Fault(Kind.CLOCK_SKEW, runMillis / 4, runMillis / 8, 1, 1, 0));
    }

    /** Slows every founder's disk a little, for the middle half of a run. The disk engine's table fails only on a slow disk. */
    public static List<Fault> slowDisks(SimSettings settings) {
        long runMillis = settings.durationMillis();
        return IntStream.range(0, settings.nodes())
                .mapToObj(node -> new Fault(Kind.SLOW_DISK, runMillis / 4, runMillis / 2, node, node, 5))
                .toList();
    }

    /**
     * Draws a schedule with extra faults that stress Paxos and voter lists. It has no rollbacks, which would make an acceptor forget its
     * promises, and leaves at least one disk intact.
     */
    public static List<Fault> drawForPaxos(Random random, SimSettings settings, long runMillis) {
        List<Fault> faults = draw(random, settings, runMillis);
        faults.addAll(draw(
                random,
                settings,
                runMillis,
                4,
                Kind.LOSS,
                Kind.REORDERING,
                Kind.CUT_ONE_WAY,
                Kind.CRASH_LOOP,
                Kind.CLOCK_SKEW));
        faults.addAll(draw(
                random, settings, runMillis, random.nextInt(5), Kind.JOIN, Kind.LEAVE, Kind.EMPTY_DISK, Kind.SPLIT));
        faults.removeIf(fault -> fault.kind == Kind.OLD_DISK);
        faults.removeAll(faults.stream()
                .filter(fault -> fault.kind == Kind.EMPTY_DISK || fault.kind == Kind.BIT_FLIP)
                .skip(MAX_LOST_DISKS)
                .toList());
        return faults;
    }

    /** Draws the given number of faults from the given kinds, sorted by start time. */
    public static List<Fault> draw(Random random, SimSettings settings, long runMillis, int count, Kind... kinds) {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            faults.add(new Fault(
                    kinds[random.nextInt(kinds.length)],
                    (long) (random.nextDouble() * runMillis),
                    100 + (long) (Math.pow(random.nextDouble(), 2) * 8_000),
                    random.nextInt(settings.nodes()),
                    random.nextInt(settings.nodes()),
                    random.nextInt(1_000)));
        }
        faults.sort(Comparator.comparingLong(Fault::atMillis));
        return faults;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s at %.3f s for %.3f s, %s/%s, amount %d",
                kind,
                atMillis / 1e3,
                durationMillis / 1e3,
                SimSettings.id(node),
                SimSettings.id(other),
                amount);
    }
}
