package io.kvorum.replication.status;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.ring.RingMembers;
import io.kvorum.text.NodeNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;

/**
 * The progress of a layout change.
 *
 * @param summary a single line, such as {@code moving from n=1 to n=3: 62%, waiting for node3}
 * @param copied the mean of the nodes' copy progress, from 0 to 1; null unless a running move copies keys
 * @param waitsFor the nodes that the next step needs, sorted
 * @param detail describes what the change is waiting for, and what would help
 */
public record MoveProgress(String summary, Double copied, List<String> waitsFor, String detail) {

    /**
     * Summarizes the nodes' statuses.
     *
     * @param statuses the statuses of the nodes that responded, by id
     */
    public static MoveProgress of(Layout layout, MoveStatus move, Map<String, NodeStatus> statuses) {
        if (!layout.isMoving()) {
            return new MoveProgress(beforeMove(layout, move), null, move.waitsFor(), move.detail());
        }
        OptionalDouble mean = layout.next().ring().nodes().stream()
                .filter(id -> !move.absent().contains(id))
                .map(id -> statuses.containsKey(id) ? statuses.get(id).copied() : (Double) 0.0)
                .filter(Objects::nonNull)
                .mapToDouble(Double::doubleValue)
                .average();
        String percent = mean.isEmpty() ? "" : ": " + (int) (mean.getAsDouble() * 100) + "%";
        return new MoveProgress(
                "moving " + way(layout, layout.next()) + percent + waits(move),
                mean.isEmpty() ? null : (Double) mean.getAsDouble(),
                move.waitsFor(),
                move.detail());
    }

    private static String beforeMove(Layout layout, MoveStatus move) {
        if (move.lackingNodes() == 0) {
            return "about to move keys" + waits(move);
        }
        int copies = Math.min(layout.spec().n(), layout.nodes().size());
        return copies + (copies == 1 ? " copy" : " copies") + "; start "
                + (move.lackingNodes() == 1 ? "one more node" : move.lackingNodes() + " more nodes");
    }

    private static String waits(MoveStatus move) {
        return move.waitsFor().isEmpty() ? "" : ", waiting for " + NodeNames.join(move.waitsFor());
    }

    /** Describes the move by the most significant difference between its layouts. */
    private static String way(Layout from, Layout to) {
        RingMembers before = from.ring().members();
        RingMembers after = to.ring().members();
        if (from.spec().n() != to.spec().n()) {
            return "from n=" + from.spec().n() + " to n=" + to.spec().n();
        }
        if (before.size() != after.size()) {
            return "from " + before.size() + " to " + after.size() + (after.size() == 1 ? " member" : " members");
        }
        if (!before.ids().equals(after.ids())) {
            return "to different members";
        }
        if (!before.zones().equals(after.zones())) {
            return after.zones().isEmpty() ? "to a ring without zones" : "to the nodes' configured zones";
        }
        return "from " + from.spec().text() + " to " + to.spec().text();
    }
}
