package io.kvorum.sim.clients;

import io.kvorum.testing.Requests;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.Attempt;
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
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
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
    private static final long PATIENCE_MILLIS = 100;
    /** Attempts are delayed by up to 2^14 ms, about 16 seconds, which outlasts a move and the purge of a reserved key. */
    private static final int DELAY_BITS = 15;

    private final SimCluster cluster;
    private final SimClient client;
    private final Random random;
    private final WriteIds ids;
    private final RepeatCheck check;
    private int calls;

    SimRetries(SimCluster cluster, SimClient client, Random random) {
        this.cluster = cluster;
        this.client = client;
        this.random = random;
        this.ids = new WriteIds(cluster.time()::nowNanos, random::nextLong);
        this.check = new RepeatCheck(cluster);
    }

    void write(SimNode node, WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> answered) {
        hearTime(node);
        new Call(request, answered).sendWhenDue(node);
    }

    /** Learns the cluster's time from a node, as a real client does from a response header. */
    private void hearTime(SimNode node) {
        SimProcess process = node.process();
        if (process != null
                && process.level() >= Level.RETRYABLE_WRITES.number()
                && !process.clock().state().isTimeUnknown()) {
            ids.hear(process.clock().fastestMillis(), cluster.time().nowNanos());
        }
    }

    /** One write, across all its attempts. */
    private final class Call {
        private final WriteRequest request;
        private final BiConsumer<SimNode, Future<WriteAnswer>> answered;
        private final RetryableWrite write;
        /** The position of this write among the client's writes. */
        private final int call = ++calls;
        private int attempts;
        /** The number of the attempt that the client is waiting for, or 0 for none. */
        private int awaited;

        /** Whether the caller has its result. Attempts may still be in flight. */
        private boolean ended;
        /** The timestamp at which Paxos applied the write, or null until an attempt succeeds. */
        private HybridTimestamp applied;

        Call(WriteRequest request, BiConsumer<SimNode, Future<WriteAnswer>> answered) {
            this.request = request;
            this.answered = answered;
            this.write = ids.begin(request.key(), WriteKind.of(request, request.needsPaxos()));
        }

        void sendWhenDue(SimNode node) {
            awaited = 0;
            switch (write.takeTurn()) {
                case GO -> sendAfterWindow(node);
                case WAIT ->
                    cluster.time().after(Turn.POLL_MILLIS * MILLI, () -> {
                        if (!ended) {
                            sendWhenDue(node);
                        }
                    });
                case REPLACED -> {
                    cluster.coverage().count("write replaced by a later one of its client");
                    end(node, Future.succeededFuture(write.succeedAsReplaced(request.value(), Attributes.NONE)));
                }
                case OVERTAKEN -> {
                    cluster.coverage().count("write overtaken by a later one of its client");
                    end(node, unknown());
                }
            }
        }

        private void sendAfterWindow(SimNode node) {
            cluster.time().after(Math.min(write.delayMillis(), SimSettings.TIMEOUT_MILLIS) * MILLI, () -> {
                if (!ended) {
                    send(node);
                }
            });
        }

        private void send(SimNode node) {
            boolean repeats = write.isInDoubt();
            RequestOptions fields = write.nextAttempt(PATIENCE_MILLIS);
            int number = ++attempts;
            awaited = number;
            cluster.log(() -> "attempt " + number + " for " + request.key() + " at " + node.id() + ": " + fields);
            if (repeats) {
                cluster.coverage().count(request.needsPaxos() ? "conditional write repeated" : "plain write repeated");
            }
            boolean mayHedge = write.canRepeat() && number < MAX_ATTEMPTS;
            // 0 delays the attempt and drops its response, 1 only drops the response, and 2 races it with the next.
            int mishap = mayHedge ? random.nextInt(12) : -1;
            if (mishap == 0) {
                cluster.time()
                        .after(
                                random.nextLong(MILLI << (1 + random.nextInt(DELAY_BITS - 1))),
                                () -> sendUnheard(node, fields));
            } else if (mishap == 1) {
                sendUnheard(node, fields);
            } else {
                client.call(node, attempt(fields), answer -> heard(node, number, fields, answer));
            }
            if (mayHedge) {
                long waitNanos = mishap <= 2 ? random.nextLong(2 * MILLI) : 3 * PATIENCE_MILLIS * MILLI;
                cluster.time().after(waitNanos, () -> {
                    if (awaited == number) {
                        sendWhenDue(cluster.anyCalled(random));
                    }
                });
            }
        }

        /** Builds an attempt with a fresh deadline, because a node starts the timeout when it reads the request. */
        private CoordinatorMessages.Write attempt(RequestOptions fields) {
            return new CoordinatorMessages.Write(Requests.write(request.key(), request.value(), request.options().and(fields), client.deadline(), request.forwarded()));
        }

        private void sendUnheard(SimNode node, RequestOptions fields) {
            if (ended) {
                cluster.coverage().count("attempt arrived after its call");
            }
            if (node.process() != null) {
                node.receive(attempt(fields), SimSettings.TIMEOUT_MILLIS, answer -> judge(fields, answer), () -> {});
            }
        }

        private void judge(RequestOptions fields, Future<WriteAnswer> answer) {
            requireAppliedOnce(answer);
            if (answer.succeeded()) {
                check.applied(applied(fields, answer));
            }
        }

        private RepeatCheck.Applied applied(RequestOptions fields, Future<WriteAnswer> answer) {
            return new RepeatCheck.Applied(call, attempt(fields).request(), answer.result());
        }

        private void requireAppliedOnce(Future<WriteAnswer> answer) {
            if (answer.failed() || !request.needsPaxos() || cluster.lostVotes().mayHaveLostWrites()) {
                return;
            }
            HybridTimestamp timestamp = answer.result().timestamp();
            if (timestamp.equals(applied)) {
                cluster.coverage().count("attempt answered from a receipt");
            } else if (applied != null) {
                cluster.broken(new Violation(
                        Promise.NO_WRITE_DONE_TWICE, request + " was applied at " + applied + " and at " + timestamp));
            }
            applied = timestamp;
        }

        private void heard(SimNode node, int number, RequestOptions fields, Future<WriteAnswer> answerOrNull) {
            Future<WriteAnswer> answer = answerOrNull != null ? answerOrNull : unknown();
            judge(fields, answer);
            hearTime(node);
            if (answer.succeeded() && !ended && (number == attempts || write.acceptsEarlierSuccess())) {
                write.succeeded(answer.result().timestamp(), answer.result().quorumResult());
                check.acknowledged(applied(fields, answer));
                end(node, answer);
            } else if (number == awaited) {
                failed(node, answer);
            } else if (!ended && number < attempts && ReplicaFailures.isForAnother(answer.cause())) {
                write.earlierAttemptRefused();
            }
        }

        private void failed(SimNode node, Future<WriteAnswer> answer) {
            if (!(answer.cause() instanceof KvorumException known) || known.code() == FailureCode.INTERNAL) {
                end(node, answer);
                return;
            }
            cluster.log(() -> "the attempt for " + request.key() + " failed: " + known.getMessage());
            RetryableWrite.Next next = write.failed(known.code(), Attempt.isRepeatable(known));
            if (next == RetryableWrite.Next.RESEND) {
                sendWhenDue(node);
            } else if (next == RetryableWrite.Next.RETRY && attempts < MAX_ATTEMPTS) {
                sendWhenDue(cluster.anyCalled(random));
            } else {
                end(node, next == RetryableWrite.Next.FAIL || !write.isInDoubt() ? answer : unknown());
            }
        }

        private Future<WriteAnswer> unknown() {
            return Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "No attempt told the outcome"));
        }

        private void end(SimNode node, Future<WriteAnswer> answer) {
            ended = true;
            awaited = 0;
            write.end();
            answered.accept(node, answer);
        }
    }
}
