package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys on which a node may vote in Paxos rounds, for each voter list that it keeps. A node that remains a replica
 * of a key keeps its vote from one list to the next. A new replica must first receive the key, unless it has already
 * copied its keys in a move.
 *
 * <p>A node votes only under the list in force. Having had a vote under an earlier list makes the node a valid source
 * from which new replicas may receive the key.
 *
 * @param lacking the keys that the node has yet to receive, by list number. A list with no such keys has no entry
 */
public record VotingRights(Voter voter, VoterLists lists, Map<Long, KeyRanges> lacking) {
    public VotingRights {
        SortedMap<Long, KeyRanges> some = new TreeMap<>(lacking);
        some.values().removeIf(KeyRanges::isEmpty);
        lacking = Collections.unmodifiableSortedMap(some);
    }

    /** The rights of a new voter, which none of the lists names. */
    public static VotingRights fresh(String node, VoterLists lists, Entropy entropy) {
        return new VotingRights(new Voter(node, Voter.freshMark(entropy)), lists, Map.of());
    }

    /** The keys that the node has yet to receive for the list with this number. */
    public KeyRanges lacks(long number) {
        return lacking.getOrDefault(number, KeyRanges.NONE);
    }

    /** The keys on which the node has or had a vote under the list with this number. */
    public KeyRanges votes(long number, Placement placement) {
        return lists.get(number).rangesOf(voter, placement).minus(lacks(number));
    }

    /**
     * Whether the node is a voter in the numbered list of the given sequence, and has received all its keys for that
     * list.
     */
    public boolean isWhole(VoterLists among, long number) {
        return among.get(number).has(voter)
                && lists.isInLineWith(among)
                && lists.last() >= number
                && lacks(number).isEmpty();
    }

    /** These rights after the node has learned of another node's voter lists. */
    public VotingRights learn(VoterLists heard, Placement placement, Entropy entropy) {
        VoterLists merged = lists.merge(heard);
        if (merged.equals(lists)) {
            return this;
        }
        long settled = merged.settled();
        if (settled > 0
                && merged.get(settled).has(voter)
                && !merged.get(settled).absent().contains(voter.id())
                && !isWhole(merged, settled)) {
            // The list could settle only after this voter reported all its keys received, so these files are an old
            // copy.
            return fresh(voter.id(), merged, entropy);
        }
        long known = lists.isInLineWith(merged) ? lists.last() : 0;
        Map<Long, KeyRanges> due = new TreeMap<>();
        for (long number = settled + 1; number <= merged.last(); number++) {
            due.put(number, number <= known ? lacks(number) : toReceive(merged, number, placement));
        }
        return new VotingRights(voter, merged, due).withVotesKept(placement);
    }

    private KeyRanges toReceive(VoterLists all, long number, Placement placement) {
        boolean hasCopied = number > all.first() && all.get(number).isSwitchFrom(all.get(number - 1));
        return hasCopied ? KeyRanges.NONE : all.get(number).rangesOf(voter, placement);
    }

    /** These rights after the node has received the keys for the list with this number. */
    public VotingRights received(long number, KeyRanges keys, Placement placement) {
        return having(number, keys).withVotesKept(placement);
    }

    private VotingRights withVotesKept(Placement placement) {
        VotingRights kept = this;
        for (long number = lists.first(); number < lists.last(); number++) {
            kept = kept.having(number + 1, kept.votes(number, placement));
        }
        return kept;
    }

    private VotingRights having(long number, KeyRanges keys) {
        Map<Long, KeyRanges> left = new TreeMap<>(lacking);
        left.put(number, lacks(number).minus(keys));
        return new VotingRights(voter, lists, left);
    }
}
