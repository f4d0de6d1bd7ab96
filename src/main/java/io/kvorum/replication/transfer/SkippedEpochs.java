package io.kvorum.replication.transfer;

import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Topology;

/**
 * Epochs that gave a node keys which it may never have received, because a later epoch gave them to somebody else first. A
 * node is given keys of others only when a member leaves; they go on to another node when one joins, or when this one leaves.
 *
 * @param from the first of them
 * @param to the last of them; there are none when it is before the first
 */
record SkippedEpochs(long from, long to) {
    static final SkippedEpochs NOTHING = new SkippedEpochs(Long.MAX_VALUE, ReadGate.NEVER);

    /**
     * What a node passes over that held all its keys at an epoch and receives next what the current topology gives it.
     *
     * @param settledEpoch that epoch, at least 0
     */
    static SkippedEpochs between(String self, long settledEpoch, Topology current) {
        long firstLeft = current.entries().stream()
                .filter(entry -> !entry.isMember() && entry.changedAt() > settledEpoch)
                .mapToLong(MemberEntry::changedAt)
                .min()
                .orElse(Long.MAX_VALUE);
        long lastCame = current.entries().stream()
                .filter(entry -> entry.isMember() && !entry.id().equals(self))
                .mapToLong(MemberEntry::changedAt)
                .max()
                .orElse(0);
        return lastCame < firstLeft ? NOTHING : new SkippedEpochs(firstLeft, lastCame - 1);
    }

    /** What a node passes over that has gone: all since it was settled as a member, or all that there ever was. */
    static SkippedEpochs byGoing(String self, Topology settled, Topology current) {
        return new SkippedEpochs(settled.isMember(self) ? settled.epoch() + 1 : 0, current.epoch());
    }

    boolean contains(long epoch) {
        return from <= epoch && epoch <= to;
    }

    /** These and the other's, and what lies between. */
    SkippedEpochs with(SkippedEpochs other) {
        return new SkippedEpochs(Math.min(from, other.from), Math.max(to, other.to));
    }
}
