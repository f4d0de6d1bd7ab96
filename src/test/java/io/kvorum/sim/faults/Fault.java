package io.kvorum.sim.faults;

import io.kvorum.sim.cluster.SimSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Something that goes wrong, and when it is mended.
 *
 * @param atMillis when it begins
 * @param forMillis how long it lasts
 * @param node whom it hits
 * @param other the other end, for links
 * @param amount how much, 0 to 999; each kind reads it in its own way
 */
public record Fault(Kind kind, long atMillis, long forMillis, int node, int other, int amount) {
    /** What can go wrong. */
    public enum Kind {
        /** Messages of a link are lost, up to 30 of 100. */
        LOSS,
        /** Messages of a link arrive twice. */
        DUPLICATION,
        /** Messages of a link overtake each other. */
        REORDERING,
        /** A link takes up to a second. */
        SLOW_LINK,
        /** One way of a link is dead. */
        CUT_ONE_WAY,
        /** Nothing goes to or from the node. */
        CUT_OFF,
        /** The node is cut off and back again, many times. */
        FLAPPING,
        /** Two halves do not hear each other. */
        SPLIT,
        KILL,
        POWER_LOSS,
        KILL_IN_DISK_WORK,
        POWER_LOSS_IN_DISK_WORK,
        /** Killed, and killed again while it recovers. */
        CRASH_LOOP,
        /** All nodes lose power together. */
        POWER_LOSS_OF_ALL,
        RESTART,
        /** One node after the other is restarted. */
        ROLLING_RESTART,
        /** Longer than every timeout. */
        PAUSE,
        /** The disk is replaced by an empty one. */
        EMPTY_DISK,
        /** The node comes back with the files of an earlier moment. */
        OLD_DISK,
        BIT_FLIP,
        FSYNC_FAILURE,
        DISK_FULL,
        SLOW_DISK,
        /** The wall clock is off by some seconds. */
        CLOCK_SKEW,
        /** The wall clock jumps to and fro. */
        CLOCK_JUMPS,
        JOIN,
        LEAVE,
        /** The wall clock jumps by hours, and the node may be restarted with it. Only {@link #drawWrongClocks} draws it. */
        CLOCK_HOURS_OFF
    }

    private static final int MAX = 14;
    private static final int WRONG_CLOCKS = 4;
    private static final int MAX_LOST_DISKS = 2;

    /** Faults for a run of about this length. */
    public static List<Fault> draw(Random random, SimSettings settings, long lengthMillis) {
        Kind[] kinds = EnumSet.range(Kind.LOSS, Kind.LEAVE).toArray(Kind[]::new);
        return draw(random, settings, lengthMillis, random.nextInt(MAX + 1), kinds);
    }

    /**
     * One clock after the other is hours off, for a majority of wrong clocks would be right by definition. No other fault cuts a node off,
     * for one that starts without reaching anybody has only its own clock to go by.
     */
    public static List<Fault> drawWrongClocks(Random random, SimSettings settings, long lengthMillis) {
        List<Fault> faults = draw(random, settings, lengthMillis, 3, Kind.DUPLICATION, Kind.REORDERING, Kind.SLOW_DISK);
        long turnMillis = lengthMillis / WRONG_CLOCKS;
        for (int i = 0; i < WRONG_CLOCKS; i++) {
            int node = random.nextInt(settings.nodes());
            // Each run has all four cases: ahead and behind, with and without a restart.
            int amount = WRONG_CLOCKS * random.nextInt(48) + i;
            faults.add(new Fault(Kind.CLOCK_HOURS_OFF, i * turnMillis, turnMillis * 2 / 3, node, node, amount));
        }
        return faults;
    }

    /**
     * The same with more of what rounds and voter lists have to cope with. No node comes back on old files, for it would break its
     * promises, and one disk of the cluster always stays.
     */
    public static List<Fault> drawForRounds(Random random, SimSettings settings, long lengthMillis) {
        List<Fault> faults = draw(random, settings, lengthMillis);
        faults.addAll(draw(
                random,
                settings,
                lengthMillis,
                4,
                Kind.LOSS,
                Kind.REORDERING,
                Kind.CUT_ONE_WAY,
                Kind.CRASH_LOOP,
                Kind.CLOCK_SKEW));
        faults.addAll(draw(
                random, settings, lengthMillis, random.nextInt(5), Kind.JOIN, Kind.LEAVE, Kind.EMPTY_DISK, Kind.SPLIT));
        faults.removeIf(fault -> fault.kind == Kind.OLD_DISK);
        faults.removeAll(faults.stream()
                .filter(fault -> fault.kind == Kind.EMPTY_DISK || fault.kind == Kind.BIT_FLIP)
                .skip(MAX_LOST_DISKS)
                .toList());
        return faults;
    }

    /** So many faults of these kinds. */
    public static List<Fault> draw(Random random, SimSettings settings, long lengthMillis, int count, Kind... kinds) {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            faults.add(new Fault(
                    kinds[random.nextInt(kinds.length)],
                    (long) (random.nextDouble() * lengthMillis),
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
                forMillis / 1e3,
                SimSettings.id(node),
                SimSettings.id(other),
                amount);
    }
}
