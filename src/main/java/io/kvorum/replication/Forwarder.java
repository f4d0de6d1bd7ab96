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
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Forwards a write to other nodes, one after the other until one coordinates it. If a node stops responding, the write
 * may or may not have been applied, and only an id makes a retry safe:
 *
 * <ul>
 *   <li>This node gives an id to a write that has none, and acts as its client. It retries at most once at each replica,
 *       and only while another replica responds, so retries add nothing to an overload of all nodes.
 *   <li>If the write came with an id, its client is told at once that the outcome is unknown, and retries it. Only a
 *       replica, which forwards a write merely to avoid contention, retries such a write itself.
 *   <li>While some member is too old for ids, the write waits for its deadline.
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
    private final BooleanSupplier canGiveIds;
    private final boolean retryWrites;
    private final WriteIds ids;
    private final PeerSuspicion suspicion;

    /** The moving average of the round-trip times of successful forwards. */
    private long typicalNanos;

    /**
     * Creates the forwarder of one loop.
     *
     * @param canGiveIds whether all members currently support write ids
     * @param retryWrites whether plain writes are retried too. Unlike those that need Paxos, they can then apply twice
     */
    public Forwarder(ReplicationPorts ports, BooleanSupplier canGiveIds, boolean retryWrites, LongSupplier random) {
        this.ports = ports;
        this.canGiveIds = canGiveIds;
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
    public Future<WriteAnswer> forwardOrRun(
            WriteRequest request, List<String> nodes, Function<WriteRequest, Future<WriteAnswer>> here) {
        return new Call(request, nodes, Optional.of(here), null).start();
    }

    /** The attempts of one write. */
    private final class Call {
        private final WriteRequest request;

        /** The remaining candidates. The current attempt goes to the first one. */
        private final Deque<String> nodes;

        /** The write's id and retry state if this node acts as its client; otherwise null. */
        private final RetryableWrite own;

        private final boolean needsPaxos;

        /** The time that the request had left when forwarding began. */
        private final long timeoutMillis;
        private final Promise<WriteAnswer> answer = Promise.promise();
        /** Runs the write on this node once no other is left. */
        private Optional<Function<WriteRequest, Future<WriteAnswer>>> here;
        /** Whether the client's attempt may have been applied, so that what this node sends now is a retry of it. */
        private boolean repeatsClientsAttempt;

        /** Why the previous candidate, or this node, did not complete the write; null before the first failure. */
        private Throwable last;

        Call(
                WriteRequest request,
                List<String> nodes,
                Optional<Function<WriteRequest, Future<WriteAnswer>>> here,
                Throwable refusal) {
            this.request = request;
            this.nodes = new ArrayDeque<>(nodes);
            this.here = here;
            this.last = refusal;
            this.timeoutMillis = ports.millisUntil(request.deadlineNanos());
            this.needsPaxos = here.isPresent() || request.needsPaxos();
            if (!request.options().says(RequestFields.ID) && (needsPaxos || retryWrites) && canGiveIds.getAsBoolean()) {
                ids.hear(ports.clock().fastestMillis(), ports.clock().nanoTime());
                own = ids.begin(request.key(), WriteKind.of(request, needsPaxos));
                answer.future().onComplete(ended -> own.end());
            } else {
                own = null;
            }
        }

        Future<WriteAnswer> start() {
            guarded(this::next);
            return answer.future();
        }

        private boolean hasNoNodeLeft() {
            return nodes.isEmpty() && here.isEmpty();
        }

        private void next() {
            switch (own == null || hasNoNodeLeft() ? Turn.GO : own.takeTurn()) {
                case GO -> sendWhenDue();
                case WAIT -> awaitTurn();
                case REPLACED -> answer.complete(own.succeedAsReplaced(request.value(), request.attributes()));
                case OVERTAKEN ->
                    giveUp(new KvorumException(
                            FailureCode.OUTCOME_UNKNOWN, last.getMessage() + ". " + Turn.NOT_REPEATED));
            }
        }

        private void awaitTurn() {
            if (ports.isOver(request.deadlineNanos() - TimeUnit.MILLISECONDS.toNanos(Turn.POLL_MILLIS))) {
                giveUp(new KvorumException(
                        FailureCode.WRITE_QUORUM_UNAVAILABLE,
                        "The request timed out waiting for another write to the same key"));
            } else {
                ports.scheduler().after(Turn.POLL_MILLIS, () -> guarded(this::next));
            }
        }

        private void sendWhenDue() {
            long delayMillis = own == null ? 0 : own.delayMillis();
            boolean late = ports.isOver(request.deadlineNanos() - TimeUnit.MILLISECONDS.toNanos(delayMillis));
            if (hasNoNodeLeft() || late) {
                giveUp(needsPaxos && last != null ? last : nobodyTookIt(late));
            } else if (delayMillis > 0) {
                ports.scheduler().after(delayMillis, () -> guarded(this::next));
            } else {
                request.abandonment().check();
                send(nextAttempt());
            }
        }

        private KvorumException nobodyTookIt(boolean late) {
            String unsent = hasNoNodeLeft() ? ": all of them are down" : ": the request timed out before it was sent";
            return new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "None of the key's replicas could accept the write"
                            + (last == null
                                    ? unsent
                                    : (late ? " in time" : "") + ". Last error: " + last.getMessage()));
        }

        private WriteRequest nextAttempt() {
            if (own == null) {
                return repeatsClientsAttempt
                        ? request.withOptions(request.options().without(RequestFields.FIRST))
                        : request;
            }
            long patienceMillis = ROUND_TRIPS_IN_WINDOW * TimeUnit.NANOSECONDS.toMillis(typicalNanos)
                    + (request.value() == null ? 0 : request.value().bytes().length / MIN_BYTES_PER_MILLI);
            return request.withOptions(request.options().and(own.nextAttempt(patienceMillis)));
        }

        private void send(WriteRequest attempt) {
            Future<WriteAnswer> call = nodes.isEmpty()
                    ? Coordinator.guarded(() -> here.orElseThrow().apply(attempt))
                    : forward(nodes.getFirst(), attempt);
            call.onComplete(written -> guarded(() -> succeeded(written)), failure -> guarded(() -> failed(failure)));
        }

        private Future<WriteAnswer> forward(String node, WriteRequest attempt) {
            request.waits().waitFor(Waits.Cause.PEER);
            long sentNanos = ports.clock().nanoTime();
            ports.listener().forwarded(node);
            Future<WriteAnswer> call = ports.replicas().forward(node, attempt);
            boolean mayLeave = attempt.options().says(RequestFields.ID);
            return (mayLeave ? unlessSilent(node, call) : call).andThen(result -> {
                if (result.succeeded()) {
                    typicalNanos += (ports.clock().nanoTime() - sentNanos - typicalNanos) / SMOOTHING;
                }
            });
        }

        /**
         * Waits for a forwarded write, but abandons an unresponsive node if there is another candidate. A replica also
         * abandons a node that reports itself sick, because it can run the write locally.
         */
        private Future<WriteAnswer> unlessSilent(String node, Future<WriteAnswer> call) {
            BooleanSupplier isLost = () -> suspicion.isSilent(node)
                    || (here.isPresent() && ports.replicas().isSick(node));
            return suspicion.unless(isLost, node, call).compose(response -> {
                if (response.isPresent() || ports.replicas().hasLeft(node)) {
                    return call;
                }
                return here.isEmpty() && nodes.stream().skip(1).allMatch(suspicion::isSilent)
                        ? unlessSilent(node, call)
                        : Future.failedFuture(new KvorumException(
                                FailureCode.OUTCOME_UNKNOWN,
                                "Node " + node + " stopped responding, and may or may not have applied the write"));
            });
        }

        private void succeeded(WriteAnswer written) {
            if (own != null) {
                own.succeeded(written.timestamp(), written.quorumResult());
            }
            answer.complete(written);
        }

        private void failed(Throwable failure) {
            Next verdict = judge(failure);
            // A refusal of this node's own id must not reach the client, because it would blame the client's clock.
            if (verdict != Next.RESEND) {
                last = failure;
            }
            switch (verdict) {
                case RESEND -> next();
                case RETRY -> {
                    if (nodes.poll() == null || (needsPaxos && isLateRefusal(failure))) {
                        nodes.clear();
                        here = Optional.empty();
                    }
                    next();
                }
                case FAIL -> answer.fail(failure);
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
                    && (leftMillis < Coordinator.MIN_MILLIS || ReplicaFailures.is(failure, FailureCode.OVERLOADED));
        }

        /** Records a failed attempt in the retry state, and returns what to do next. */
        private Next judge(Throwable failure) {
            if (!(failure instanceof KvorumException known)) {
                return Next.FAIL;
            }
            boolean isRepeatable = Attempt.isRepeatable(known);
            if (own != null) {
                return own.failed(known.code(), isRepeatable);
            }
            // A plain write must not be retried within its window, which only its client can renew.
            boolean hasReceipt = request.options().says(RequestFields.ID) && request.needsPaxos();
            if (known.code() == FailureCode.OUTCOME_UNKNOWN && here.isPresent() && hasReceipt && isRepeatable) {
                repeatsClientsAttempt = true;
                return Next.RETRY;
            }
            if (ReplicaFailures.isForAnother(known)) {
                return Next.RETRY;
            }
            return RetryableWrite.isVerdict(known.code()) ? Next.FAIL : Next.UNKNOWN;
        }

        /** Fails the write. The failure becomes an unknown outcome if an earlier attempt may have been applied. */
        private void giveUp(Throwable why) {
            boolean isInDoubt = own == null ? repeatsClientsAttempt : own.isInDoubt();
            answer.tryFail(
                    isInDoubt && !ReplicaFailures.is(why, FailureCode.OUTCOME_UNKNOWN)
                            ? new KvorumException(
                                    FailureCode.OUTCOME_UNKNOWN,
                                    "The write may or may not have been applied, because an earlier attempt was not"
                                            + " confirmed. The retry failed: " + why.getMessage())
                            : why);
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
