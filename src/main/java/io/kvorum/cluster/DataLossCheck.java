package io.kvorum.cluster;

import java.util.stream.Stream;

/**
 * What a starting node concludes from its data directory: which data it may have lost, and whether another node may
 * have that data.
 *
 * @param self the node's id
 * @param start the outcome of the node's bootstrap
 * @param incarnations the node's incarnations, including this start
 * @param isEmpty whether the node holds no records
 * @param hasMemberList whether an intact member list is on disk
 */
public record DataLossCheck(
        String self, BootstrapDecision.Start start, Incarnations incarnations, boolean isEmpty, boolean hasMemberList) {
    /**
     * The member list whose key ranges the node is assumed to hold, if its disk records no settled list. At its first
     * start, a founder holds everything that the first topology assigns to it, and a node that joins holds only what it
     * would hold alone. If a settled list once existed and is gone, it could have been any list, so the node cannot be
     * sure of holding anything.
     *
     * @param foundDamage whether this start set a damaged list aside
     */
    public Topology assumedSettled(boolean foundDamage) {
        // A node's first start writes the settled list before the member list, so no member list means a first start.
        if (!foundDamage && !hasMemberList) {
            return start.held();
        }
        Topology topology = start.topology();
        return topology.members().size() == 1 || !topology.isMember(self) ? topology : topology.leave(self);
    }

    /**
     * Whether the node holds either all keys or none. Only then can a change of the placement settings not hide any
     * key.
     */
    public boolean holdsAllOrNothing(Topology settled) {
        // An empty node may simply have been misconfigured at its first start.
        boolean isAlone = settled.nodeIds().stream().allMatch(self::equals)
                && !settled.layout().isMoving();
        return isAlone || (isEmpty && !incarnations.knowAnybody());
    }

    /**
     * Whether this data directory has never known another node. False if the member list is damaged or missing, since
     * it may have named one.
     */
    public boolean wasAlwaysAlone(Topology settled) {
        return hasMemberList
                && !incarnations.knowAnybody()
                && Stream.of(start.topology(), settled)
                        .flatMap(list -> list.entries().stream())
                        .allMatch(entry -> entry.id().equals(self));
    }

    /** Whether the node has records but no history of the starts that wrote them, as after restoring a backup. */
    public boolean forgotStarts() {
        return incarnations.own().starts() == 1 && !isEmpty;
    }
}
