package io.kvorum.replication.status;

import io.kvorum.cluster.NodeStatus;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.ring.RingMembers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;

/**
 * How far a change of the layout is.
 *
 * @param summary in one line, like {@code moving from n=1 to n=3: 62%, waiting for node3}
 * @param copied the mean of what the nodes have copied, 0 to 1; null unless a move under way copies keys
 * @param waitsFor the nodes that the next step needs, sorted
 * @param detail what it waits for, and what helps
 */
public record MoveProgress(String summary, Double copied, List<String> waitsFor, String detail) {

    /**
     * Sums up what the nodes say.
     *
     * @param statuses by id, of the nodes that told theirs
     */
    public static MoveProgress of(Layout layout, MoveStatus move, Map<String, NodeStatus> statuses) {
        if (!layout.isMoving()) {
            return new MoveProgress(beforeMove(layout, move), null, move.waitsFor(), move.detail());
        }
        OptionalDouble mean = layout.next().ring().nodes().stream()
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
        return move.waitsFor().isEmpty() ? "" : ", waiting for " + String.join(", ", move.waitsFor());
    }

    /** Names the greatest difference. */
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
