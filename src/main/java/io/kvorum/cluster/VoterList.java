package io.kvorum.cluster;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Who votes in rounds. The ring of their ids gives each key its replicas.
 *
 * @param voters sorted by id
 */
public record VoterList(List<Voter> voters) {
    /** @throws IllegalArgumentException without voters, with more than a cluster has members, or when they are not sorted */
    public VoterList {
        voters = List.copyOf(voters);
        if (voters.isEmpty() || voters.size() > Topology.MAX_MEMBERS) {
            throw new IllegalArgumentException("a voter list has 1 to " + Topology.MAX_MEMBERS + " voters");
        }
        for (int i = 1; i < voters.size(); i++) {
            if (voters.get(i - 1).id().compareTo(voters.get(i).id()) >= 0) {
                throw new IllegalArgumentException("a voter list names each id once, in order");
            }
        }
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
        return new RingMembers(ids());
    }

    /** The keys of which the voter is a replica. */
    public KeyRanges rangesOf(Voter voter, Placement placement) {
        return has(voter) ? placement.rangesOf(voter.id(), ringMembers()) : KeyRanges.NONE;
    }

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static VoterList parse(String text) {
        return new VoterList(Arrays.stream(text.split(",", Topology.MAX_MEMBERS + 1))
                .map(Voter::parse)
                .toList());
    }

    @Override
    public String toString() {
        return voters.stream().map(Voter::toString).collect(Collectors.joining(","));
    }
}
