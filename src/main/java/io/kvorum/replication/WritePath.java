package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Attempt;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.storage.BadBlock;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import io.kvorum.version.Window;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The {@link Coordinator}'s routing of writes: decides whether to replicate a write, forward it or propose it through
 * Paxos, and resends it if the key's replicas change meanwhile. Start reading at {@link #route}.
 */
final class WritePath {
    /** The precision with which members know each other's clocks. */
    private static final long CLOCK_ERROR_MILLIS = 10;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final PaxosCoordinator paxos;
    private final RequestChecks checks;
    private final Hints hints;
    private final ReadPath reads;
    private final WriteFanOut fanOut;
    private final Forwarder forwarder;
    private final PlainWriteRetry retries;
    private final QuotaCheck quota;

    WritePath(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            PaxosCoordinator paxos,
            Hints hints,
            ReadPath reads,
            Forwarder forwarder) {
        this.settings = settings;
        this.ports = ports;
        this.layout = layout;
        this.paxos = paxos;
        this.checks = new RequestChecks(ports, layout);
        this.hints = hints;
        this.reads = reads;
        this.forwarder = forwarder;
        this.retries = new PlainWriteRetry(settings, ports, hints);
        this.quota = new QuotaCheck(settings, ports, reads, layout);
        this.fanOut = new WriteFanOut(settings, ports);
    }

    /** Starts a write. If the client's timestamp is slightly ahead, first waits for the cluster's clock to catch up. */
    Future<WriteAnswer> write(WriteRequest request) {
        Attempt attempt = request.attempt();
        if (attempt == null) {
            return admit(request);
        }
        paxos.requirePossible();
        long aheadMillis = aheadMillis(attempt);
        if (aheadMillis <= CLOCK_ERROR_MILLIS) {
            return admit(request);
        }
        // The write would take a timestamp from the future, and pull the hybrid clocks of all replicas along.
        if (aheadMillis > Math.min(Attempt.MAX_AHEAD_MILLIS, ports.millisUntil(request.deadlineNanos()))) {
            KvorumException skew = new KvorumException(
                    FailureCode.CLOCK_SKEW,
                    "The client's timestamp for this write is " + aheadMillis
                            + " ms ahead of the cluster's clock. Synchronize the client's clock (check NTP), or use the time in the "
                            + Attempt.TIME_HEADER + " response header",
                    Map.of("aheadMillis", aheadMillis, "limitMillis", Attempt.MAX_AHEAD_MILLIS));
            if (!attempt.first() || !request.needsPaxos()) {
                throw skew;
            }
            // The client would take a new id. But this may be a proxy's copy of what a faster node has applied.
            return paxos.read(request.key(), request.deadlineNanos())
                    .compose(current -> Receipts.isIn(current.versioned().last(), attempt.id())
                            ? admit(request)
                            : Future.failedFuture(skew));
        }
        Promise<Void> due = Promise.promise();
        ports.scheduler().after(aheadMillis, due::complete);
        return due.future().compose(now -> admit(request));
    }

    private long aheadMillis(Attempt attempt) {
        return attempt.notBefore().millis() - ports.clock().fastestMillis();
    }

    /** Starts all of {@link Coordinator#writeTogether}'s adds, or none. */
    List<Future<WriteAnswer>> writeTogether(List<WriteRequest> adds) {
        for (WriteRequest add : adds) {
            Attempt attempt = add.attempt();
            if ((attempt != null && aheadMillis(attempt) > CLOCK_ERROR_MILLIS) || quota.isNeeded(add)) {
                return List.of();
            }
        }
        paxos.requirePossible();
        return paxos.writeTogether(
                adds,
                new PreferenceList(requireQuorum(adds.get(0), layout.get()).replicas()));
    }

    /** Whether {@link #write} would get an add past the failure of a shared round: at another replica, or with a new id of this node. */
    static boolean needsOwnWrite(WriteRequest add, Throwable failureOrNull) {
        return failureOrNull instanceof KvorumException failure
                && (failure.facts().containsKey(PaxosCoordinator.PREEMPTED)
                        || BadBlock.isCauseOf(failure)
                        || (failure.code() == FailureCode.ID_TOO_OLD && add.attempt() == null));
    }

    /** Checks the quota. A node that is not a replica of the key leaves that to the replica to which it forwards. */
    private Future<WriteAnswer> admit(WriteRequest request) {
        Future<WriteAnswer> routed = quota.isNeeded(request)
                        && layout.get().ring().replicas(request.key()).contains(settings.self())
                ? quota.require(request).compose(admitted -> route(request))
                : route(request);
        return routed.recover(failure -> forwardIfDamaged(request, failure));
    }

    /** Forwards a write for which this node cannot read the key's record. If it was forwarded here, its sender fails over. */
    private Future<WriteAnswer> forwardIfDamaged(WriteRequest request, Throwable failure) {
        if (!BadBlock.isCauseOf(failure) || request.forwarded()) {
            return Future.failedFuture(failure);
        }
        return forwarder.forward(request, otherLiveNodes(layout.get().ring().replicas(request.key())), failure);
    }

    private List<String> otherLiveNodes(PreferenceList replicas) {
        return replicas.nodes().stream()
                .filter(node ->
                        !node.equals(settings.self()) && ports.replicas().isUp(node))
                .toList();
    }

    /**
     * Picks the write's path. The first case that fits applies:
     *
     * <ol>
     *   <li>A write that needs Paxos is proposed, or forwarded if this node is not a replica.
     *   <li>Any other write is forwarded too if this node is not a replica.
     *   <li>{@code ttl=keep} under siblings reads the expiry first.
     *   <li>An expiry change reads the value first, and is proposed if the key turns out to be reserved.
     *   <li>A put with {@code absentSince} reads first too ({@link AbsentSince}).
     *   <li>A retry of a plain write first stores a barrier on a majority ({@link PlainWriteRetry}).
     *   <li>A plain put or delete goes to the replicas. Under siblings, a delete without a context reads first.
     * </ol>
     */
    private Future<WriteAnswer> route(WriteRequest request) {
        Layout asOf = layout.get();
        Quorum quorum = requireQuorum(request, asOf);
        PreferenceList replicas = new PreferenceList(quorum.replicas());
        if ((request.needsPaxos() && !request.isIfAbsentSince())
                || (request.keepsExpiry() && settings.policy() == ConflictPolicy.LWW)) {
            paxos.requirePossible();
            boolean forwards = !replicas.contains(settings.self())
                    && !request.forwarded()
                    && replicas.nodes().stream().anyMatch(ports.replicas()::isUp);
            return forwards ? forward(request, replicas, asOf) : paxos.write(request, replicas);
        }
        if (!replicas.contains(settings.self())) {
            return forward(request, replicas, asOf);
        }
        requireReachable(quorum);
        if (request.keepsExpiry()) {
            return readCurrent(request)
                    .compose(current -> replicate(request.withExpiryOf(current.versioned()), quorum, asOf));
        }
        if (request.changesExpiry()) {
            return readCurrent(request)
                    .compose(current -> settings.needsPaxos(current.versioned())
                            ? paxos.write(request, replicas)
                            : replicate(withCurrentValue(requireOpenWindow(request), current), quorum, asOf));
        }
        if (request.isIfAbsentSince()) {
            return readCurrent(request).compose(current -> putIfAbsent(request, current, quorum, asOf));
        }
        if (request.timestampWindow().isExact()) {
            return retry(request, replicas, asOf);
        }
        return settings.policy() == ConflictPolicy.SIBLINGS && request.isBlindDelete()
                ? withCurrentContext(request).compose(delete -> replicate(delete, quorum, asOf))
                : replicate(request, quorum, asOf);
    }

    private Quorum requireQuorum(WriteRequest request, Layout asOf) {
        asOf.requirePossible(request.w());
        Quorum quorum = RequestChecks.requireQuorum(
                asOf, request.key(), Layout.required(request.w(), QuorumSpec::w), FailureCode.WRITE_QUORUM_UNAVAILABLE);
        checks.requireTimeLeft(request.deadlineNanos());
        return quorum;
    }

    private Future<WriteAnswer> putIfAbsent(WriteRequest put, ReadAnswer current, Quorum quorum, Layout asOf) {
        AbsentSince.require(put, current);
        if (put.needsPaxos() || settings.needsPaxos(current.versioned())) {
            return paxos.write(put.forRound(), new PreferenceList(quorum.replicas()));
        }
        long nowMillis = ports.clock().fastestMillis();
        return replicate(
                AbsentSince.backdated(put, current.versioned(), nowMillis, settings.retention()), quorum, asOf);
    }

    /**
     * Returns the expiry change, or throws if its timestamp window has closed. The change keeps the value's old
     * timestamp, so the window is checked against this node's clock instead.
     */
    private WriteRequest requireOpenWindow(WriteRequest change) {
        Window window = change.options().get(RequestFields.WINDOW);
        if (window != null) {
            window.requireOpenAt(HybridTimestamp.ofMillis(ports.clock().fastestMillis()));
        }
        return change;
    }

    /**
     * Runs a retry of a plain write, with W raised to at least a majority. An earlier attempt may still turn into a
     * Paxos round, which must see the retry and abort.
     */
    private Future<WriteAnswer> retry(WriteRequest original, PreferenceList replicas, Layout asOf) {
        boolean isBelowMajority = Layout.required(original.w(), QuorumSpec::w).applyAsInt(asOf.spec())
                < asOf.spec().majority();
        WriteRequest request = isBelowMajority
                ? original.withOptions(original.options().with(RequestFields.W, QuorumLevel.QUORUM))
                : original;
        return retries.prepare(request, asOf).transform(result -> {
            if (result.failed() && ReplicaFailures.isReserved(result.cause())) {
                return paxos.write(request, replicas);
            }
            if (layout.get().hasMoved(request.key(), asOf)) {
                return route(original);
            }
            if (result.failed()) {
                return Future.failedFuture(result.cause());
            }
            WriteRequest prepared = result.result();
            Quorum quorum = asOf.quorum(request.key(), Layout.required(request.w(), QuorumSpec::w));
            return replicate(prepared, quorum, asOf).map(acknowledged -> retries.toResponse(prepared, acknowledged));
        });
    }

    /** Completes a write through Paxos, after a replica has refused it because the key is reserved. */
    private Future<WriteAnswer> finishByPaxos(WriteRequest request, Sibling sent) {
        return PlainWriteRetry.isReplacedBy(request, sent)
                ? paxos.write(request, layout.get().ring().replicas(request.key()))
                : paxos.finish(request, sent);
    }

    /**
     * Gives a delete without a context the context of a quorum read. A tombstone replaces only what it covers, and this
     * replica may have missed writes that others acknowledged, which the client wants gone too.
     */
    private Future<WriteRequest> withCurrentContext(WriteRequest delete) {
        return readCurrent(delete).map(current -> delete.withContextOf(current.versioned()));
    }

    /** Reads the key's current state for a write that depends on it. */
    private Future<ReadAnswer> readCurrent(WriteRequest request) {
        return reads.readFromReplicas(
                        new ReadRequest(request.key(), RequestOptions.NONE, request.deadlineNanos(), request.waits()))
                .recover(failure -> Future.failedFuture(new KvorumException(
                        FailureCode.WRITE_QUORUM_UNAVAILABLE, readFailurePrefix(request) + failure.getMessage())));
    }

    private static String readFailurePrefix(WriteRequest request) {
        if (request.keepsExpiry()) {
            return "Cannot apply ttl=keep because the key's current expiry could not be read. ";
        }
        return request.changesExpiry()
                ? "Cannot change the expiry because the key's current value could not be read. "
                : "Cannot " + (request.isDelete() ? "delete" : "write")
                        + " the key because its current value could not be read. ";
    }

    /** Turns an expiry change into a write of the key's value. Throws if there is no value, or several. */
    private static WriteRequest withCurrentValue(WriteRequest change, ReadAnswer current) {
        if (!AnswerJson.isFound(current)) {
            throw AnswerJson.notFound(current, current.contextOrNull());
        }
        Sibling only = AnswerJson.onlyValue(current.versioned());
        if (only == null) {
            throw new KvorumException(
                    FailureCode.TOO_MANY_SIBLINGS,
                    "The key has " + current.versioned().values().size()
                            + " conflicting values (siblings), each with its own expiry. First write the value"
                            + " you want to keep, with the \"context\" from a GET");
        }
        return change.withCurrentValue(only, current.versioned());
    }

    /** Coordinates a plain write on this node, which must be a replica of the key. */
    private Future<WriteAnswer> replicate(WriteRequest request, Quorum quorum, Layout asOf) {
        WriteCoordination write = new WriteCoordination(request, quorum, asOf.spec(), settings, ports, hints, fanOut);
        return write.start()
                .compose(
                        acknowledged -> ensureOnCurrentReplicas(request, asOf, acknowledged),
                        failure -> recoverWrite(request, write, new PreferenceList(quorum.replicas()), asOf, failure));
    }

    /** Tries to complete a failed plain write by other means: Paxos, a new layout's replicas, or another coordinator. */
    private Future<WriteAnswer> recoverWrite(
            WriteRequest request, WriteCoordination write, PreferenceList replicas, Layout asOf, Throwable failure) {
        if (ReplicaFailures.isReserved(failure)) {
            return paxos.write(request.forRound(), replicas);
        }
        Optional<Sibling> sent = write.leftToPaxos();
        if (sent.isPresent()) {
            return finishByPaxos(request, sent.get());
        }
        if (write.isMinted()
                && ReplicaFailures.is(failure, FailureCode.OUTCOME_UNKNOWN)
                && checks.mayRetry(asOf, request.deadlineNanos())) {
            return resend(request, write.currentResult(), List.of());
        }
        return forwardDeleteIfFull(request, replicas, failure)
                .compose(deleted -> isReplicable(deleted)
                        ? ensureOnCurrentReplicas(request, asOf, deleted)
                        : Future.succeededFuture(deleted));
    }

    /**
     * Whether the response holds a record that may be replicated. A response is synthetic if it was built from a
     * receipt, or for a retry that was superseded at once.
     */
    private static boolean isReplicable(WriteAnswer answer) {
        return !answer.versioned().isReserved()
                && answer.versioned().siblings().stream()
                        .noneMatch(sibling -> sibling.dot().equals(Dot.NONE));
    }

    /**
     * Forwards a delete that this node was too full to store. With full memory, a node takes no tombstone of a key that it
     * never held, and a disk may be too full for any. Another replica may hold the key, and must be able to free it.
     */
    private Future<WriteAnswer> forwardDeleteIfFull(WriteRequest request, PreferenceList replicas, Throwable failure) {
        boolean full = ReplicaFailures.isFull(failure);
        List<String> others = otherLiveNodes(replicas);
        return full && request.isDelete() && !request.forwarded() && !others.isEmpty()
                ? forwarder.forward(request, others, failure)
                : Future.failedFuture(failure);
    }

    /** Acknowledges the write once W of the key's current replicas have it. They may have changed since it began. */
    private Future<WriteAnswer> ensureOnCurrentReplicas(WriteRequest request, Layout asOf, WriteAnswer acknowledged) {
        Layout currentLayout = layout.get();
        if (!currentLayout.hasMoved(request.key(), asOf)) {
            return Future.succeededFuture(acknowledged.shownAt(ports.clock().wallMillis()));
        }
        // A node may have dropped what it acknowledged under another elected layout.
        return resend(
                request,
                acknowledged,
                currentLayout.version() == asOf.version()
                        ? acknowledged.quorumResult().nodes()
                        : List.of());
    }

    /** Resends a write under the current layout, skipping the replicas in {@code acked}. */
    private Future<WriteAnswer> resend(WriteRequest request, WriteAnswer written, List<String> acked) {
        Layout asOf = layout.get();
        MovedReplicas moved = new MovedReplicas(request, written, asOf, settings, ports, hints);
        return moved.start(acked)
                .compose(acknowledged -> ensureOnCurrentReplicas(request, asOf, acknowledged), failure -> {
                    if (moved.isLeftToPaxos()) {
                        return finishByPaxos(request, written.versioned().last());
                    }
                    return checks.mayRetry(asOf, request.deadlineNanos())
                            ? resend(request, written, List.of())
                            : Future.failedFuture(failure);
                });
    }

    /** Fails fast if fewer than W replicas are up, so that a doomed write is not applied on the remaining ones. */
    private void requireReachable(Quorum quorum) {
        List<String> replicas = quorum.replicas();
        int required = quorum.required();
        List<String> down = new ArrayList<>();
        for (String node : replicas) {
            if (!node.equals(settings.self()) && !ports.replicas().isUp(node)) {
                down.add(node);
            }
        }
        int reachable = replicas.size() - down.size();
        if (reachable < required) {
            throw new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "The write needs " + required + " replicas, but only " + reachable
                            + " can be reached. Not responding: " + String.join(", ", down),
                    Map.of("required", required, "reachable", reachable, "down", down));
        }
        if (quorum.isJoint()) {
            requireReachable(quorum.next());
        }
    }

    /**
     * Forwards the write to a replica, trying the healthiest first. The receiver catches up with its caller's topology,
     * but may know of a later layout switch. Only in that case is a write forwarded a second time.
     */
    private Future<WriteAnswer> forward(WriteRequest request, PreferenceList replicas, Layout asOf) {
        if (request.forwarded() && asOf.version() == 0) {
            throw new KvorumException(
                    FailureCode.UNAVAILABLE,
                    "The write was forwarded to a node with a different member list (epoch "
                            + asOf.ring().epoch() + "). Try again once the membership change has reached all nodes");
        }
        List<String> live = replicas.nodes().stream()
                .filter(ports.replicas()::isUp)
                .sorted(Comparator.comparing(ports.replicas()::suspects).thenComparing(ports.replicas()::isSick))
                .toList();
        return forwarder
                .forward(request, live, null)
                .recover(failure ->
                        ReplicaFailures.allowsFailover(failure) && checks.mayRetry(asOf, request.deadlineNanos())
                                ? route(request)
                                : Future.failedFuture(failure));
    }
}
