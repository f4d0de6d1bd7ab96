package io.kvorum.replication.moves;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A move's effect on each node, estimated from what the nodes hold now.
 *
 * @param from the current layout
 * @param to the layout that the move leads to. It has the same members and quorums if nothing is to change
 * @param nodes the members of both layouts that have reported their status
 */
public record MovePlan(Layout from, Layout to, List<NodePlan> nodes) {
    private static final double MIB = 1 << 20;

    /**
     * A move's effect on one node. Shares are fractions of all keys, from 0 to 1.
     *
     * @param shareBefore the share that the node replicates now
     * @param shareAfter the share that it replicates after the switch
     * @param shareGained the share that it newly replicates. Until the switch, it holds these keys in addition to its
     *     current keys
     * @param bytesGained the size of the gained records
     * @param status the status that the node reported
     */
    public record NodePlan(
            String id, double shareBefore, double shareAfter, double shareGained, long bytesGained, NodeStatus status) {
        /** The size of the node's records just before the switch. */
        public long peakBytes() {
            return usedBytes(status) + bytesGained;
        }

        /** The node's capacity for records, in memory or in its table on disk; null if the node does not report it. */
        public Long limitBytes() {
            if (!status.hasRecordsOnDisk() || status.diskFreeBytes() == null) {
                return status.memoryLimitBytes();
            }
            return usedBytes(status)
                    + Math.max(0, status.diskFreeBytes() - status.storage().reserveBytes());
        }

        /** Describes the node's lack of capacity; null if it has enough. */
        String shortage() {
            if (bytesGained == 0) {
                return null;
            }
            if (limitBytes() != null && peakBytes() > limitBytes()) {
                return id + " would hold " + mib(peakBytes())
                        + (status.hasRecordsOnDisk() ? " on disk" : " in memory") + ", but its limit is "
                        + mib(limitBytes());
            }
            return status.diskFreeBytes() != null && bytesGained > status.diskFreeBytes()
                    ? id + " would receive " + mib(bytesGained) + ", but its disk has only "
                            + mib(status.diskFreeBytes()) + " free"
                    : null;
        }
    }

    /**
     * Estimates the move from one layout to another.
     *
     * @param statuses the statuses of those nodes of both layouts that responded, by id
     */
    static MovePlan of(Layout from, Layout to, Map<String, NodeStatus> statuses) {
        Ring present = from.ring();
        double allKeysOnDisk = bytesOfAllKeys(present, statuses, true);
        double allKeysInMemory = bytesOfAllKeys(present, statuses, false);
        List<NodePlan> nodes = new ArrayList<>();
        new TreeMap<>(statuses).forEach((id, status) -> {
            KeyRanges before = present.rangesOf(id);
            KeyRanges after = to.ring().rangesOf(id);
            double gained = after.minus(before).share();
            double bytesOfAllKeys = status.hasRecordsOnDisk() ? allKeysOnDisk : allKeysInMemory;
            // A joining node drops what it holds before its move begins.
            long dropped = present.members().contains(id) ? 0 : usedBytes(status);
            nodes.add(new NodePlan(
                    id,
                    before.share(),
                    after.share(),
                    gained,
                    Math.max(0, Math.round(gained * bytesOfAllKeys) - dropped),
                    status));
        });
        return new MovePlan(from, to, List.copyOf(nodes));
    }

    /** Estimates the size of one copy of all keys, from the members that have reported their status. */
    static double bytesOfAllKeys(Ring ring, Map<String, NodeStatus> statuses, boolean isOnDisk) {
        List<String> holders =
                ring.nodes().stream().filter(statuses::containsKey).toList();
        double copies = holders.size() == ring.nodes().size()
                ? Math.min(ring.placement().n(), holders.size())
                : holders.stream().mapToDouble(id -> ring.rangesOf(id).share()).sum();
        return holders.stream()
                        .map(statuses::get)
                        .mapToDouble(status -> isOnDisk ? usedBytes(status) : uncompressedBytes(status))
                        .sum()
                / copies;
    }

    private static long usedBytes(NodeStatus status) {
        return status.hasRecordsOnDisk()
                ? status.storage().tableBytes()
                : Objects.requireNonNullElse(status.memoryUsedBytes(), 0L);
    }

    private static long uncompressedBytes(NodeStatus status) {
        return status.hasRecordsOnDisk() ? status.storage().recordBytes() : usedBytes(status);
    }

    static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / MIB);
    }

    /** The members of both layouts that have not reported their status, sorted. */
    List<String> silent() {
        Set<String> silent = new TreeSet<>(from.ring().nodes());
        silent.addAll(to.ring().nodes());
        nodes.forEach(node -> silent.remove(node.id()));
        return List.copyOf(silent);
    }

    /** Whether the move can run without these nodes. It never can without a joining node. */
    boolean canDoWithout(List<String> absent) {
        return absent.isEmpty()
                || (from.ring().nodes().containsAll(absent)
                        && MoveQuorums.canMoveFrom(from, absent)
                        && MoveQuorums.canMoveTo(to, absent));
    }

    /** Whether a member reports that the voter list cannot follow the members without an operator's help. */
    boolean hasBlockedVoter() {
        return nodes.stream()
                .filter(node -> from.ring().members().contains(node.id()))
                .map(node -> node.status().voting())
                .anyMatch(voting -> voting != null && VotingStatus.WAITING.equals(voting.state()));
    }

    /** The fraction of the next layout's copies that are new, from 0 to 1. */
    public double shareCopied() {
        return nodes.stream().mapToDouble(NodePlan::shareGained).sum()
                / nodes.stream().mapToDouble(NodePlan::shareAfter).sum();
    }

    /** Explains with figures why the nodes lack the capacity for the move; null if the move fits. */
    public String misfit() {
        List<String> shortages =
                nodes.stream().map(NodePlan::shortage).filter(Objects::nonNull).toList();
        return shortages.isEmpty()
                ? null
                : "Not enough space for the layout change: " + String.join("; ", shortages)
                        + ". Add memory or disk space, add nodes, or delete keys";
    }
}
