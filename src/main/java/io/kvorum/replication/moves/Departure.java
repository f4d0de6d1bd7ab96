package io.kvorum.replication.moves;

import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.moves.MovePlan.NodePlan;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a member that an operator removes leaves by a move, or immediately. Pure logic.
 *
 * <table>
 * <caption>When a member leaves</caption>
 * <tr><th>Situation</th><th>The member leaves</th></tr>
 * <tr><td>it is down or its disk refuses writes, all other members are up, and nothing else is changing</td>
 *     <td>immediately; the others then rebalance</td></tr>
 * <tr><td>it is up, another member is down or receiving, or another change is in progress</td>
 *     <td>at the end of a move, so that no key loses a replica in service</td></tr>
 * <tr><td>it is receiving keys itself, too many members are down for a move, or only N are left and no move is adding
 *         one</td>
 *     <td>immediately</td></tr>
 * </table>
 *
 * <p>If a move would lack its quorums only because a member is still {@code receiving} beside a dead one,
 * {@code cluster leave} refuses to remove a member that is {@code up}, with status 4. Try again after the transfer. It
 * also refuses if a running member's status arrives too late to tell. A member that is itself {@code receiving} leaves
 * immediately, so beside a dead member, reads and conditional writes of its keys can fail until its successors have
 * them.
 */
final class Departure {
    private Departure() {}

    /**
     * The unreachable members, if they are enough to be the larger side of a partition; otherwise empty. A member that has
     * never run is on neither side, so a mistyped join can be undone.
     */
    static List<String> possibleLargerSide(Topology topology, Predicate<String> reachable) {
        List<String> members = topology.memberIds().stream()
                .filter(topology::hasDescribedItself)
                .toList();
        List<String> down = members.stream().filter(reachable.negate()).toList();
        return down.size() >= 2 && 2 * down.size() >= members.size() ? down : List.of();
    }

    /**
     * Whether a move would gain nothing, because the leaver is out of service and all other replicas are in it. Its keys
     * then lack one replica either way.
     */
    static boolean isOnlyOneOutOfService(String leaver, Topology topology, MovePlan plan) {
        List<String> out = Stream.concat(plan.silent().stream(), busy(plan)).toList();
        return !topology.layout().isMoving()
                && topology.layout().wanted() == null
                && topology.joining().isEmpty()
                && (out.isEmpty() ? diskRefusesWrites(leaver, plan) : out.equals(List.of(leaver)));
    }

    /** Such a member may be unable to save its member list. It still responds, so a move would wait for it for ever. */
    private static boolean diskRefusesWrites(String member, MovePlan plan) {
        return plan.nodes().stream()
                .filter(node -> node.id().equals(member))
                .map(node -> node.status().sickness())
                .anyMatch(sickness -> sickness != null && sickness.blocksWrites() && sickness != Sickness.MEMORY_FULL);
    }

    /**
     * Whether the planned move can finish. A member that is receiving may be waiting for one that is down, and then
     * only an immediate removal helps it. A leaver that is receiving may be removed because it never finishes.
     */
    static boolean canMove(String leaver, MovePlan plan) {
        List<String> silent = plan.silent();
        return !plan.hasBlockedVoter()
                && busy(plan).noneMatch(leaver::equals)
                && plan.canDoWithout(
                        silent.isEmpty()
                                ? silent
                                : Stream.concat(silent.stream(), busy(plan)).toList());
    }

    /**
     * The receiving members that alone keep a leaver in service from leaving by a move; empty if there are none, or if
     * the move could not run after they have finished either.
     */
    static List<String> worthWaitingFor(String leaver, MovePlan plan) {
        List<String> busy = busy(plan).toList();
        boolean isInService = !plan.silent().contains(leaver) && !busy.contains(leaver);
        return isInService && !canMove(leaver, plan) && !plan.hasBlockedVoter() && plan.canDoWithout(plan.silent())
                ? busy
                : List.of();
    }

    /**
     * The nodes that answer other calls, and whose missing status alone makes the move look impossible; empty if there
     * are none.
     */
    static List<String> worthAskingAgain(String leaver, MovePlan plan, Predicate<String> reachable) {
        Map<Boolean, List<String>> isSlow = plan.silent().stream()
                .collect(Collectors.partitioningBy(node -> !node.equals(leaver) && reachable.test(node)));
        return !plan.canDoWithout(plan.silent()) && plan.canDoWithout(isSlow.get(false)) ? isSlow.get(true) : List.of();
    }

    /** The members that respond, but do not serve all their keys yet. */
    private static Stream<String> busy(MovePlan plan) {
        return plan.nodes().stream()
                .filter(node -> plan.from().ring().members().contains(node.id()))
                .filter(node -> !NodeStatus.UP.equals(node.status().state()))
                .map(NodePlan::id);
    }
}
