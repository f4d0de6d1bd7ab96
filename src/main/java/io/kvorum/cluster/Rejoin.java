package io.kvorum.cluster;

/**
 * A change of the member list that may bring a removed node back with its files. No purge has asked the node while it
 * was away, so the files need the check of old files although they have lost nothing.
 *
 * @param before the member list in the files
 */
public record Rejoin(String self, Topology before, Topology after) {

    /**
     * Whether the node becomes a member with files that have known this cluster. A node that has always run alone
     * brings only its own keys, and a move brings a node only after emptying it.
     */
    public boolean bringsOldFiles() {
        if (!after.isMember(self) || before.lastKnown(self).isEmpty() || before.hasAlwaysHadOnly(self)) {
            return false;
        }
        return before.isMember(self) ? hasMissedItsRemoval() : !entersByMove();
    }

    /** Older versions also renew an entry for a change of address, but that keeps the entry's attributes. */
    private boolean hasMissedItsRemoval() {
        return entryIn(after).joinedAt() > entryIn(before).joinedAt()
                && (entryIn(after).member().equals(entryIn(before).member())
                        || (before.hasDescribedItself(self) && !after.hasDescribedItself(self)));
    }

    private boolean entersByMove() {
        return before.layout().leadsTo(self)
                && entryIn(after).joinedAt()
                        <= Math.max(before.epoch(), before.layout().next().epoch());
    }

    /**
     * Marks the files for the check.
     *
     * @param configuredN the cluster's N, until a move changes it
     */
    public Incarnations mark(Incarnations incarnations, int configuredN) {
        int n = after.layout().quorum() == null
                ? configuredN
                : after.layout().quorum().n();
        return incarnations.withQuarantine(true).withHandover(n == 1 && hasHandedOver());
    }

    /** Whether the node was running after its removal, and the members have since received its key ranges. */
    private boolean hasHandedOver() {
        return !before.isMember(self) && entryIn(before).changedAt() <= after.settledAt();
    }

    private MemberEntry entryIn(Topology list) {
        return list.content().entryOf(self);
    }
}
