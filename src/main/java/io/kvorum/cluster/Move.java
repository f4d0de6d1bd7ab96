package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.RingMembers;
import java.util.List;

/**
 * An online change from one layout to the next. The next replicas copy their keys while requests use both layouts, and
 * then the voters elect the <em>switch</em> to the next layout.
 *
 * @param number the version of the {@link ElectedLayout} that began the move
 * @param epoch the epoch at which the move's nodes join and leave the member list; greater than any epoch that its
 *     proposer knew
 * @param members the members of the next layout, with their zones
 * @param quorum the N, W and R of the next layout; null if no move has changed them, so that each node uses its
 *     configuration
 * @param joining the members of the next layout that are not in the current one
 * @param leaving the members of the current layout that are not in the next one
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
