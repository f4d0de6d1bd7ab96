package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.Attempt;
import io.kvorum.request.RequestFields;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.request.retry.WriteKind;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Forwards a write to other nodes, one after the other until one coordinates it. If a node stops responding, the write
 * may or may not have been applied, and only an id makes a retry safe:
 *
 * <ul>
 *   <li>This node gives an id to a write that has none, and acts as its client. It retries at most once at each replica,
 *       and only while another replica responds, so retries add nothing to an overload of all nodes.
 *   <li>If the write came with an id, its client is told at once that the outcome is unknown, and retries it. Only a
 *       replica, which forwards a write merely to avoid contention, retries such a write itself.
 *   <li>A write that gets no id, as under siblings, waits for its deadline.
 * </ul>
 *
 * <p>Used on one loop.
 */
public final class Forwarder {
    /** An attempt's timestamp window allows for this many typical round trips. */
    private static final int ROUND_TRIPS_IN_WINDOW = 4;

    /** Each sample moves the smoothed round-trip time by an eighth of the difference. */
    private static final int SMOOTHING = 8;

    /** The lowest assumed bandwidth, 8 Mbit/s. The window must stay open while a large value crosses a slow link. */
    private static final int MIN_BYTES_PER_MILLI = 1_000;

    private final ReplicationPorts ports;
    private final boolean assignsIds;
    private final boolean retryWrites;
    private final WriteIds ids;
    private final PeerSuspicion suspicion;

    /** The moving average of the round-trip times of successful forwards. */
    private long smoothedRttNanos;

    /**
     * How a replica runs a write itself.
     *
     * @param isTooSick whether a node that still responds is not worth waiting for
     * @param graceNanos how much longer than usual a node may be silent. Even a ping can wait for a slow disk
     */
    public record LocalFallback(
            Function<WriteRequest, Future<WriteAnswer>> run, Predicate<String> isTooSick, LongSupplier graceNanos) {}

    /**
     * Creates the forwarder of one loop.
     *
     * @param assignsIds false under siblings, where ids do not work
     * @param retryWrites whether plain writes are retried too. Unlike those that need Paxos, they can then apply twice
     */
    public Forwarder(ReplicationPorts ports, boolean assignsIds, boolean retryWrites, LongSupplier random) {
        this.ports = ports;
        this.assignsIds = assignsIds;
        this.retryWrites = retryWrites;
        this.ids = new WriteIds(ports.clock()::nanoTime, random);
        this.suspicion = new PeerSuspicion(ports);
    }

    /**
     * Forwards a write that this node cannot coordinate.
     *
     * @param nodes the candidates, in the order in which they are tried
     * @param refusal why this node could not take the write itself; null if it is not a replica
     */
    Future<WriteAnswer> forward(WriteRequest request, List<String> nodes, Throwable refusal) {
        return new Call(request, nodes, Optional.empty(), refusal).start();
    }

    /** Forwards a write that needs Paxos to these nodes, which may be none, and runs it locally as a last resort. */
    public Future<WriteAnswer> forwardOrRun(WriteRequest request, List<String> nodes, LocalFallback localFallback) {
        return new Call(request, nodes, Optional.of(localFallback), null).start();
    }

    /** Like {@link #forwardOrRun}, for a write with an id that this node's own rounds may have applied already. */
    public Future<WriteAnswer> retryOrRun(WriteRequest request, List<String> nodes, LocalFallback localFallback) {
        Call call = new Call(request, nodes, Optional.of(localFallback), null);
        call.retriesClientsAttempt = true;
        return call.start();
    }

    /**
     * Gives ids to writes of one key that need Paxos, and has {@code run} make one attempt of each. Starts none if they
     * would have to wait for another write.
     */
    public List<Future<WriteAnswer>> runWithIds(
            List<WriteRequest> requests, Function<List<WriteRequest>, List<Future<WriteAnswer>>> run) {
        if (!assignsIds) {
            return List.of();
        }
        // A round refuses an id that was born before the key's last plain write, which may be from this millisecond.
        ids.hear(ports.clock().fastestMillis() + 1, ports.clock().nanoTime());
        List<RetryableWrite> states = requests.stream()
                .map(request -> ids.begin(request.key(), WriteKind.of(request, true)))
                .toList();
        if (!states.stream().allMatch(state -> state.takeTurn() == Turn.GO && state.delayMillis() == 0)) {
            states.forEach(RetryableWrite::end);
            return List.of();
        }
        List<WriteRequest> attempts = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            WriteRequest request = requests.get(i);
            attempts.add(request.withOptions(request.options().and(states.get(i).nextAttempt(0))));
        }
        List<Future<WriteAnswer>> answers = run.apply(attempts);
        for (int i = 0; i < answers.size(); i++) {
            RetryableWrite state = states.get(i);
            answers.get(i).onComplete(done -> end(state, done));
        }
        return answers;
    }

    private static void end(RetryableWrite state, AsyncResult<WriteAnswer> done) {
        if (done.succeeded()) {
            state.succeeded(done.result().timestamp(), done.result().quorumResult());
        } else if (done.cause() instanceof KvorumException known) {
            state.failed(known.code(), false);
        }
        state.end();
    }

    /** The attempts of one write. */
    private final class Call {
        private final WriteRequest request;

        /** The remaining candidates. The current attempt goes to the first one. */
        private final Deque<String> nodes;

        /** The write's id and retry state if this node acts as its client; otherwise null. */
        private final RetryableWrite retryState;

        private final boolean needsPaxos;

        /** The time that the request had left when forwarding began. */
        private final long timeoutMillis;

        private final Promise<WriteAnswer> outcome = Promise.promise();
        /** Runs the write on this node once no other is left. */
        private Optional<LocalFallback> localFallback;
        /** Whether the client's attempt may have been applied, so that what this node sends now is a retry of it. */
        private boolean retriesClientsAttempt;

        /** Why the previous candidate, or this node, did not complete the write; null before the first failure. */
        private Throwable lastFailure;

        Call(WriteRequest request, List<String> nodes, Optional<LocalFallback> localFallback, Throwable refusal) {
            this.request = request;
            this.nodes = new ArrayDeque<>(nodes);
            this.localFallback = localFallback;
            this.lastFailure = refusal;
            this.timeoutMillis = ports.millisUntil(request.deadlineNanos());
            this.needsPaxos = localFallback.isPresent() || request.needsPaxos();
            if (!request.options().contains(RequestFields.ID) && (needsPaxos || retryWrites) && assignsIds) {
                ids.hear(ports.clock().fastestMillis(), ports.clock().nanoTime());
                retryState = ids.begin(request.key(), WriteKind.of(request, needsPaxos));
                outcome.future().onComplete(ended -> retryState.end());
            } else {
                retryState = null;
            }
        }

        Future<WriteAnswer> start() {
            guarded(this::tryNext);
            return outcome.future();
        }

        private boolean hasNoCandidates() {
            return nodes.isEmpty() && localFallback.isEmpty();
        }

        private void tryNext() {
            switch (retryState == null || hasNoCandidates() ? Turn.GO : retryState.takeTurn()) {
                case GO -> sendWhenDue();
                case WAIT -> awaitTurn();
                case REPLACED -> outcome.complete(retryState.succeedAsReplaced(request.value(), request.attributes()));
                case OVERTAKEN ->
                    giveUp(new KvorumException(
                            FailureCode.OUTCOME_UNKNOWN, lastFailure.getMessage() + ". " + Turn.NOT_REPEATED));
            }
        }

        private void awaitTurn() {
            if (ports.isOver(request.deadlineNanos() - TimeUnit.MILLISECONDS.toNanos(Turn.POLL_MILLIS))) {
                giveUp(new KvorumException(
                        FailureCode.WRITE_QUORUM_UNAVAILABLE,
                        "The request timed out waiting for another write to the same key"));
            } else {
                ports.scheduler().after(Turn.POLL_MILLIS, () -> guarded(this::tryNext));
            }
        }

        private void sendWhenDue() {
            long delayMillis = retryState == null ? 0 : retryState.delayMillis();
            boolean late = ports.isOver(request.deadlineNanos() - TimeUnit.MILLISECONDS.toNanos(delayMillis));
            if (hasNoCandidates() || late) {
                giveUp(needsPaxos && lastFailure != null ? lastFailure : noReplicaAccepted(late));
            } else if (delayMillis > 0) {
                ports.scheduler().after(delayMillis, () -> guarded(this::tryNext));
            } else {
                request.abandonment().throwIfAbandoned();
                send(nextAttempt());
            }
        }

        private KvorumException noReplicaAccepted(boolean late) {
            String unsent = hasNoCandidates() ? ": all of them are down" : ": the request timed out before it was sent";
            return new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "None of the key's replicas could accept the write"
                            + (lastFailure == null
                                    ? unsent
                                    : (late ? " in time" : "") + ". Last error: " + lastFailure.getMessage()));
        }

        private WriteRequest nextAttempt() {
            if (retryState == null) {
                return retriesClientsAttempt
                        ? request.withOptions(request.options().without(RequestFields.FIRST))
                        : request;
            }
            long expectedMillis = ROUND_TRIPS_IN_WINDOW * TimeUnit.NANOSECONDS.toMillis(smoothedRttNanos)
                    + (request.value() == null ? 0 : request.value().bytes().length / MIN_BYTES_PER_MILLI);
            return request.withOptions(request.options().and(retryState.nextAttempt(expectedMillis)));
        }

        private void send(WriteRequest attempt) {
            Future<WriteAnswer> call = nodes.isEmpty()
                    ? Coordinator.guarded(
                            () -> localFallback.orElseThrow().run().apply(attempt))
                    : forward(nodes.getFirst(), attempt);
            call.onComplete(written -> guarded(() -> succeeded(written)), failure -> guarded(() -> failed(failure)));
        }

        private Future<WriteAnswer> forward(String node, WriteRequest attempt) {
            request.waits().waitFor(Waits.Cause.PEER);
            long sentNanos = ports.clock().nanoTime();
            ports.listener().forwarded(node);
            Future<WriteAnswer> call = ports.replicas().forward(node, attempt);
            boolean mayFailOver = attempt.options().contains(RequestFields.ID);
            return (mayFailOver ? awaitUnlessUnresponsive(node, call) : call).andThen(result -> {
                if (result.succeeded() && attempt.place() == null) {
                    smoothedRttNanos += (ports.clock().nanoTime() - sentNanos - smoothedRttNanos) / SMOOTHING;
                }
            });
        }

        /**
         * Waits for a forwarded write, but abandons an unresponsive node if there is another candidate. A replica also
         * abandons a node that reports itself sick, because it can run the write locally.
         */
        private Future<WriteAnswer> awaitUnlessUnresponsive(String node, Future<WriteAnswer> call) {
            return suspicion.awaitUnless(() -> shouldAbandon(node), node, call).compose(response -> {
                if (response.isPresent() || ports.replicas().hasLeft(node)) {
                    return call;
                }
                if (localFallback.isEmpty() && nodes.stream().skip(1).allMatch(suspicion::pollUnresponsive)) {
                    return awaitUnlessUnresponsive(node, call);
                }
                if (request.place() != null) {
                    // The retry does not wait, and the attempt must not keep its place at the node that is left behind.
                    request.place().cutShort();
                }
                return Future.failedFuture(new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN,
                        "Node " + node + " stopped responding, and may or may not have applied the write"));
            });
        }

        private boolean shouldAbandon(String node) {
            if (localFallback.isEmpty()) {
                return suspicion.pollUnresponsive(node);
            }
            LocalFallback here = localFallback.get();
            return suspicion.pollUnresponsive(node, here.graceNanos().getAsLong())
                    || here.isTooSick().test(node);
        }

        private void succeeded(WriteAnswer written) {
            if (retryState != null) {
                retryState.succeeded(written.timestamp(), written.quorumResult());
            }
            outcome.complete(written);
        }

        private void failed(Throwable failure) {
            Next action = recordFailure(failure);
            // A refusal of this node's own id must not reach the client, because it would blame the client's clock.
            if (action != Next.RESEND) {
                lastFailure = failure;
            }
            switch (action) {
                case RESEND -> tryNext();
                case RETRY -> {
                    if (nodes.poll() == null || (needsPaxos && isLateRefusal(failure))) {
                        nodes.clear();
                        localFallback = Optional.empty();
                    }
                    tryNext();
                }
                case FAIL -> outcome.fail(failure);
                case UNKNOWN -> giveUp(failure);
            }
        }

        /**
         * Whether a refusal came too late for a round elsewhere. A late OVERLOADED means that the key's queue is too
         * long, and another round would slow it further. A round at the last moment would make the outcome unknown.
         */
        private boolean isLateRefusal(Throwable failure) {
            long leftMillis = ports.millisUntil(request.deadlineNanos());
            return leftMillis < timeoutMillis / 2
                    && !ReplicaFailures.is(failure, FailureCode.OUTCOME_UNKNOWN)
                    && (leftMillis < Coordinator.MIN_FAIR_TIMEOUT_MILLIS
                            || ReplicaFailures.is(failure, FailureCode.OVERLOADED));
        }

        /** Records a failed attempt in the retry state, and returns what to do next. */
        private Next recordFailure(Throwable failure) {
            if (!(failure instanceof KvorumException known)) {
                return Next.FAIL;
            }
            boolean isRetryable = Attempt.isRetryable(known);
            if (retryState != null) {
                return retryState.failed(known.code(), isRetryable);
            }
            // A plain write must not be retried within its window, which only its client can renew.
            boolean hasReceipt = request.options().contains(RequestFields.ID) && request.needsPaxos();
            if (known.code() == FailureCode.OUTCOME_UNKNOWN && localFallback.isPresent() && hasReceipt && isRetryable) {
                retriesClientsAttempt = true;
                return Next.RETRY;
            }
            if (ReplicaFailures.allowsFailover(known)) {
                return Next.RETRY;
            }
            return RetryableWrite.isVerdict(known.code()) ? Next.FAIL : Next.UNKNOWN;
        }

        /** Fails the write. The failure becomes an unknown outcome if an earlier attempt may have been applied. */
        private void giveUp(Throwable cause) {
            boolean isInDoubt = retryState == null ? retriesClientsAttempt : retryState.isInDoubt();
            outcome.tryFail(
                    isInDoubt && !ReplicaFailures.is(cause, FailureCode.OUTCOME_UNKNOWN)
                            ? new KvorumException(
                                    FailureCode.OUTCOME_UNKNOWN,
                                    "The write may or may not have been applied, because an earlier attempt was not"
                                            + " confirmed. The retry failed: " + cause.getMessage())
                            : cause);
        }

        private void guarded(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException e) {
                giveUp(e);
            }
        }
    }
}
