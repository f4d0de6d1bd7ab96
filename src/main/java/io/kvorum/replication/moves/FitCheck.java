package io.kvorum.replication.moves;

import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.replication.Layout;
import io.kvorum.replication.members.Membership;
import io.kvorum.ring.Ring;
import io.kvorum.text.NodeNames;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The capacity check before a move. It asks the nodes how full they are, so that no move begins for which a node lacks
 * the space.
 */
final class FitCheck {
    /**
     * How long a result is reused. After a refusal, keys may have been deleted, or a node restarted with more memory.
     */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String ASKING = "Checking whether the nodes have enough space for the layout change";

    private final Membership membership;
    private final MovePorts ports;
    private final Clock clock;
    private final Predicate<String> isDown;
    private Move checked;
    private long checkedNanos;
    private String objection;
    private boolean asking;

    /** @param isDown whether a node has been down for a while, so that asking it would only waste time */
    FitCheck(Membership membership, MovePorts ports, Clock clock, Predicate<String> isDown) {
        this.membership = membership;
        this.ports = ports;
        this.clock = clock;
        this.isDown = isDown;
    }

    /** Estimates the move's effect on each node that responds. */
    Future<MovePlan> plan(Move move) {
        Layout from = membership.layout();
        return statuses(Stream.concat(membership.topology().members().stream(), move.joining().stream()))
                .map(statuses -> MovePlan.of(from, from.after(move), statuses));
    }

    /** Fails with MEMBER_CONFLICT if a node that joins without a move lacks the space for this share of all keys. */
    Future<Void> requireRoom(String newcomer, Applicant.StorageCapacity room, double share) {
        Ring ring = membership.ring();
        return statuses(membership.topology().members().stream()).compose(statuses -> {
            long bytes = Math.round(share * MovePlan.bytesOfAllKeys(ring, statuses, room.isOnDisk()));
            return bytes <= room.bytes()
                    ? Future.succeededFuture()
                    : Future.failedFuture(new KvorumException(
                            FailureCode.MEMBER_CONFLICT,
                            "Not enough space to join: " + newcomer + " would hold " + MovePlan.mib(bytes)
                                    + (room.isOnDisk() ? " on disk" : " in memory") + ", but its limit is "
                                    + MovePlan.mib(room.bytes()) + ". Give it more "
                                    + (room.isOnDisk() ? "disk space" : "memory")));
        });
    }

    /** The statuses of those nodes that respond, by id. */
    private Future<Map<String, NodeStatus>> statuses(Stream<Member> nodes) {
        Map<String, NodeStatus> statuses = new TreeMap<>();
        List<Future<NodeStatus>> calls = nodes.filter(node -> !isDown.test(node.id()))
                .map(node -> ports.status(node).onSuccess(status -> statuses.put(node.id(), status)))
                .toList();
        return Future.join(calls).otherwiseEmpty().map(statuses);
    }

    /** Explains that a move needs these nodes, which have not responded. */
    static String unanswered(List<String> silent) {
        return "The layout change needs " + NodeNames.format(silent) + ", which did not respond. "
                + MovePlanner.START_OR_REMOVE;
    }

    /**
     * Why the move must not begin now; null if it may. Wakes the voters once the nodes have responded.
     *
     * @param absent the members that the move does without, and whose capacity is therefore unknown
     */
    String objection(Move move, List<String> absent) {
        boolean isSame = checked != null
                && checked.number() == move.number()
                && checked.members().equals(move.members())
                && Objects.equals(checked.quorum(), move.quorum());
        if (!asking && (!isSame || clock.nanoTime() - checkedNanos >= VALID_NANOS)) {
            asking = true;
            plan(move).onComplete((plan, failure) -> {
                asking = false;
                checked = move;
                checkedNanos = clock.nanoTime();
                objection = failure == null ? objection(plan, absent) : failure.getMessage();
                ports.wakeVoters();
            });
        }
        return isSame ? objection : ASKING;
    }

    private static String objection(MovePlan plan, List<String> absent) {
        List<String> silent =
                plan.silent().stream().filter(id -> !absent.contains(id)).toList();
        return silent.isEmpty() ? plan.misfit() : unanswered(silent);
    }
}
