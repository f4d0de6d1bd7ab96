package io.kvorum.replication.moves;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.NodeStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.replication.Layout;
import io.kvorum.replication.members.Membership;
import io.kvorum.text.ListFormat;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
    private Move checked;
    private long checkedNanos;
    private String objection;
    private boolean asking;

    FitCheck(Membership membership, MovePorts ports, Clock clock) {
        this.membership = membership;
        this.ports = ports;
        this.clock = clock;
    }

    /** Estimates the move's effect on each node. Fails with UNAVAILABLE if one of its nodes does not respond. */
    Future<MovePlan> plan(Move move) {
        Layout from = membership.layout();
        Map<String, NodeStatus> statuses = new TreeMap<>();
        List<Member> nodes = Stream.concat(membership.topology().members().stream(), move.joining().stream())
                .toList();
        return Future.join(nodes.stream()
                        .map(node -> ports.status(node).onSuccess(status -> statuses.put(node.id(), status)))
                        .toList())
                .transform(ended -> {
                    List<String> silent = nodes.stream()
                            .map(Member::id)
                            .filter(id -> !statuses.containsKey(id))
                            .toList();
                    return silent.isEmpty()
                            ? Future.succeededFuture(MovePlan.of(from, from.after(move), statuses))
                            : Future.failedFuture(new KvorumException(
                                    FailureCode.UNAVAILABLE,
                                    "All nodes must be up for a layout change, but " + ListFormat.format(silent)
                                            + " did not respond. Start any node that is down, or remove it with"
                                            + " \"kvorum cluster leave\"",
                                    Map.of("nodes", silent)));
                });
    }

    /** Why the move must not begin now; null if it may. Wakes the voters once the nodes have responded. */
    String objection(Move move) {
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
                objection = failure == null ? plan.misfit() : failure.getMessage();
                ports.wakeVoters();
            });
        }
        return isSame ? objection : ASKING;
    }
}
