package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import io.kvorum.ring.KeyHash;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Voter lists that follow each other. Number 1 was founded: it is a cluster's first, or was confirmed. Each other one was elected by
 * the voters of the one before. The last is in force.
 *
 * @param confirmations how often the members had been confirmed when number 1 was founded; lists with more replace these
 * @param origin a mark that tells this founding from all others
 * @param settled the last list of which every voter is known to have received its keys, or 0. Nobody needs those before it
 * @param lists from number {@link #first} on
 */
public record VoterLists(long confirmations, String origin, long settled, List<VoterList> lists) {
    /** Before the first list. */
    public static final VoterLists NONE = new VoterLists(0, "0".repeat(16), 0, List.of());

    /** @throws IllegalArgumentException when a number or the origin is not of its form */
    public VoterLists {
        lists = List.copyOf(lists);
        Voter.requireMark(origin);
        long most = lists.isEmpty() ? 0 : Integer.MAX_VALUE;
        if (Math.min(confirmations, settled) < 0 || Math.max(confirmations, settled) > most) {
            throw new IllegalArgumentException("the counters in a voter list must be between 0 and " + most);
        }
    }

    /** A list that follows no other. */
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

    /** The list of a number from {@link #first} to {@link #last}. */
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

    /** What people call the list in force: {@code 0.3} is the third of a cluster that nobody ever confirmed. */
    public String name() {
        return confirmations + "." + last();
    }

    /** Tells the list of this number from every other one; null when it is not kept. */
    public String id(long number) {
        return number < first() || number > last()
                ? null
                : confirmations + "." + number + "-" + origin + "-"
                        + Long.toHexString(KeyHash.hash(get(number).toString()));
    }

    /** The same with an elected list. */
    public VoterLists followedBy(VoterList next) {
        return new VoterLists(
                confirmations,
                origin,
                settled,
                Stream.concat(lists.stream(), Stream.of(next)).toList());
    }

    /** The same once every voter in force has received its keys. */
    public VoterLists asSettled() {
        return new VoterLists(confirmations, origin, last(), List.of(inForce()));
    }

    /** Whether both come from one founding, and agree where they overlap. */
    public boolean isInLineWith(VoterLists other) {
        return !isEmpty()
                && !other.isEmpty()
                && confirmations == other.confirmations
                && origin.equals(other.origin)
                && LongStream.rangeClosed(Math.max(first(), other.first()), Math.min(last(), other.last()))
                        .allMatch(number -> get(number).equals(other.get(number)));
    }

    /** Whether both have the same list in force. */
    public boolean endsLike(VoterLists other) {
        return last() == other.last() && isInLineWith(other);
    }

    /**
     * Whether the later lists tell a former voter that nobody needs its reserved keys any more: a list without it is settled, and it has
     * not begun to receive keys by one that follows.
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

    /** Whether they were founded apart, and neither replaces the other. */
    public boolean isRivalOf(VoterLists other) {
        return !isEmpty() && !other.isEmpty() && confirmations == other.confirmations && !isInLineWith(other);
    }

    /** What a node goes by that has these lists and hears of the others. A rival changes nothing. */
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
