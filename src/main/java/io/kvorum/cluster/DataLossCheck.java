package io.kvorum.cluster;

import java.util.stream.Stream;

/**
 * What a starting node concludes from its data directory: which data it may have lost, and whether another node may have them.
 *
 * @param self the node's id
 * @param start what the node starts with
 * @param incarnations this start included
 * @param isEmpty whether the node holds no records
 * @param hasMemberList whether a sound member list is on disk
 */
public record DataLossCheck(
        String self, BootstrapDecision.Start start, Incarnations incarnations, boolean isEmpty, boolean hasMemberList) {
    /**
     * The list by which a node holds all its key ranges when its disk names none. At the first start a founder holds all that the first
     * topology gives it, and whoever comes to a cluster only what it would hold alone. A list that was there once and is not any more
     * might have been any list: then the node holds nothing for sure.
     *
     * @param foundDamage whether this start set a damaged list aside
     */
    public Topology assumedSettled(boolean foundDamage) {
        // At its first start a node writes the member list after the settled one.
        if (!foundDamage && !hasMemberList) {
            return start.held();
        }
        Topology topology = start.topology();
        return topology.members().size() == 1 || !topology.isMember(self) ? topology : topology.leave(self);
    }

    /** Whether the node holds all keys there are, or none. Only then can other placement settings hide no key. */
    public boolean holdsAllOrNothing(Topology settled) {
        // An empty node may be one that was mistaken when it started for the first time.
        boolean isAlone = settled.nodeIds().stream().allMatch(self::equals)
                && !settled.layout().isMoving();
        return isAlone || (isEmpty && !incarnations.knowAnybody());
    }

    /** Whether these data never heard of another node. A member list that was damaged, or is gone, may have named one. */
    public boolean wasAlwaysAlone(Topology settled) {
        return hasMemberList
                && !incarnations.knowAnybody()
                && Stream.of(start.topology(), settled)
                        .flatMap(list -> list.entries().stream())
                        .allMatch(entry -> entry.id().equals(self));
    }

    /** Whether there are records, but no memory of the starts that wrote them, as in a restored backup. */
    public boolean forgotStarts() {
        return incarnations.own().starts() == 1 && !isEmpty;
    }
}
