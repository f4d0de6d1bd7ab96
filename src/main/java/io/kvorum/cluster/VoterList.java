package io.kvorum.cluster;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import java.util.List;
import java.util.Map;

/**
 * The nodes that act as acceptors in Paxos rounds. A key's acceptors are its replicas on the ring of these nodes.
 *
 * @param voters sorted by id
 * @param zones the voters' zones, by id; empty if the ring uses none
 * @param nextVoters during a move, the members of the next layout, which vote in rounds too. The switch makes them the
 *     voters
 * @param absent the voters that were down at the election and have no keys to receive, so that the list can settle
 *     without their reports. Sorted
 */
public record VoterList(
        List<Voter> voters,
        Map<String, String> zones,
        ElectedLayout layout,
        List<Voter> nextVoters,
        List<String> absent) {
    /** @throws IllegalArgumentException if there are no voters, more than a cluster may have, or they are not sorted */
    public VoterList {
        voters = List.copyOf(voters);
        nextVoters = List.copyOf(nextVoters);
        absent = List.copyOf(absent);
        zones = new RingMembers(idsOf(voters), zones).zones();
        if (voters.isEmpty() || voters.size() > Topology.MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "a voter list must have between 1 and " + Topology.MAX_MEMBERS + " voters");
        }
        for (int i = 1; i < voters.size(); i++) {
            if (voters.get(i - 1).id().compareTo(voters.get(i).id()) >= 0) {
                throw new IllegalArgumentException("a voter list must be sorted by id and have no duplicates");
            }
        }
    }

    /** A list that settles only once all its voters have reported. */
    public VoterList(List<Voter> voters, Map<String, String> zones, ElectedLayout layout, List<Voter> nextVoters) {
        this(voters, zones, layout, nextVoters, List.of());
    }

    /** The list of a cluster that has never had a move. */
    public VoterList(List<Voter> voters) {
        this(voters, Map.of(), ElectedLayout.NONE, List.of());
    }

    /** The smallest number that is more than half of {@code count}. */
    public static int majorityOf(int count) {
        return count / 2 + 1;
    }

    /** How many of these voters it takes to elect the next list. */
    public int majority() {
        return majorityOf(voters.size());
    }

    /** The voters' node ids, sorted. */
    public List<String> ids() {
        return idsOf(voters);
    }

    private static List<String> idsOf(List<Voter> voters) {
        return voters.stream().map(Voter::id).toList();
    }

    public boolean has(Voter voter) {
        return voter.equals(find(voter.id()));
    }

    /** The voter with this id; null when there is none. */
    public Voter find(String id) {
        int low = 0;
        int high = voters.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = voters.get(middle).id().compareTo(id);
            if (order == 0) {
                return voters.get(middle);
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return null;
    }

    /** The voters and their zones, as the input for building a ring. */
    public RingMembers ringMembers() {
        return new RingMembers(ids(), zones);
    }

    /**
     * The placement that assigns keys to these voters: the configured one, with the layout's N once a move has set it.
     */
    public Placement placement(Placement configured) {
        return layout.quorum() == null
                ? configured
                : new Placement(layout.quorum().n(), configured.vnodes());
    }

    /**
     * Whether this list completes the move of the previous list, with exactly the voters that copied their keys for
     * that move.
     */
    public boolean isSwitchFrom(VoterList before) {
        return before.layout.isMoving()
                && before.layout.next().equals(layout.last())
                && before.nextVoters.equals(voters);
    }

    /** The keys of which the voter is a replica. */
    public KeyRanges rangesOf(Voter voter, Placement placement) {
        return has(voter) ? placement(placement).rangesOf(voter.id(), ringMembers()) : KeyRanges.NONE;
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static VoterList parse(String text) {
        if (!text.contains(";")) {
            return new VoterList(voters(text));
        }
        String[] parts = LayoutCodec.split(text, ";", 4);
        String[] rest = parts[3].split(";", 2);
        return new VoterList(
                voters(parts[0]),
                LayoutCodec.members(parts[1]).zones(),
                ElectedLayout.parse(parts[2]),
                voters(rest[0]),
                LayoutCodec.ids(rest.length == 2 ? rest[1] : ""));
    }

    private static List<Voter> voters(String text) {
        return LayoutCodec.items(text).stream().map(Voter::parse).toList();
    }

    @Override
    public String toString() {
        String plain = LayoutCodec.joined(voters);
        return layout.equals(ElectedLayout.NONE)
                ? plain
                : String.join(
                        ";",
                        plain,
                        LayoutCodec.encode(ringMembers()),
                        layout.toString(),
                        LayoutCodec.joined(nextVoters) + (absent.isEmpty() ? "" : ";" + LayoutCodec.joined(absent)));
    }
}
