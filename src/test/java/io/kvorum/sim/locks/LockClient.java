package io.kvorum.sim.locks;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.recipe.LockOptions;
import io.kvorum.recipe.NamedPlan;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Attempt;
import io.kvorum.request.ETags;
import io.kvorum.request.QueuePlace;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.request.retry.WriteKind;
import io.kvorum.sim.clients.SimProxy;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.locks.LockHistory.Grant;
import io.kvorum.sim.locks.LockHistory.Wait;
import io.kvorum.testing.Requests;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** One contender for a simulated lock. It makes one acquisition at a time. */
final class LockClient {
    static final String KEY = "lock:job";

    private static final long MILLI = 1_000_000;
    private static final long TRIP_NANOS = 100_000;
    private static final long RETRY_MILLIS = 40;
    private static final long POLL_MILLIS = 200;
    private static final int MAX_ATTEMPTS = 8;

    /** A request without a response is given up after this time. */
    private static final long PATIENCE_MILLIS = QueuePlace.LONGEST_WAIT_MILLIS + SimSettings.TIMEOUT_MILLIS + 500;

    /** How a client acquires the lock. */
    enum Style {
        /** Takes the steps that the Java client's plan chooses, so it reserves and confirms. */
        RESERVES,
        /** Waits with its whole lease, and never reserves. */
        QUEUES,
        /** Queues like curl, so that a node has to give its writes their ids. */
        QUEUES_WITHOUT_IDS,
        /** Reads first and polls, as a loop of {@code tryLock} does. */
        POLLS
    }

    /** @param marginMillis how much longer than the lease the key lives */
    record Terms(Style style, long leaseMillis, long marginMillis) {}

    private final SimCluster cluster;
    private final LockHistory history;
    private final String name;
    private final Terms terms;
    private final Supplier<SimNode> nodes;
    private final WriteIds ids;

    /** The latest acquisition. */
    private Acquisition current;

    private int acquisitions;

    /** How long the client stalls before its next confirmation. */
    private long stallMillis;

    /** @param nodes yields the node for each attempt */
    LockClient(
            SimCluster cluster, LockHistory history, String name, Terms terms, Supplier<SimNode> nodes, Random random) {
        this.cluster = cluster;
        this.history = history;
        this.name = name;
        this.terms = terms;
        this.nodes = nodes;
        this.ids = new WriteIds(cluster.time()::nowNanos, random::nextLong);
    }

    private long now() {
        return cluster.time().nowNanos();
    }

    private void after(long millis, Runnable task) {
        cluster.time().schedule(millis * MILLI, task);
    }

    private Future<Void> sleep(long millis) {
        return Future.future(due -> after(millis, due::complete));
    }

    /** Yields the grant, or null if the wait has ended or the client has hung up. */
    Future<Grant> acquire(long maxWaitMillis) {
        current = reserves() ? new Planned(maxWaitMillis, null) : new Repeated(maxWaitMillis);
        current.ask();
        return current.result.future();
    }

    /** Like {@link #acquire}, but takes the place of a detached value, and of no other. */
    Future<Grant> attach(Value detached, long maxWaitMillis) {
        current = new Planned(maxWaitMillis, detached);
        current.ask();
        return current.result.future();
    }

    /** Yields the detached value, even if its write has failed, because it may still arrive. */
    Future<Value> detach(Grant grant, long ttlMillis) {
        history.released(grant);
        Value detached = Value.text("detached-" + grant.token());
        return replace(grant.etag(), detached, ttlMillis).transform(any -> Future.succeededFuture(detached));
    }

    private Future<WriteAnswer> replace(String etag, Value value, long ttlMillis) {
        RequestOptions options = ifMatch(etag).with(RequestFields.TTL, Expiry.after(ttlMillis));
        return write((node, attempt) -> deliver(node, WriteRequest.put(KEY, value, options.and(attempt), deadline())))
                .onSuccess(written -> history.taken(ttlMillis));
    }

    /** Ends the present acquisition as the death of the process would. */
    void hangUp() {
        if (current != null && current.result.tryComplete(null)) {
            cluster.coverage().count("waiter hung up");
            history.ended(current.wait);
            current.connection.tryComplete();
        }
    }

    /** Ends the present acquisition, but leaves its connection open, as a proxy may. */
    void vanish() {
        if (current != null && current.result.tryComplete(null)) {
            history.ended(current.wait);
        }
    }

    boolean reserves() {
        return terms.style() == Style.RESERVES;
    }

    void stallBeforeConfirming(long millis) {
        stallMillis = millis;
    }

    Future<WriteAnswer> release(Grant grant) {
        history.released(grant);
        return write((node, attempt) ->
                deliver(node, WriteRequest.delete(KEY, ifMatch(grant.etag()).and(attempt), deadline())));
    }

    private static RequestOptions ifMatch(String etag) {
        return RequestOptions.NONE.with(RequestFields.IF_MATCH, new ETags(List.of(etag)));
    }

    private Future<WriteAnswer> deliver(SimNode node, WriteRequest request) {
        return send(
                node,
                (response, reset) -> node.receive(
                        new CoordinatorMessages.Write(request), SimSettings.TIMEOUT_MILLIS, response::handle, reset));
    }

    /** Reads the key linearizably. */
    Future<ReadAnswer> read() {
        SimNode node = nodes.get();
        return send(
                node,
                (response, reset) -> node.receive(
                        new CoordinatorMessages.Read(Requests.read(KEY, QuorumLevel.LINEARIZABLE, deadline())),
                        SimSettings.TIMEOUT_MILLIS,
                        response::handle,
                        reset));
    }

    private long deadline() {
        return now() + SimSettings.TIMEOUT_MILLIS * MILLI;
    }

    /** Sends one request. The delivery gets the response to complete, and the task for a reset connection. */
    private <A> Future<A> send(SimNode node, BiConsumer<Promise<A>, Runnable> delivery) {
        Promise<A> atNode = Promise.promise();
        Promise<A> atClient = Promise.promise();
        Runnable lost =
                () -> atClient.tryFail(new KvorumException(FailureCode.OUTCOME_UNKNOWN, node.id() + " is silent"));
        atNode.future().onComplete(response -> cluster.time().schedule(TRIP_NANOS, () -> {
            if (!atClient.future().isComplete()) {
                atClient.handle(response);
            }
        }));
        after(PATIENCE_MILLIS, lost);
        if (node.process() == null) {
            atNode.fail(new KvorumException(FailureCode.UNAVAILABLE, node.id() + " is not there"));
        } else {
            delivery.accept(atNode, () -> cluster.time().schedule(TRIP_NANOS, lost));
        }
        return atClient.future();
    }

    /** One attempt of a write. */
    private interface Sender {
        Future<WriteAnswer> send(SimNode node, RequestOptions attempt);
    }

    private Future<WriteAnswer> write(Sender sender) {
        if (terms.style() == Style.QUEUES_WITHOUT_IDS
                || !cluster.tuning().busy().assignsIds()) {
            return sender.send(nodes.get(), RequestOptions.NONE).onFailure(this::heard);
        }
        RetryableWrite write = ids.begin(KEY, new WriteKind(false, false, null));
        return attempt(sender, write, 1).andThen(ended -> write.end());
    }

    private Future<WriteAnswer> attempt(Sender sender, RetryableWrite write, int number) {
        SimNode node = nodes.get();
        if (node.isUp()) {
            ids.hear(node.process().clock().fastestMillis(), now());
        }
        RequestOptions fields = write.nextAttempt(0);
        SimProxy proxy = cluster.proxy();
        Future<WriteAnswer> sent = proxy == null || !fields.contains(RequestFields.ID)
                ? sender.send(node, fields)
                : proxy.send(node, target -> sender.send(target, fields));
        return sent.transform(response -> {
            if (response.succeeded()) {
                write.succeeded(response.result().timestamp(), null);
                return Future.succeededFuture(response.result());
            }
            KvorumException failure = heard(response.cause());
            Next next = write.failed(failure.code(), Attempt.isRetryable(failure));
            if (next == Next.FAIL || next == Next.UNKNOWN || number == MAX_ATTEMPTS) {
                return Future.failedFuture(failure);
            }
            cluster.coverage().count(write.isInDoubt() ? "lock write repeated in doubt" : "lock write refused");
            return sleep(next == Next.RESEND ? 0 : RETRY_MILLIS).compose(due -> attempt(sender, write, number + 1));
        });
    }

    private KvorumException heard(Throwable failure) {
        if (!(failure instanceof KvorumException known) || known.code() == FailureCode.INTERNAL) {
            cluster.reportViolation(new Violation(Violation.Promise.NO_SURPRISE, name + " heard " + failure, failure));
            return new KvorumException(FailureCode.INTERNAL, failure.toString());
        }
        cluster.log(() -> name + " heard " + known.getMessage());
        if (known.code() != FailureCode.PRECONDITION_FAILED && known.code() != FailureCode.ID_TOO_OLD) {
            history.failed(name, known);
        }
        return known;
    }

    private static boolean wasQueued(Throwable failure) {
        return failure instanceof KvorumException refusal && refusal.facts().containsKey(QueuePlace.QUEUED);
    }

    private abstract class Acquisition {
        final Value value = Value.text(name + "-" + ++acquisitions);
        final Promise<Grant> result = Promise.promise();
        private final long sinceNanos = now();
        private final long endNanos;

        /** The latest request that asked to wait, and the promise that closes its connection. */
        private Wait wait;

        private Promise<Void> connection = Promise.promise();

        Acquisition(long maxWaitMillis) {
            endNanos = sinceNanos + maxWaitMillis * MILLI;
            wait = new Wait(name, sinceNanos, sinceNanos, 0);
        }

        /** Sends the next request, unless the acquisition has ended. */
        abstract void ask();

        long leftMillis() {
            return Math.max(0, (endNanos - now()) / MILLI);
        }

        Future<WriteAnswer> insert(long queueMillis, long ttlMillis) {
            return write((node, attempt) -> sendInsert(node, attempt, queueMillis, ttlMillis))
                    .onFailure(failure -> {
                        if (wasQueued(failure)) {
                            cluster.coverage().count("wait ended at a held lock");
                        }
                    });
        }

        private Future<WriteAnswer> sendInsert(SimNode node, RequestOptions attempt, long queueMillis, long ttlMillis) {
            Promise<WriteAnswer> heard = Promise.promise();
            if (result.future().isComplete()) {
                return heard.future();
            }
            RequestOptions options = attempt.with(RequestFields.IF_NONE_MATCH, ETags.ANY)
                    .with(RequestFields.TTL, Expiry.after(ttlMillis))
                    .with(RequestFields.QUEUE, queueMillis)
                    .with(RequestFields.WAITED, (now() - sinceNanos) / MILLI);
            Wait own = new Wait(name, sinceNanos, now(), queueMillis);
            Promise<Void> open = Promise.promise();
            wait = own;
            connection = open;
            history.began(own);
            cluster.log(() -> own + " goes to " + node.id());
            Future<WriteAnswer> call = send(
                    node,
                    (response, reset) ->
                            node.receiveInsert(KEY, value, options, open.future(), response::handle, reset));
            call.onComplete(response -> {
                history.ended(own);
                // A grant after a hang-up excuses no delay, because the node should have dropped that waiter.
                if (response.succeeded() && !open.future().isComplete()) {
                    history.served(own);
                    history.taken(ttlMillis);
                }
                // A client that has hung up or vanished hears nothing.
                if (!result.future().isComplete()) {
                    heard.handle(response);
                } else if (response.succeeded()) {
                    cluster.coverage().count("key granted to a vanished waiter");
                }
            });
            return heard.future();
        }

        /** Returns null if the lease was over when its write was acknowledged. */
        Grant grantOrNull(WriteAnswer written, long sentNanos) {
            long leaseEndNanos = sentNanos + terms.leaseMillis() * MILLI;
            String etag = AnswerJson.etagOrNull(written.versioned());
            return now() >= leaseEndNanos || etag == null
                    ? null
                    : new Grant(name, written.timestamp().packed(), etag, leaseEndNanos, written.queued());
        }

        void hold(Grant grant) {
            cluster.log(grant::toString);
            cluster.coverage()
                    .count(
                            terms.style() == Style.POLLS
                                    ? "lock taken by a poller"
                                    : grant.wasQueued() ? "lock granted after a wait" : "lock found free");
            history.granted(grant);
            result.complete(grant);
        }
    }

    /** Repeats one insert with the whole lease. */
    private final class Repeated extends Acquisition {
        Repeated(long maxWaitMillis) {
            super(maxWaitMillis);
        }

        @Override
        void ask() {
            if (terms.style() != Style.POLLS) {
                claim(Math.min(Math.max(1, leftMillis()), terms.leaseMillis() / 3));
            } else if (!result.future().isComplete()) {
                read().onComplete(read -> {
                    if (read.succeeded() && !AnswerJson.isFound(read.result())) {
                        claim(0);
                    } else {
                        askAgainIn(POLL_MILLIS);
                    }
                });
            }
        }

        private void claim(long queueMillis) {
            long sentNanos = now();
            insert(queueMillis, terms.leaseMillis() + terms.marginMillis()).onComplete(response -> {
                Grant grant = response.succeeded() ? grantOrNull(response.result(), sentNanos) : null;
                if (grant != null) {
                    hold(grant);
                } else {
                    askAgainIn(wasQueued(response.cause()) ? 0 : POLL_MILLIS);
                }
            });
        }

        private void askAgainIn(long millis) {
            if (leftMillis() == 0) {
                result.tryComplete(null);
            } else {
                after(millis, this::ask);
            }
        }
    }

    /** Takes the steps of the Java client's plan. Steps and answers have the names of {@code lock-cases.json}. */
    private final class Planned extends Acquisition {
        private final NamedPlan plan;

        /** The value to attach; null for an ordinary acquisition. */
        private final Value detached;

        /** The ETag of this acquisition's value, and the grant once the lease has begun. */
        private String etag;

        private Grant grant;

        Planned(long maxWaitMillis, Value detached) {
            super(maxWaitMillis);
            this.detached = detached;
            this.plan = new NamedPlan(
                    LockOptions.DEFAULT
                            .lease(Duration.ofMillis(terms.leaseMillis()))
                            .margin(Duration.ofMillis(terms.marginMillis()))
                            .readFirst(detached != null),
                    true);
        }

        @Override
        void ask() {
            if (result.future().isComplete()) {
                return;
            }
            NamedPlan.Step step = plan.next(leftMillis(), detached == null ? "free" : "none", false);
            switch (step.action()) {
                case "hold" -> hold(grant);
                case "give_up" -> result.complete(null);
                default ->
                    take(step).otherwise(LockClient::answerTo).onSuccess(answer -> {
                        plan.record(answer);
                        ask();
                    });
            }
        }

        private Future<String> take(NamedPlan.Step step) {
            return switch (step.action()) {
                case "insert", "claim" -> beginLease(() -> insert(step.waitMillis(), step.ttlMillis()));
                case "reserve" ->
                    insert(step.waitMillis(), step.ttlMillis()).map(reserved -> {
                        etag = AnswerJson.etagOrNull(reserved.versioned());
                        return etag == null ? "expired" : "granted";
                    });
                case "confirm" -> confirm(step.ttlMillis());
                case "read" -> read().map(this::found);
                default -> sleep(Math.min(RETRY_MILLIS, leftMillis())).map("rested");
            };
        }

        private String found(ReadAnswer read) {
            Sibling stored = AnswerJson.onlyValue(read.versioned());
            etag = AnswerJson.etagOrNull(read.versioned());
            if (stored != null
                    && (stored.value().equals(value) || stored.value().equals(detached))) {
                return "ours";
            }
            if (detached != null) {
                result.tryComplete(null);
            }
            return stored == null ? "free" : "held";
        }

        private Future<String> beginLease(Supplier<Future<WriteAnswer>> write) {
            long sentNanos = now();
            return write.get().map(written -> {
                grant = grantOrNull(written, sentNanos);
                return grant == null ? "failed" : "granted";
            });
        }

        private Future<String> confirm(long ttlMillis) {
            Future<Void> stall = sleep(stallMillis);
            stallMillis = 0;
            return stall.compose(woken -> beginLease(() -> replace(etag, value, ttlMillis)))
                    .andThen(answer -> cluster.coverage()
                            .count((detached == null ? "reservation " : "attachment ")
                                    + (answer.succeeded() ? "confirmed" : "lost")));
        }
    }

    private static String answerTo(Throwable failure) {
        if (!ReplicaFailures.is(failure, FailureCode.PRECONDITION_FAILED)) {
            return "failed";
        }
        return wasQueued(failure) ? "queued" : "refused";
    }
}
