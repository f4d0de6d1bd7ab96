package io.kvorum.replication.moves;

import io.kvorum.cluster.NodeStatus;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a move would do to each node, estimated from what the nodes hold now.
 *
 * @param from the layout in force
 * @param to the one that the move leads to; the same members and quorums when nothing is to change
 * @param nodes the members of both
 */
public record MovePlan(Layout from, Layout to, List<NodePlan> nodes) {
    private static final double MIB = 1 << 20;

    /**
     * One node in a move. Shares are of all keys, 0 to 1.
     *
     * @param shareBefore of which it is a replica now
     * @param shareAfter the same after the switch
     * @param shareGained of which it becomes a replica. It holds these beside its present ones until the switch
     * @param bytesGained what their records take
     * @param status as the node tells it
     */
    public record NodePlan(
            String id, double shareBefore, double shareAfter, double shareGained, long bytesGained, NodeStatus status) {
        /** What its records take just before the switch. */
        public long peakBytes() {
            return usedBytes(status) + bytesGained;
        }

        /** What its records may take, in memory or in its table; null when it does not tell. */
        public Long limitBytes() {
            if (!status.hasRecordsOnDisk() || status.diskFreeBytes() == null) {
                return status.memoryLimitBytes();
            }
            return usedBytes(status)
                    + Math.max(0, status.diskFreeBytes() - status.storage().reserveBytes());
        }

        /** Null when the node has room. */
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

    /** @param statuses by id, of all nodes of both layouts */
    static MovePlan of(Layout from, Layout to, Map<String, NodeStatus> statuses) {
        Ring present = from.ring();
        List<NodeStatus> holders = present.nodes().stream().map(statuses::get).toList();
        double copies = Math.min(from.spec().n(), holders.size());
        double allKeysOnDisk = holders.stream().mapToDouble(MovePlan::usedBytes).sum() / copies;
        double allKeysInMemory =
                holders.stream().mapToDouble(MovePlan::uncompressedBytes).sum() / copies;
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

    private static long usedBytes(NodeStatus status) {
        return status.hasRecordsOnDisk()
                ? status.storage().tableBytes()
                : Objects.requireNonNullElse(status.memoryUsedBytes(), 0L);
    }

    private static long uncompressedBytes(NodeStatus status) {
        return status.hasRecordsOnDisk() ? status.storage().recordBytes() : usedBytes(status);
    }

    private static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / MIB);
    }

    /** The share of all copies of the next layout that are new, 0 to 1. */
    public double shareCopied() {
        return nodes.stream().mapToDouble(NodePlan::shareGained).sum()
                / nodes.stream().mapToDouble(NodePlan::shareAfter).sum();
    }

    /** Why the move does not fit into the nodes, with the figures; null when it fits. */
    public String misfit() {
        List<String> shortages =
                nodes.stream().map(NodePlan::shortage).filter(Objects::nonNull).toList();
        return shortages.isEmpty()
                ? null
                : "Not enough space for the layout change: " + String.join("; ", shortages)
                        + ". Add memory or disk space, add nodes, or delete keys";
    }
}
