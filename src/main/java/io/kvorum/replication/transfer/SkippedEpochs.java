package io.kvorum.replication.transfer;

import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Topology;

/**
 * A range of epochs that assigned keys to a node which it may never have received, because a later epoch reassigned
 * them first. A node gains other nodes' keys only when a member leaves. It loses them again when another node joins, or
 * when it leaves itself.
 *
 * @param from the first skipped epoch
 * @param to the last skipped epoch. The range is empty if this is less than {@code from}
 */
record SkippedEpochs(long from, long to) {
    static final SkippedEpochs NOTHING = new SkippedEpochs(Long.MAX_VALUE, ReadGate.NEVER);

    /**
     * The epochs that a node skips if it held all its keys at one epoch, and next receives the keys of the current
     * topology.
     *
     * @param settledEpoch the epoch at which the node held all its keys, at least 0
     */
    static SkippedEpochs between(String self, long settledEpoch, Topology current) {
        long firstLeft = current.entries().stream()
                .filter(entry -> !entry.isMember() && entry.changedAt() > settledEpoch)
                .mapToLong(MemberEntry::changedAt)
                .min()
                .orElse(Long.MAX_VALUE);
        long lastCame = lastJoin(self, current);
        return lastCame < firstLeft ? NOTHING : new SkippedEpochs(firstLeft, lastCame - 1);
    }

    /**
     * The epochs that a member skips if it loses its data while a newcomer is still receiving. It receives only its
     * present keys again, and so lacks those that it has passed to the newcomer.
     */
    static SkippedEpochs byLoss(String self, Topology current) {
        long lastCame = lastJoin(self, current);
        // The founders joined at epoch 1, and had nothing to receive.
        long settledAt = Math.max(1, current.settledAt());
        boolean hadSettled =
                current.entries().stream().anyMatch(entry -> entry.id().equals(self) && entry.joinedAt() <= settledAt);
        return hadSettled && lastCame > settledAt ? new SkippedEpochs(0, lastCame - 1) : NOTHING;
    }

    private static long lastJoin(String self, Topology current) {
        return current.entries().stream()
                .filter(entry -> entry.isMember() && !entry.id().equals(self))
                // A change of address reassigns no keys.
                .mapToLong(MemberEntry::joinedAt)
                .max()
                .orElse(0);
    }

    /**
     * The epochs that a departed node skips: all since it was last settled as a member, or all epochs if its settled
     * list lacks it.
     */
    static SkippedEpochs byGoing(String self, Topology settled, Topology current) {
        return new SkippedEpochs(settled.isMember(self) ? settled.epoch() + 1 : 0, current.epoch());
    }

    boolean contains(long epoch) {
        return from <= epoch && epoch <= to;
    }

    /** The smallest range that contains both this range and the other. */
    SkippedEpochs with(SkippedEpochs other) {
        return new SkippedEpochs(Math.min(from, other.from), Math.max(to, other.to));
    }
}
