package io.kvorum.sim.clients;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.Attempt;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.request.retry.WriteKind;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.testing.Requests;
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Drives the production retry logic, {@link RetryableWrite}, for a {@link SimClient}. It injects the faults that make retries dangerous:
 * attempts that arrive long after the write has completed, dropped responses, and concurrent attempts. It checks that a Paxos write applies
 * at most once, and that no retry undoes a later write.
 */
final class SimRetries {
    private static final long MILLI = 1_000_000;
    private static final int MAX_ATTEMPTS = 5;
    /** How long a healthy node may take to start on a write. After three times this, the client hedges with another attempt. */
    private static final long MAX_QUEUE_MILLIS = 100;
    /** Attempts are delayed by up to 2^14 ms, about 16 seconds, which outlasts a move and the purge of a reserved key. */
    private static final int DELAY_BITS = 15;

    private final SimCluster cluster;
    private final SimClient client;
    private final Random random;
    private final WriteIds ids;
    private final RetryOrderChecker orderChecker;
    private int calls;

    SimRetries(SimCluster cluster, SimClient client, Random random) {
        this.cluster = cluster;
        this.client = client;
        this.random = random;
        this.ids = new WriteIds(cluster.time()::nowNanos, random::nextLong);
        this.orderChecker = new RetryOrderChecker(cluster);
    }

    void write(SimNode node, WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> onResponse) {
        syncTime(node);
        new Call(request, onResponse).sendWhenDue(node);
    }

    /** Learns the cluster's time from a node, as a real client does from a response header. */
    private void syncTime(SimNode node) {
        SimProcess process = node.process();
        if (process != null && process.level() > 0 && !process.clock().state().isTimeUnknown()) {
            ids.hear(process.clock().fastestMillis(), cluster.time().nowNanos());
        }
    }

    /** One write, across all its attempts. */
    private final class Call {
        private final WriteRequest request;
        private final BiConsumer<SimNode, Future<WriteAnswer>> onResponse;
        private final RetryableWrite write;
        /** The position of this write among the client's writes. */
        private final int call = ++calls;

        private int attempts;
        /** The number of the attempt that the client is waiting for, or 0 for none. */
        private int awaitedAttempt;

        /** Whether the caller has its result. Attempts may still be in flight. */
        private boolean completed;
        /** The timestamp at which Paxos applied the write, or null until an attempt succeeds. */
        private HybridTimestamp appliedAt;

        Call(WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> onResponse) {
            this.request = request;
            this.onResponse = onResponse;
            this.write = ids.begin(request.key(), WriteKind.of(request, request.needsPaxos()));
        }

        void sendWhenDue(SimNode node) {
            awaitedAttempt = 0;
            switch (write.takeTurn()) {
                case GO -> sendAfterWindow(node);
                case WAIT ->
                    cluster.time().schedule(Turn.POLL_MILLIS * MILLI, () -> {
                        if (!completed) {
                            sendWhenDue(node);
                        }
                    });
                case REPLACED -> {
                    cluster.coverage().count("write replaced by a later one of its client");
                    complete(node, Future.succeededFuture(write.succeedAsReplaced(request.value(), Attributes.NONE)));
                }
                case OVERTAKEN -> {
                    cluster.coverage().count("write overtaken by a later one of its client");
                    complete(node, unknown());
                }
            }
        }

        private void sendAfterWindow(SimNode node) {
            cluster.time().schedule(Math.min(write.delayMillis(), SimSettings.TIMEOUT_MILLIS) * MILLI, () -> {
                if (!completed) {
                    send(node);
                }
            });
        }

        private void send(SimNode node) {
            boolean isRetry = write.isInDoubt();
            RequestOptions fields = write.nextAttempt(MAX_QUEUE_MILLIS);
            int number = ++attempts;
            awaitedAttempt = number;
            cluster.log(() -> "attempt " + number + " for " + request.key() + " at " + node.id() + ": " + fields);
            if (isRetry) {
                cluster.coverage().count(request.needsPaxos() ? "conditional write repeated" : "plain write repeated");
            }
            boolean mayHedge = write.canRepeat() && number < MAX_ATTEMPTS;
            // 0 delays the attempt and drops its response, 1 only drops the response, and 2 races it with the next.
            int faultDraw = mayHedge ? random.nextInt(12) : -1;
            if (faultDraw == 0) {
                cluster.time()
                        .schedule(
                                random.nextLong(MILLI << (1 + random.nextInt(DELAY_BITS - 1))),
                                () -> sendAndDropResponse(node, fields));
            } else if (faultDraw == 1) {
                sendAndDropResponse(node, fields);
            } else if (isProxied() && fields.contains(RequestFields.ID)) {
                cluster.proxy()
                        .send(
                                node,
                                target -> Future.future(passed -> client.call(target, attempt(fields), response -> {
                                    Future<WriteAnswer> heard = response != null ? response : unknown();
                                    requireAppliedOnce(heard);
                                    passed.handle(heard);
                                })))
                        .onComplete(
                                response -> onAttemptResponse(node, number, fields, (Future<WriteAnswer>) response));
            } else {
                client.call(node, attempt(fields), response -> onAttemptResponse(node, number, fields, response));
            }
            if (mayHedge) {
                long waitNanos = faultDraw <= 2 ? random.nextLong(2 * MILLI) : 3 * MAX_QUEUE_MILLIS * MILLI;
                cluster.time().schedule(waitNanos, () -> {
                    if (awaitedAttempt == number) {
                        sendWhenDue(cluster.randomTarget(random));
                    }
                });
            }
        }

        private boolean isProxied() {
            return cluster.proxy() != null && request.needsPaxos();
        }

        /** Builds an attempt with a fresh deadline, because a node starts the timeout when it reads the request. */
        private CoordinatorMessages.Write attempt(RequestOptions fields) {
            return new CoordinatorMessages.Write(Requests.write(
                    request.key(),
                    request.value(),
                    request.options().and(fields),
                    client.deadline(),
                    request.forwarded()));
        }

        private void sendAndDropResponse(SimNode node, RequestOptions fields) {
            if (completed) {
                cluster.coverage().count("attempt arrived after its call");
            }
            if (node.process() != null) {
                node.receive(
                        attempt(fields),
                        SimSettings.TIMEOUT_MILLIS,
                        response -> checkAttempt(fields, response),
                        () -> {});
            }
        }

        private void checkAttempt(RequestOptions fields, Future<WriteAnswer> response) {
            requireAppliedOnce(response);
            if (response.succeeded()) {
                orderChecker.recordApplied(applied(fields, response));
            }
        }

        private RetryOrderChecker.Applied applied(RequestOptions fields, Future<WriteAnswer> response) {
            return new RetryOrderChecker.Applied(call, attempt(fields).request(), response.result());
        }

        private void requireAppliedOnce(Future<WriteAnswer> response) {
            if (response.failed()
                    || !request.needsPaxos()
                    || cluster.lostVotes().mayHaveLostWrites()) {
                return;
            }
            HybridTimestamp timestamp = response.result().timestamp();
            if (timestamp.equals(appliedAt)) {
                cluster.coverage().count("attempt answered from a receipt");
            } else if (appliedAt != null) {
                cluster.reportViolation(new Violation(
                        Promise.NO_WRITE_DONE_TWICE,
                        request + " was applied at " + appliedAt + " and at " + timestamp));
            }
            appliedAt = timestamp;
        }

        private void onAttemptResponse(
                SimNode node, int number, RequestOptions fields, Future<WriteAnswer> responseOrNull) {
            Future<WriteAnswer> response = responseOrNull != null ? responseOrNull : unknown();
            checkAttempt(fields, response);
            syncTime(node);
            if (response.succeeded() && !completed && (number == attempts || write.acceptsEarlierSuccess())) {
                write.succeeded(response.result().timestamp(), response.result().quorumResult());
                orderChecker.recordAcknowledged(applied(fields, response));
                complete(node, response);
            } else if (number == awaitedAttempt) {
                onAttemptFailed(node, response);
            } else if (!completed && number < attempts && ReplicaFailures.allowsFailover(response.cause())) {
                write.earlierAttemptRefused();
            }
        }

        private void onAttemptFailed(SimNode node, Future<WriteAnswer> response) {
            if (!(response.cause() instanceof KvorumException known) || known.code() == FailureCode.INTERNAL) {
                complete(node, response);
                return;
            }
            cluster.log(() -> "the attempt for " + request.key() + " failed: " + known.getMessage());
            RetryableWrite.Next next = write.failed(known.code(), Attempt.isRetryable(known));
            if (next == RetryableWrite.Next.RESEND) {
                sendWhenDue(node);
            } else if (next == RetryableWrite.Next.RETRY && attempts < MAX_ATTEMPTS) {
                sendWhenDue(cluster.randomTarget(random));
            } else {
                complete(node, next == RetryableWrite.Next.FAIL || !write.isInDoubt() ? response : unknown());
            }
        }

        private Future<WriteAnswer> unknown() {
            return Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "No attempt told the outcome"));
        }

        private void complete(SimNode node, Future<WriteAnswer> response) {
            completed = true;
            awaitedAttempt = 0;
            write.end();
            onResponse.accept(node, isProxied() ? SimProxy.afterLastAttempt(response) : response);
        }
    }
}
