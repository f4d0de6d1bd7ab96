package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.Waits;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The {@link Coordinator}'s routing of reads: which nodes to contact, when to retry, and when to leave a key
 * to Paxos.
 */
final class ReadPath {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final PaxosCoordinator paxos;
    private final RequestChecks checks;
    private final ReadCoordination.Shared reads;

    ReadPath(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            PaxosCoordinator paxos,
            LargeReads largeReads) {
        this.settings = settings;
        this.ports = ports;
        this.layout = layout;
        this.paxos = paxos;
        this.checks = new RequestChecks(ports, layout);
        this.reads = new ReadCoordination.Shared(
                settings,
                ports,
                new ReadRepair(settings, ports),
                new HedgeDelay(settings.peerTimeoutMillis()),
                largeReads,
                new DeferredCalls(ports.scheduler(), settings.busy().reads(), settings.peerTimeoutMillis()));
    }

    Future<ReadAnswer> read(ReadRequest request) {
        if (request.isLinearizable()) {
            return readLinearizably(request);
        }
        return paxos.isBeingReadAsReserved(request.key()) && isAtMostMajority(request.r())
                ? readReserved(request)
                : readFromReplicas(request, true, null);
    }

    private boolean isAtMostMajority(QuorumLevel r) {
        Layout currentLayout = layout.get();
        currentLayout.requirePossible(r);
        return Layout.required(r, QuorumSpec::r).applyAsInt(currentLayout.spec())
                <= currentLayout.spec().majority();
    }

    private Future<ReadAnswer> readLinearizably(ReadRequest request) {
        paxos.requirePossible();
        checks.requireTimeLeft(request.deadlineNanos());
        request.waits().waitFor(Waits.Cause.ROUND);
        return paxos.read(request.key(), request.deadlineNanos());
    }

    private Future<ReadAnswer> readReserved(ReadRequest request) {
        checks.requireTimeLeft(request.deadlineNanos());
        request.waits().waitFor(Waits.Cause.ROUND);
        return paxos.readReserved(request.key(), request.deadlineNanos());
    }

    Future<ReadAnswer> repair(String key) {
        return readFromReplicas(internalRead(key));
    }

    Future<ReadAnswer> readMonotonically(String key, ReplicaObserver observer) {
        return readFromReplicas(internalRead(key), true, observer);
    }

    private ReadRequest internalRead(String key) {
        return new ReadRequest(key, RequestOptions.NONE, ports.nanosIn(settings.peerTimeoutMillis()));
    }

    Future<ReadAnswer> readFromReplicas(ReadRequest request) {
        return readFromReplicas(request, false, null);
    }

    /**
     * Does a quorum read, and retries it if the key's replicas change meanwhile.
     *
     * @param usesPaxosIfReserved whether a key that turns out to be reserved is read linearizably
     * @param observer null except for a monotonic read
     */
    private Future<ReadAnswer> readFromReplicas(
            ReadRequest request, boolean usesPaxosIfReserved, ReplicaObserver observer) {
        Layout asOf = layout.get();
        asOf.requirePossible(request.r());
        ToIntFunction<QuorumSpec> required =
                observer == null ? Layout.required(request.r(), QuorumSpec::r) : QuorumSpec::monotonicR;
        Quorum quorum = RequestChecks.requireQuorum(asOf, request.key(), required, FailureCode.READ_QUORUM_UNAVAILABLE);
        checks.requireTimeLeft(request.deadlineNanos());
        List<String> order = contactOrder(quorum.nodes(), reads.hedgeDelay());
        BooleanSupplier yieldsToPaxos =
                () -> usesPaxosIfReserved && observer == null && canSkipReplicas(request, quorum);
        ReadCoordination read = new ReadCoordination(request, order, quorum, asOf, observer, yieldsToPaxos, reads);
        return read.start().transform(result -> {
            if (result.failed() && read.isOvertakenByRound() && !ports.isOver(request.deadlineNanos())) {
                return readReserved(request);
            }
            if (result.failed() && checks.mayRetry(asOf, request.deadlineNanos())) {
                return readFromReplicas(request, usesPaxosIfReserved, observer);
            }
            if (result.failed()) {
                return read.needsRepairByMember()
                        ? repairByMember(request, quorum, result.cause())
                                .compose(repaired -> readFromReplicas(request, usesPaxosIfReserved, observer))
                        : Future.failedFuture(result.cause());
            }
            ReadAnswer answer = result.result();
            if (usesPaxosIfReserved && settings.needsPaxos(answer.versioned())) {
                return readReserved(request);
            }
            // The nodes that responded may no longer be replicas, in which case newer writes have gone to other nodes.
            return layout.get().hasMoved(request.key(), asOf)
                    ? readFromReplicas(request, usesPaxosIfReserved, observer)
                    : Future.succeededFuture(answer.shownAt(ports.clock().wallMillis()));
        });
    }

    /**
     * Whether a linearizable read alone is enough for a reserved key. If a replica is down, the plain read runs first
     * to show whether R replicas can respond.
     */
    private boolean canSkipReplicas(ReadRequest request, Quorum quorum) {
        for (String node : quorum.nodes()) {
            if (!ports.replicas().isUp(node)) {
                return false;
            }
        }
        return isAtMostMajority(request.r());
    }

    /**
     * Has a member do the blocking repair for this node, which has left the cluster. Replicas refuse old values from a
     * departed node, because those values may have been deleted since. During a move the next replicas lack most old
     * values, so every blocking read at such a node would otherwise fail.
     *
     * @param failure the read's failure, which stands unless the repair succeeds in time for another attempt
     */
    private Future<Void> repairByMember(ReadRequest request, Quorum quorum, Throwable failure) {
        String member = contactOrder(quorum.replicas(), reads.hedgeDelay()).get(0);
        return ports.replicas()
                .repair(member, request.key(), request.deadlineNanos())
                .transform(repaired -> repaired.succeeded() && !ports.isOver(request.deadlineNanos())
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    int waitingReads() {
        return reads.largeReads().waiting();
    }

    /**
     * Orders the nodes to contact: this node first because it responds soonest, then healthy peers, slow peers, and peers
     * known to be down.
     */
    List<String> contactOrder(List<String> nodes, HedgeDelay hedgeDelay) {
        List<String> order = new ArrayList<>(nodes.size());
        List<String> slow = new ArrayList<>(0);
        List<String> down = new ArrayList<>(0);
        if (nodes.contains(settings.self())) {
            order.add(settings.self());
        }
        for (String node : nodes) {
            if (!node.equals(settings.self())) {
                (!ports.replicas().isUp(node) ? down : hedgeDelay.isSlow(node) ? slow : order).add(node);
            }
        }
        reads.deferred().prefer(order, nodes.contains(settings.self()) ? 1 : 0);
        order.addAll(slow);
        order.addAll(down);
        return order;
    }
}
