package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.Attempt;
import io.kvorum.request.RequestFields;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.request.retry.WriteKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets other nodes coordinate a write, one after the other until one takes it. What happens when that node falls silent depends on the id:
 *
 * <ul>
 *   <li>If the write came with one, its client is told at once that the outcome is unknown, and repeats it.
 *   <li>Otherwise this node gives it one and acts as its client. It repeats at most once at each replica, and only while another replica
 *       responds, so repeats add nothing to an overload of all nodes.
 *   <li>Where there are no ids, the write waits for its deadline.
 * </ul>
 *
 * <p>Used on one loop.
 */
public final class Forwarder {
    private static final int ROUND_TRIPS_IN_WINDOW = 4;
    private static final int SMOOTHING = 8;
    /** 8 Mbit/s. The window has to stay open while a large value crosses a slow line between nodes. */
    private static final int MIN_BYTES_PER_MILLI = 1_000;

    private final ReplicationPorts ports;
    private final BooleanSupplier givesIds;
    private final WriteIds ids;
    private final PeerSuspicion suspicion;
    private long typicalNanos;

    /** @param givesIds whether writes without an id get one at present */
    public Forwarder(ReplicationPorts ports, BooleanSupplier givesIds, LongSupplier random) {
        this.ports = ports;
        this.givesIds = givesIds;
        this.ids = new WriteIds(ports.clock()::nanoTime, random);
        this.suspicion = new PeerSuspicion(ports);
    }

    /** Whether the write has or gets an id, so that it is never stuck at a silent node. */
    boolean canLeaveSilentNode(WriteRequest request) {
        return request.options().says(RequestFields.ID) || givesIds.getAsBoolean();
    }

    /**
     * @param nodes in the order in which they are tried
     * @param refusal why this node could not take the write itself; null if it is not a replica
     */
    Future<WriteAnswer> forward(WriteRequest request, List<String> nodes, Throwable refusal) {
        request.waits().waitFor(Waits.Cause.PEER);
        Call call = new Call(request, nodes, refusal);
        call.guarded(call::next);
        return call.answer.future();
    }

    private final class Call {
        private final WriteRequest request;
        /** The first is the one that has the latest attempt. */
        private final Deque<String> nodes;
        /** Null unless this node acts as the write's client. */
        private final RetryableWrite own;

        private final Promise<WriteAnswer> answer = Promise.promise();
        private Throwable last;

        Call(WriteRequest request, List<String> nodes, Throwable refusal) {
            this.request = request;
            this.nodes = new ArrayDeque<>(nodes);
            this.last = refusal;
            if (!request.options().says(RequestFields.ID) && givesIds.getAsBoolean()) {
                ids.hear(ports.clock().fastestMillis(), ports.clock().nanoTime());
                own = ids.begin(request.key(), WriteKind.of(request));
                answer.future().onComplete(ended -> own.end());
            } else {
                own = null;
            }
        }

        private void next() {
            switch (own == null || nodes.isEmpty() ? Turn.GO : own.takeTurn()) {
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
            if (nodes.isEmpty() || late) {
                giveUp(request.needsPaxos() && last != null ? last : nobodyTookIt(late));
            } else if (delayMillis > 0) {
                ports.scheduler().after(delayMillis, () -> guarded(this::next));
            } else {
                request.abandonment().check();
                send(nodes.getFirst());
            }
        }

        private KvorumException nobodyTookIt(boolean late) {
            return new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "None of the key's replicas could accept the write"
                            + (late ? " in time" : "")
                            + (last == null ? ": all of them are down" : ". Last error: " + last.getMessage()));
        }

        private void send(String node) {
            long patienceMillis = ROUND_TRIPS_IN_WINDOW * TimeUnit.NANOSECONDS.toMillis(typicalNanos)
                    + (request.value() == null ? 0 : request.value().bytes().length / MIN_BYTES_PER_MILLI);
            WriteRequest attempt = own == null
                    ? request
                    : request.withOptions(request.options().and(own.nextAttempt(patienceMillis)));
            long sentNanos = ports.clock().nanoTime();
            ports.listener().forwarded(node);
            Future<WriteAnswer> call = ports.replicas().forward(node, attempt);
            (attempt.options().says(RequestFields.ID) ? unlessSilent(node, call) : call)
                    .onComplete(
                            written -> guarded(() -> succeeded(written, sentNanos)),
                            failure -> guarded(() -> failed(failure)));
        }

        private Future<WriteAnswer> unlessSilent(String node, Future<WriteAnswer> call) {
            return suspicion.unlessSilent(node, call).compose(told -> {
                if (told.isPresent() || ports.replicas().hasLeft(node)) {
                    return call;
                }
                return nodes.stream().skip(1).allMatch(suspicion::isSilent)
                        ? unlessSilent(node, call)
                        : Future.failedFuture(new KvorumException(
                                FailureCode.OUTCOME_UNKNOWN,
                                "Node " + node + " stopped responding, and may or may not have applied the write"));
            });
        }

        private void succeeded(WriteAnswer written, long sentNanos) {
            typicalNanos += (ports.clock().nanoTime() - sentNanos - typicalNanos) / SMOOTHING;
            if (own != null) {
                own.succeeded(written.timestamp(), written.quorumResult());
            }
            answer.complete(written);
        }

        private void failed(Throwable failure) {
            last = failure;
            switch (judge(failure)) {
                case RESEND -> next();
                case RETRY -> {
                    nodes.removeFirst();
                    if (request.needsPaxos() && ReplicaFailures.is(failure, FailureCode.OVERLOADED)) {
                        // The key's queue is too long, and rounds at another node would slow it further.
                        nodes.clear();
                    }
                    next();
                }
                case FAIL -> answer.fail(failure);
                case UNKNOWN -> giveUp(failure);
            }
        }

        private RetryableWrite.Next judge(Throwable failure) {
            if (own != null && failure instanceof KvorumException known) {
                return own.failed(known.code(), Attempt.isRepeatable(known));
            }
            return ReplicaFailures.isForAnother(failure) ? RetryableWrite.Next.RETRY : RetryableWrite.Next.FAIL;
        }

        private void giveUp(Throwable why) {
            boolean inDoubt = own != null && own.isInDoubt() && !ReplicaFailures.is(why, FailureCode.OUTCOME_UNKNOWN);
            answer.tryFail(
                    inDoubt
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
