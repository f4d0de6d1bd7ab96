package io.kvorum.replication.moves;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.members.Membership;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Has the voters elect what an operator asks for, and answers once the member list says so. One request at a time. */
final class OperatorRequests {
    private final Membership membership;
    private final FitCheck fit;
    private final MovePorts ports;
    private final ReplicationPorts time;
    private Pending pending;

    /** @param step yields the successor that the request needs, or null when it is done; throws when it cannot be done any more */
    private record Pending(Function<Topology, ElectedLayout> step, Promise<Void> done) {}

    OperatorRequests(Membership membership, FitCheck fit, MovePorts ports, ReplicationPorts time) {
        this.membership = membership;
        this.fit = fit;
        this.ports = ports;
        this.time = time;
    }

    /** See {@link Moves#set} and {@link MovePlanner}. */
    Future<MovePlan> set(LayoutRequest request, boolean dryRun, boolean takesNewcomersQuorum, long deadlineNanos) {
        Topology topology = membership.topology();
        QuorumSpec present = membership.layout().spec();
        LayoutChange change = request.toChange(topology, present);
        List<Member> returning = change.joining().stream()
                .filter(id -> !topology.isJoining(id))
                .map(id -> topology.lastKnown(id).orElseThrow())
                .toList();
        Topology applied = withApplicants(topology, returning);
        List<Member> joining = applied.joining().stream()
                .filter(node -> change.joining().contains(node.id())
                        || (request.members() == null && ports.reachable(node.id())))
                .toList();
        LayoutChange planned = change.quorum() == null && takesNewcomersQuorum
                ? change.withQuorum(MovePlanner.newcomersQuorum(applied, joining, present))
                : change;
        Move move = MovePlanner.move(withAssumedZones(applied, topology), planned, joining, present);
        if (change.isMetBy(applied) && !dryRun) {
            requireKept(applied, request);
            return Future.succeededFuture(new MovePlan(membership.layout(), membership.layout(), List.of()));
        }
        return fit.plan(move).compose(plan -> {
            if (dryRun) {
                return Future.succeededFuture(plan);
            }
            if (plan.misfit() != null) {
                throw new KvorumException(FailureCode.MEMBER_CONFLICT, plan.misfit());
            }
            requireNoOther(applied, change);
            return membership
                    .change(current -> withApplicants(current, returning))
                    .compose(named -> elect(current -> successor(current, change), deadlineNanos))
                    .map(plan);
        });
    }

    /**
     * A joining node tells its zone a moment after it is taken in, and one that returns only after this request. Until then the plan
     * assumes the zone that it named last, or else one of its own. The move itself waits for what the node says.
     */
    private static Topology withAssumedZones(Topology applied, Topology before) {
        Topology assumed = applied;
        for (Member node : applied.joining()) {
            String id = node.id();
            if (applied.attributesOf(id).isEmpty()) {
                String zone = before.namedZones(List.of(id)).getOrDefault(id, id);
                assumed = assumed.describe(id, Map.of(MemberEntry.ZONE, zone));
            }
        }
        return assumed;
    }

    /** A request that names only what is there now must not succeed while another one is about to change just that. */
    private static void requireKept(Topology topology, LayoutRequest request) {
        LayoutChange other = Objects.requireNonNullElse(topology.layout().wanted(), LayoutChange.NONE)
                .leftIn(topology);
        if (request.touches(other)) {
            throw anotherChange();
        }
    }

    private static KvorumException anotherChange() {
        return new KvorumException(
                FailureCode.MEMBER_CONFLICT,
                "Another layout change is in progress. Wait for it to finish (see \"kvorum cluster status\"), or cancel it"
                        + " with \"kvorum cluster set --cancel\"");
    }

    /** A node that returns drops its records, which the members must not need any more. */
    private static Topology withApplicants(Topology topology, List<Member> returning) {
        Topology applied = topology;
        for (Member node : returning) {
            if (topology.mayStillHandOver(node.id())) {
                throw new KvorumException(
                        FailureCode.NOT_READY,
                        node.id()
                                + " cannot rejoin yet because other members may still be copying the keys it held. Try"
                                + " again when all members are up and rebalancing has finished");
            }
            applied = applied.apply(node);
        }
        return applied;
    }

    private static ElectedLayout successor(Topology topology, LayoutChange change) {
        requireNoOther(topology, change);
        LayoutChange wanted = topology.layout().wanted();
        boolean isElected = change.isMetBy(topology) || (wanted != null && !wanted.isMetBy(topology));
        return isElected ? null : topology.layout().wanting(change);
    }

    /** To ask for the same again is harmless. */
    private static void requireNoOther(Topology topology, LayoutChange change) {
        LayoutChange wanted = topology.layout().wanted();
        if (wanted != null
                && !wanted.isMetBy(topology)
                && !change.isMetBy(topology)
                && !wanted.leftIn(topology).equals(change.leftIn(topology))) {
            throw anotherChange();
        }
    }

    /** See {@link Moves#cancel}. */
    Future<Void> cancel(long deadlineNanos) {
        return elect(
                topology -> {
                    ElectedLayout layout = topology.layout();
                    ElectedLayout cancelled = layout.cancelled(
                            topology.joining().stream().map(Member::id).toList());
                    LayoutChange left = Objects.requireNonNullElse(layout.wanted(), LayoutChange.NONE)
                            .leftIn(topology);
                    boolean isOver = !layout.isMoving()
                            && left.equals(Objects.requireNonNullElse(cancelled.wanted(), LayoutChange.NONE));
                    return isOver ? null : cancelled;
                },
                deadlineNanos);
    }

    private Future<Void> elect(Function<Topology, ElectedLayout> step, long deadlineNanos) {
        if (pending != null) {
            throw new KvorumException(FailureCode.OVERLOADED, "The node is busy with another layout change; try again");
        }
        Promise<Void> done = Promise.promise();
        pending = new Pending(step, done);
        Scheduler.Cancellable alarm = time.scheduler()
                .after(
                        time.millisUntil(deadlineNanos),
                        () -> end(new KvorumException(
                                FailureCode.OUTCOME_UNKNOWN,
                                "Timed out waiting for the cluster to agree on the layout change, which may still take"
                                        + " effect. Run \"kvorum cluster status\" to check")));
        advance();
        ports.wakeVoters();
        return done.future().onComplete(ended -> alarm.cancel());
    }

    boolean isPending() {
        return pending != null;
    }

    /** Answers the request if it is done, and else yields the layout that it needs. Null without a request. */
    ElectedLayout advance() {
        if (pending == null) {
            return null;
        }
        try {
            ElectedLayout successor = pending.step().apply(membership.topology());
            if (successor == null) {
                end(null);
            }
            return successor;
        } catch (KvorumException refusal) {
            end(refusal);
            return null;
        }
    }

    private void end(Throwable failureOrNull) {
        Promise<Void> done = pending.done();
        pending = null;
        done.complete(null, failureOrNull);
    }
}
