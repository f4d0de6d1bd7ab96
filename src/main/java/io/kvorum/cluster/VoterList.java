package io.kvorum.cluster;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import java.util.List;
import java.util.Map;

/**
 * Who votes in rounds. The ring of their ids gives each key its replicas.
 *
 * @param voters sorted by id
 * @param zones of the voters, by id; empty where the ring uses none
 * @param nextVoters during a move, the members of the next layout, who vote too. The switch makes them the voters
 */
public record VoterList(List<Voter> voters, Map<String, String> zones, ElectedLayout layout, List<Voter> nextVoters) {
    /** @throws IllegalArgumentException without voters, with more than a cluster has members, or when they are not sorted */
    public VoterList {
        voters = List.copyOf(voters);
        nextVoters = List.copyOf(nextVoters);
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

    /** Of a cluster that has never moved. */
    public VoterList(List<Voter> voters) {
        this(voters, Map.of(), ElectedLayout.NONE, List.of());
    }

    /** More than half of so many. */
    public static int majorityOf(int count) {
        return count / 2 + 1;
    }

    /** How many of these voters decide on the next list. */
    public int majority() {
        return majorityOf(voters.size());
    }

    /** Sorted. */
    public List<String> ids() {
        return idsOf(voters);
    }

    private static List<String> idsOf(List<Voter> voters) {
        return voters.stream().map(Voter::id).toList();
    }

    public boolean has(Voter voter) {
        return voters.contains(voter);
    }

    /** The voter with this id; null when there is none. */
    public Voter find(String id) {
        return voters.stream()
                .filter(voter -> voter.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** The voters, as a ring is made of them. */
    public RingMembers ringMembers() {
        return new RingMembers(ids(), zones);
    }

    /** What gives the keys to these voters: the configured placement, with the N of the layout once a move has set one. */
    public Placement placement(Placement configured) {
        return layout.quorum() == null
                ? configured
                : new Placement(layout.quorum().n(), configured.vnodes());
    }

    /** Whether this list switches to the layout for which the very same voters have copied their keys under the other one. */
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
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static VoterList parse(String text) {
        if (!text.contains(";")) {
            return new VoterList(voters(text));
        }
        String[] parts = LayoutCodec.split(text, ";", 4);
        return new VoterList(
                voters(parts[0]),
                LayoutCodec.members(parts[1]).zones(),
                ElectedLayout.parse(parts[2]),
                voters(parts[3]));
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
                        LayoutCodec.joined(nextVoters));
    }
}
