package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.KvClientException;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.Handshakes;
import io.kvorum.client.failover.EndpointStats;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.FailureLog;
import io.kvorum.client.failover.HealthChecks.Report;
import io.kvorum.client.failover.RetryReason;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.Payload.Policy;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Requests;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.HttpClientRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One call on its way from endpoint to endpoint, on one context. Its {@link Payload} says whether another attempt is safe.
 *
 * <ol>
 *   <li>A failed attempt is followed by one at the next endpoint. When all have been tried, another round begins after a pause, if a
 *       refusal may pass or a write is in doubt.
 *   <li>An attempt that is overdue, or whose endpoint gets into trouble, is hedged: the next one begins while it stays open.
 *   <li>Both draw on the retry budget, unless nothing was sent, or the call leaves an endpoint in trouble for one that copes.
 *   <li>An endpoint that refused or delayed what another then served is avoided.
 * </ol>
 *
 * <p>One timer drives all waiting, and a healthy call ends before it first fires. The wait of a long poll comes on top of the deadline.
 * The rules are the same whether an attempt is a request of its own, or waits in an {@link Outbox} and travels in a batch.
 */
public final class RetryingCall<T> {
    private static final Backoff PAUSES =
            new Backoff(40, 400, () -> ThreadLocalRandom.current().nextLong());
    private static final long FIRST_REVIEW_MILLIS = 100;
    private static final long MIN_REVIEW_MILLIS = 25;
    private static final long MAX_REVIEW_MILLIS = 500;

    /** A refusal that lasts longer is an outage, of which the application should hear soon. */
    private static final long PASSING_MILLIS = 1_000;

    /** 2 Mbit/s. A line can slow down after it was measured, and a hedge would then make both uploads late. */
    private static final int MAX_UNHEDGED_BYTES_PER_MILLI = 250;

    private static final int MAX_UNKNOWN_OUTCOMES = 5;

    private final HttpTransport transport;
    private final Endpoints endpoints;
    private final Payload<T> payload;
    private final Scheduler timers;
    private final Duration explicitTimeout;
    private final List<Endpoint> preferred;
    private final Promise<T> promise = Promise.promise();
    private final long startNanos = HttpTransport.nanoTime();
    private final long timeoutMillis;
    private final long firstShare;

    /** Null unless the call is a long poll. */
    private final Long waitMillis;

    /** Those of this round, and earlier ones that can still end the call. */
    private final List<Attempt> attempts = new ArrayList<>(1);

    private final CallRouting routing;
    private Attempt latest;
    private Attempt lastSent;

    /** That of its batch, once it has been in one. */
    private String requestId = HttpTransport.newRequestId();

    /** What it asks of its key; null unless its attempts go through outboxes. */
    private KvRequest ofKey;

    private boolean fitsBatch;
    private Scheduler.Cancellable timer = () -> {};
    private int unknownOutcomes;

    /** Until when, counted from the start, refusals are retried; 0 before the first that may pass. */
    private long retryUntilMillis;

    /** Whether the latest window was cut off at the deadline. The two run on different clocks, so comparing them cannot tell. */
    private boolean windowEndsAtDeadline;

    private boolean halted;
    private boolean done;

    /** Null until something goes wrong. */
    private FailureLog log;

    /** Null unless the call waits for its token. */
    private Promise<Void> renewal;

    public RetryingCall(
            HttpTransport transport,
            Payload<T> payload,
            Scheduler timers,
            Duration explicitTimeout,
            Duration patience,
            Long waitMillis,
            List<Endpoint> preferred) {
        this.transport = transport;
        this.endpoints = transport.endpoints();
        this.payload = payload;
        this.timers = timers;
        this.explicitTimeout = explicitTimeout;
        this.waitMillis = waitMillis;
        this.timeoutMillis = patience.toMillis() + (waitMillis == null ? 0 : waitMillis);
        this.preferred = preferred;
        this.routing = new CallRouting(transport, payload, preferred, attempts);
        this.firstShare = patience.toMillis() / preferred.size();
    }

    public Future<T> result() {
        return promise.future();
    }

    /** To be called on the context of the outboxes. */
    public Future<T> startInOutboxes(KvRequest request, boolean fits) {
        fitsBatch = fits;
        ofKey = request;
        start();
        return result();
    }

    void start() {
        transport.budget().called();
        if (!endpoints.isSilent(preferred.get(0))) {
            transport.healthChecks().probeRested();
        }
        if (transport.authorization().isStale()) {
            awaitToken();
        } else {
            beginWhenDue(preferred.get(0));
        }
    }

    private void awaitToken() {
        Context context = transport.vertx().getOrCreateContext();
        after(timeoutMillis, this::deadlinePassed);
        renewal = Promise.promise();
        renewal.future()
                .onComplete(renewed -> context.runOnContext(back -> {
                    renewal = null;
                    if (!done && renewed.succeeded()) {
                        beginWhenDue(preferred.get(0));
                    } else if (!done) {
                        fail(summary("The request was not sent because no token was available. "
                                + renewed.cause().getMessage()));
                    }
                }));
        transport.authorization().renew(renewal);
    }

    /** Sets the one timer. The deadline takes the place of a step that would come too late. */
    private void after(long millis, Runnable step) {
        timer.cancel();
        long remaining = remainingMillis();
        timer = timers.after(Math.min(millis, remaining), millis < remaining ? step : this::deadlinePassed);
    }

    /** Whether the client's other writes allow an attempt now. If not, the call ends, or asks again by this step. */
    private boolean takesTurn(Runnable again) {
        if (hasNoTimeForRepeat()) {
            after(timeoutMillis, this::deadlinePassed);
            return false;
        }
        Turn turn = payload.takeTurn(false);
        if (turn == Turn.WAIT) {
            after(Turn.POLL_MILLIS, again);
        } else if (turn == Turn.REPLACED) {
            succeedWithoutResponse();
        } else if (turn == Turn.OVERTAKEN) {
            giveUp(Turn.NOT_REPEATED);
        }
        return turn == Turn.GO;
    }

    /** A write whose window outlasts its deadline must take no turn, because later writes to its key would wait for nothing. */
    private boolean hasNoTimeForRepeat() {
        return payload.isInDoubt() && payload.delayMillis() >= (windowEndsAtDeadline ? 1 : remainingMillis());
    }

    private void beginWhenDue(Endpoint endpoint) {
        if (!takesTurn(() -> beginWhenDue(endpoint))) {
            return;
        }
        long delay = payload.delayMillis();
        if (delay > 0) {
            after(delay, () -> beginWhenDue(endpoint));
            return;
        }
        routing.tried(endpoint);
        latest = new Attempt(endpoint, waitMillis == null ? 0 : Math.max(0, waitMillis - elapsedMillis()));
        attempts.add(latest);
        after(Math.min(FIRST_REVIEW_MILLIS, latest.share), this::review);
        latest.begin();
    }

    /** Looks at the latest attempt, which has no result yet. */
    private void review() {
        Attempt attempt = latest;
        long age = attempt.ageMillis();
        after(reviewMillis(age), this::review);
        boolean isArriving =
                attempt.download != null && attempt.download.isOnTime(HttpTransport.nanoTime(), remainingMillis());
        long quietMillis = attempt.stats.patienceMillis(payload.isWrite()) / 2;
        if (age >= quietMillis
                && !attempt.stats.wasHeardSince(HttpTransport.nanoTime() - MILLISECONDS.toNanos(quietMillis))) {
            transport.healthChecks().suspect(attempt.endpoint);
        }
        if (isArriving && !endpoints.isSilent(attempt.endpoint)) {
            return;
        }
        Endpoint target = routing.target();
        boolean isBetter = endpoints.isBetter(target, attempt.endpoint);
        if (attempt.abandon == null) {
            if (isBetter && (routing.untried() > 0 || deservesRound())) {
                attempt.skip("Skipped " + attempt.endpoint + " because the node is unhealthy");
            } else if (age >= attempt.share && routing.untried() > 0) {
                attempt.failed(new IOException("timed out after " + attempt.share + " ms waiting for a connection"));
            }
        } else if (payload.policy() == Policy.ONCE) {
            boolean isHopeless = isBetter && (waitMillis != null || endpoints.isSilent(attempt.endpoint));
            if (payload.canRepeat()
                    && routing.untried() > 0
                    && (isHopeless || age >= attempt.share + attempt.heldMillis)) {
                attempt.failed(new IOException("nothing arrived within " + age + " ms"));
            }
        } else if (isBetter
                || (routing.mayHedge() && routing.isOverdue(attempt, target, elapsedMillis(), remainingMillis()))) {
            hedge(attempt, target, isBetter);
        }
    }

    /** A write that has to leave its endpoint takes its turn even before its window has closed, so that no later write overtakes it. */
    private void hedge(Attempt attempt, Endpoint target, boolean isBetter) {
        Turn turn = payload.canRepeat() && !hasNoTimeForRepeat() ? payload.takeTurn(!isBetter) : Turn.WAIT;
        if (turn == Turn.REPLACED) {
            succeedWithoutResponse();
        } else if (turn == Turn.GO && routing.mayHedge() && routing.pay(attempt, target, RetryReason.SLOW)) {
            beginWhenDue(target);
        }
    }

    private static long reviewMillis(long waitedMillis) {
        return Math.max(MIN_REVIEW_MILLIS, Math.min(MAX_REVIEW_MILLIS, waitedMillis / 8));
    }

    /** Goes on after the latest attempt has failed. */
    private void retry() {
        if (!halted && !transport.isClosed() && payload.isInDoubt() && !takesTurn(this::retry)) {
            return;
        }
        if (halted
                || transport.isClosed()
                || (routing.untried() == 0 && (routing.round() >= transport.maxRounds() || !deservesRound()))) {
            giveUp();
        } else if (routing.untried() == 0) {
            attempts.removeIf(attempt -> !attempt.open && attempt.held == null);
            routing.beginRound();
            after(PAUSES.delayMillis(routing.round() - 1), this::retry);
        } else if (routing.round() > 1 && !deservesRound()) {
            giveUp();
        } else {
            Endpoint target = routing.target();
            if (routing.pay(latest, target, latest.retryReason)) {
                beginWhenDue(target);
            } else if (isWorthWaitingFor(target)) {
                after(reviewMillis(elapsedMillis()), this::retry);
            } else {
                giveUp();
            }
        }
    }

    private boolean deservesRound() {
        // An attempt that the deadline cuts off would turn a definite failure into an unknown outcome.
        boolean hasTime = remainingMillis()
                > Math.max(EndpointStats.MIN_PATIENCE_MILLIS, lastSent == null ? 0 : lastSent.tookMillis);
        return payload.policy() != Policy.ONCE
                && (payload.isInDoubt() || (hasTime && elapsedMillis() < retryUntilMillis));
    }

    /** Whether to wait for the budget. Callers should hear at once of nodes that are all full or overloaded. */
    private boolean isWorthWaitingFor(Endpoint target) {
        boolean isGeneral = endpoints.stats(target).hasRefusedLately(HttpTransport.nanoTime());
        boolean mayPass = latest.retryReason.mayPass() && latest.retryReason != RetryReason.OVERLOADED;
        return !isGeneral || payload.isInDoubt() || (mayPass && deservesRound());
    }

    private void giveUp() {
        giveUp("No node could handle the request");
    }

    private void giveUp(String why) {
        halted = true;
        if (routing.openAttempts() > 0) {
            after(timeoutMillis, this::deadlinePassed);
            return;
        }
        KvClientException failure = summary(why);
        if (log().foundQueueFull()) {
            finish();
            timers.after(
                    Math.min(transport.refusalDelay().nextMillis(), remainingMillis()), () -> promise.fail(failure));
        } else {
            fail(failure);
        }
    }

    private void answered(Attempt attempt, HttpCall.Answer answer) {
        if (answer.status() == FailureCode.UNAUTHENTICATED.status()) {
            transport.authorization().refused();
        }
        if (attempt != lastSent) {
            attempt.held = answer;
            if (answer.status() >= 500 && answer.failure(payload.isWrite()) instanceof UnavailableException refusal) {
                payload.earlierAttemptRefused();
                log().add(refusal);
            }
            if (!acceptEarlier() && halted) {
                giveUp();
            }
            return;
        }
        T result;
        try {
            if (answer.status() >= 500) {
                throw answer.failure(payload.isWrite());
            }
            result = payload.read(answer);
        } catch (KvClientException failure) {
            if (failure.codeText().isEmpty() && !(failure instanceof RejectedException)) {
                endpoints.failed(attempt.endpoint, attempt.sinceNanos);
            }
            judge(
                    attempt,
                    failure,
                    !(failure instanceof UnknownOutcomeException) || Answers.isRepeatable(answer.problem()));
            return;
        } catch (RuntimeException e) {
            unanswered(
                    attempt,
                    new IOException(
                            "the body is truncated or is not a Kvorum response (status " + answer.status() + ")", e));
            return;
        }
        succeed(attempt, result);
    }

    /** Ends the call with the response to an attempt before the last, if the payload allows it. */
    private boolean acceptEarlier() {
        for (Attempt attempt : attempts) {
            if (attempt.held != null && payload.acceptsEarlier(attempt.held, attempt.rivals == 0)) {
                T result;
                try {
                    result = payload.read(attempt.held);
                } catch (RuntimeException failure) {
                    // Only the failure of the last attempt speaks for the call.
                    attempt.held = null;
                    continue;
                }
                succeed(attempt, result);
                return true;
            }
        }
        return false;
    }

    /** The request was sent and no usable answer came. */
    private void unanswered(Attempt attempt, Throwable cause) {
        endpoints.failed(attempt.endpoint, attempt.sinceNanos);
        String trouble = FailureLog.unanswered(attempt.endpoint, cause);
        log().add(attempt.endpoint, trouble);
        if (attempt == lastSent) {
            Failure failure = Failure.ofSentWrite(trouble);
            judge(attempt, Exceptions.unknownOutcome(failure.from(requestId).because(cause)), true);
        } else if (halted) {
            giveUp();
        }
    }

    /** Takes the failure of the last attempt that was sent. */
    private void judge(Attempt attempt, KvClientException failure, boolean repeatable) {
        Next next = payload.failed(failure, repeatable);
        if (failure instanceof UnknownOutcomeException) {
            unknownOutcomes++;
        } else {
            attempt.countAsRival(-1);
        }
        if (acceptEarlier()) {
            return;
        }
        if (next == Next.FAIL) {
            routing.learnFrom(attempt);
            fail(Handshakes.explainRefusal(failure, transport.options().credentials()));
            return;
        }
        log().add(failure);
        // A hedge that has not left yet was planned without this knowledge.
        latest.open = false;
        latest = attempt;
        if (next == Next.RESEND) {
            attempt.stats.sample(true, MILLISECONDS.toNanos(attempt.tookMillis));
            beginWhenDue(endpoints.isBetter(routing.target(), attempt.endpoint) ? routing.target() : attempt.endpoint);
            return;
        }
        attempt.retryReason = RetryReason.of(failure, attempt.tookMillis);
        attempt.stats.refused(HttpTransport.nanoTime());
        if (attempt.retryReason == RetryReason.STARTING
                || (attempt.retryReason.mayPass() && payload.policy() == Policy.INSIST)) {
            retryUntilMillis = timeoutMillis;
        } else if (attempt.retryReason.mayPass() && retryUntilMillis == 0) {
            retryUntilMillis = elapsedMillis() + PASSING_MILLIS;
        }
        halted = next == Next.UNKNOWN || (payload.isWrite() && unknownOutcomes >= MAX_UNKNOWN_OUTCOMES);
        retry();
    }

    private void deadlinePassed() {
        String limit = " within " + timeoutMillis + " ms";
        if (renewal != null) {
            transport.authorization().forget(renewal);
            fail(summary("The request was not sent because no token could be obtained from the token supplier or"
                    + " token file" + limit));
            return;
        }
        for (Attempt attempt : attempts) {
            if (attempt.open) {
                log().add(attempt.endpoint, "No response from " + attempt.endpoint + limit);
                if (attempt.stats.wasHeardSince(attempt.sinceNanos + MILLISECONDS.toNanos(attempt.ageMillis() / 2))) {
                    endpoints.avoid(attempt.endpoint, attempt.sinceNanos);
                } else {
                    endpoints.failed(attempt.endpoint, attempt.sinceNanos);
                }
            }
        }
        fail(summary(
                latest == null
                        ? "The request was not sent: it timed out waiting for an earlier write to the same key."
                                + " The earlier write may still be applied"
                        : "No node responded" + limit));
    }

    private FailureLog log() {
        if (log == null) {
            log = new FailureLog(transport.options());
        }
        return log;
    }

    private KvClientException summary(String sentence) {
        return log().summary(payload.isInDoubt(), sentence, requestId);
    }

    private long elapsedMillis() {
        return NANOSECONDS.toMillis(HttpTransport.nanoTime() - startNanos);
    }

    private long remainingMillis() {
        return Math.max(1, timeoutMillis - elapsedMillis());
    }

    private void succeed(Attempt winner, T result) {
        routing.learnFrom(winner);
        finish();
        promise.complete(result);
    }

    private void succeedWithoutResponse() {
        T result = payload.resultWithoutResponse();
        finish();
        promise.complete(result);
    }

    private void fail(Throwable failure) {
        finish();
        promise.fail(failure);
    }

    private void finish() {
        done = true;
        timer.cancel();
        payload.end();
        for (Attempt attempt : attempts) {
            if (attempt.close() && attempt.abandon != null) {
                attempt.abandon.run();
            }
        }
    }

    /** One attempt at one endpoint. Once it is closed, it ignores what it is told. */
    private final class Attempt extends AttemptState implements Outbox.Call {
        /** How long the node may hold a long poll. */
        private final long heldMillis;

        /** Abandons its request. Null while nothing can have been sent. */
        private Runnable abandon;

        /** Its response, if that came after a later attempt was sent. */
        private HttpCall.Answer held;

        /** How many later attempts may take effect. */
        private int rivals;

        Attempt(Endpoint endpoint, long heldMillis) {
            super(
                    endpoint,
                    endpoints.stats(endpoint),
                    Math.max(1, (remainingMillis() - heldMillis) / (routing.untried() + 1)));
            this.heldMillis = heldMillis;
        }

        void begin() {
            if (endpoints.isSilent(endpoint) || (payload.wantsIds() && transport.lacksTime(endpoint))) {
                transport.hear(endpoint).onComplete(this::probed, this::failed);
            } else {
                connect();
            }
        }

        /** The proxy's error would leave a write in doubt. Without a better endpoint it is sent anyway: the proxy may only block probes. */
        private void probed(Report report) {
            if (open && report.foundNoNode()) {
                endpoints.failed(endpoint, sinceNanos);
                if (routing.untried() > 0 && endpoints.isBetter(routing.target(), endpoint)) {
                    skip("The health check of " + endpoint + " reached no node");
                    return;
                }
            }
            connect();
        }

        private void connect() {
            if (!open) {
                return;
            }
            if (ofKey != null) {
                transport.outboxes().add(endpoint, this);
            } else if (waitMillis == null && transport.isPoolFull(endpoint)) {
                queueFull();
            } else {
                sendAlone();
            }
        }

        @Override
        public Future<?> sendAlone() {
            try {
                return new SingleRequest(
                                transport,
                                endpoint,
                                payload,
                                requestId,
                                waitMillis == null ? null : heldMillis,
                                begun -> download = begun)
                        .send(nodeDeadline(), patienceMillis(), this::connected)
                        .onComplete(this::answered, this::failed);
            } catch (RuntimeException e) {
                // The client was closed meanwhile, or the request cannot be built: either way nothing was sent.
                failed(e);
                return Future.failedFuture(e);
            }
        }

        /** Gives the request back when it is to be sent. */
        private Future<HttpClientRequest> connected(HttpClientRequest request) {
            if (!open) {
                request.reset();
                return Future.failedFuture("The attempt was abandoned");
            }
            return Future.succeededFuture(SingleRequest.withFields(request, markSent(payload.bytes(), request::reset)));
        }

        @Override
        public byte[] send(String batchId, int batchBytes, Runnable abandonItem) {
            requestId = batchId;
            return BatchItems.json(ofKey, markSent(batchBytes, abandonItem), nodeDeadline());
        }

        /** The window opens only now, so that the wait for a connection does not use it up. */
        private RequestOptions markSent(long bytes, Runnable abandonRequest) {
            abandon = abandonRequest;
            sinceNanos = HttpTransport.nanoTime();
            lastSent = this;
            countAsRival(1);
            long allowance = transport.uploads().allowanceMillis(bytes);
            if (bytes < Uploads.MIN_BYTES) {
                // The uploads ahead of a small request may be stuck at a sick node, and must leave it time for a
                // repeat.
                allowance = Math.min(allowance, timeoutMillis / 8);
            }
            uploadMillis = Math.max(allowance, bytes / MAX_UNHEDGED_BYTES_PER_MILLI);
            long window = Math.min(stats.windowMillis() + payload.extraMillis(), timeoutMillis / 2);
            // A window that closes during a large upload costs a second one, so that may leave no time for a repeat.
            long remaining = remainingMillis();
            windowEndsAtDeadline = window + allowance >= remaining;
            return payload.beginAttempt(Math.max(window, Math.min(window + allowance, remaining)));
        }

        void countAsRival(int change) {
            for (int i = attempts.indexOf(this) - 1; i >= 0; i--) {
                attempts.get(i).rivals += change;
            }
        }

        /** Null for the node's default. */
        private Long nodeDeadline() {
            if (explicitTimeout == null) {
                return null;
            }
            // A node refuses a deadline beyond its limit: what the first would take must do for the next as well.
            return Requests.nodeBudgetMillis(payload.isWrite() ? remainingMillis() : Math.min(share, firstShare));
        }

        @Override
        public KvRequest request() {
            return ofKey;
        }

        @Override
        public boolean fitsBatch() {
            return fitsBatch;
        }

        @Override
        public boolean isWanted() {
            return open;
        }

        @Override
        public long patienceMillis() {
            return Math.max(1, share - ageMillis());
        }

        /** The client's own limit says nothing against the endpoint. */
        @Override
        public void queueFull() {
            if (open) {
                log().queueFull(endpoint);
                endUnsent();
            }
        }

        void skip(String why) {
            log().add(endpoint, why);
            endUnsent();
        }

        private void endUnsent() {
            close();
            retryReason = RetryReason.UNSENT;
            if (this == latest) {
                retry();
            } else if (halted) {
                giveUp();
            }
        }

        @Override
        public void returned() {
            if (open) {
                unsend();
                if (this != latest) {
                    endUnsent();
                }
            }
        }

        /** It has turned out that no node has seen the attempt. */
        private void unsend() {
            if (abandon != null && this == lastSent) {
                countAsRival(-1);
                payload.failed(
                        Exceptions.unavailable(Failure.of(FailureCode.UNAVAILABLE, "The request was not sent")), true);
            }
            abandon = null;
        }

        @Override
        public void answered(HttpCall.Answer answer) {
            if (close()) {
                RetryingCall.this.answered(this, answer);
            }
        }

        @Override
        public void failed(Throwable failure) {
            if (!open) {
                return;
            }
            if (failure instanceof ConnectionPoolTooBusyException) {
                queueFull();
            } else if (abandon == null || Handshakes.refusedOurCertificate(failure)) {
                unsend();
                endpoints.failed(endpoint, sinceNanos);
                log().unreachable(endpoint, failure);
                endUnsent();
            } else {
                close();
                unanswered(this, failure);
                abandon.run();
            }
        }
    }
}
