package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.RingMembers;
import java.util.List;

/**
 * The way from one layout to the next.
 *
 * @param number the version of the {@link ElectedLayout} that began it
 * @param epoch at which its nodes come and go in the member list; above all that its proposer knew
 * @param members of the next layout, with their zones
 * @param quorum of the next layout; null while no move has changed N, W or R, and each node goes by its configuration
 * @param joining those of the members that are none of the present layout
 * @param leaving the present members that are none of the next layout
 */
public record Move(
        long number, long epoch, RingMembers members, QuorumSpec quorum, List<Member> joining, List<String> leaving) {
    /** @throws IllegalArgumentException when a number is out of range, or the lists of nodes contradict each other */
    public Move {
        joining = List.copyOf(joining);
        leaving = List.copyOf(leaving);
        if (Math.min(number, epoch) < 1 || Math.max(number, epoch) >= Topology.MAX_EPOCH) {
            throw new IllegalArgumentException("a layout change has a sequence number or epoch outside the range 1 to "
                    + (Topology.MAX_EPOCH - 1));
        }
        if (members.isEmpty()
                || members.size() > Topology.MAX_MEMBERS
                || !joining.stream().map(Member::id).allMatch(members::contains)
                || leaving.stream().anyMatch(members::contains)) {
            throw new IllegalArgumentException("the new layout has an invalid set of members");
        }
    }
}
