package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import io.kvorum.ring.KeyHash;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A cluster's numbered sequence of voter lists, of which the last is in force. List 1 was <em>founded</em> without an
 * election, either as the cluster's first list or because an operator confirmed the members. Every later list was
 * elected by the voters of its predecessor.
 *
 * @param confirmations how often the members had been confirmed when list 1 was founded. A sequence with a higher count
 *     replaces this one
 * @param origin a random mark that distinguishes this founding from all others
 * @param settled the number of the last list whose voters are all known to have no keys left to receive, or 0. Earlier
 *     lists are no longer needed
 * @param lists the lists from number {@link #first} on
 */
public record VoterLists(long confirmations, String origin, long settled, List<VoterList> lists) {
    /** The empty sequence, before the first list is founded. */
    public static final VoterLists NONE = new VoterLists(0, "0".repeat(16), 0, List.of());

    /** @throws IllegalArgumentException if a number is out of range, or the origin is malformed */
    public VoterLists {
        lists = List.copyOf(lists);
        Voter.requireMark(origin);
        long max = lists.isEmpty() ? 0 : Integer.MAX_VALUE;
        if (Math.min(confirmations, settled) < 0 || Math.max(confirmations, settled) > max) {
            throw new IllegalArgumentException("the counters in a voter list must be between 0 and " + max);
        }
    }

    /** A new sequence that begins with the given list. */
    public static VoterLists founded(long confirmations, VoterList list, Entropy entropy) {
        return new VoterLists(confirmations, Voter.freshMark(entropy), 0, List.of(list));
    }

    public boolean isEmpty() {
        return lists.isEmpty();
    }

    /** The number of the oldest list that is kept. */
    public long first() {
        return Math.max(1, settled);
    }

    /** The number of the list in force; 0 without one. */
    public long last() {
        return first() + lists.size() - 1;
    }

    /** The list with this number, which must be between {@link #first} and {@link #last}. */
    public VoterList get(long number) {
        return lists.get((int) (number - first()));
    }

    public VoterList inForce() {
        return get(last());
    }

    /** Whether every voter in force has received its keys. */
    public boolean isSettled() {
        return !isEmpty() && settled == last();
    }

    /**
     * The name of the list in force, for operators. For example, {@code 0.3} is the third list of a cluster whose
     * members were never confirmed.
     */
    public String name() {
        return confirmations + "." + last();
    }

    /**
     * An id that distinguishes the list with this number from every other voter list; null if that list is not kept.
     */
    public String id(long number) {
        return number < first() || number > last()
                ? null
                : confirmations + "." + number + "-" + origin + "-"
                        + Long.toHexString(KeyHash.hash(get(number).toString()));
    }

    /** This sequence with a newly elected list appended. */
    public VoterLists followedBy(VoterList next) {
        return new VoterLists(
                confirmations,
                origin,
                settled,
                Stream.concat(lists.stream(), Stream.of(next)).toList());
    }

    /** This sequence after every voter in force has received its keys. The earlier lists are dropped. */
    public VoterLists asSettled() {
        return new VoterLists(confirmations, origin, last(), List.of(inForce()));
    }

    /** Whether both sequences come from the same founding, and agree where they overlap. */
    public boolean isInLineWith(VoterLists other) {
        return !isEmpty()
                && !other.isEmpty()
                && confirmations == other.confirmations
                && origin.equals(other.origin)
                && LongStream.rangeClosed(Math.max(first(), other.first()), Math.min(last(), other.last()))
                        .allMatch(number -> get(number).equals(other.get(number)));
    }

    /** Whether both sequences have the same list in force. */
    public boolean endsLike(VoterLists other) {
        return last() == other.last() && isInLineWith(other);
    }

    /**
     * Whether the later sequence shows a former voter that its reserved keys are no longer needed. That is the case
     * once a list without the node is settled, unless the node has begun to receive keys for a list after that one.
     */
    public boolean releases(String node, VoterLists later) {
        return isInLineWith(later)
                && later.settled() > first()
                && !later.get(later.settled()).ids().contains(node)
                && names(node, first())
                && !names(node, later.settled());
    }

    /** Whether a list from this number on names the node. */
    private boolean names(String node, long from) {
        return LongStream.rangeClosed(from, last())
                .anyMatch(number -> get(number).ids().contains(node));
    }

    /** Whether the sequences were founded independently, and neither replaces the other. */
    public boolean isRivalOf(VoterLists other) {
        return !isEmpty() && !other.isEmpty() && confirmations == other.confirmations && !isInLineWith(other);
    }

    /**
     * The sequence that a node adopts if it has this one and learns of the other. A {@linkplain #isRivalOf rival}
     * changes nothing.
     */
    public VoterLists merge(VoterLists other) {
        if (!isInLineWith(other)) {
            return isEmpty() || other.confirmations > confirmations ? other : this;
        }
        VoterLists longer = other.last() > last() ? other : this;
        List<VoterList> kept = LongStream.rangeClosed(Math.max(first(), other.first()), longer.last())
                .mapToObj(longer::get)
                .toList();
        return new VoterLists(confirmations, origin, Math.max(settled, other.settled), kept);
    }
}
