package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.kvorum.client.KvClientException;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.FailureLog;
import io.kvorum.client.failover.RetryReason;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.Payload;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.protocol.TimeoutLimit;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The retry loop of one client call, which makes {@linkplain CallAttempt attempts} until the call has a result. The {@link Payload} knows
 * whether another attempt is safe, {@link CallRouting} decides where and whether to make it, and {@link PendingCall} holds the deadline
 * and the result. All of them are confined to one Vert.x context.
 *
 * <ol>
 *   <li>A failed attempt is retried at the next endpoint. When all endpoints have been tried, another round begins after a pause, provided
 *       that a refusal may be transient or a write is in doubt.
 *   <li>An attempt that is overdue, or whose endpoint becomes unhealthy, is hedged: the next attempt begins while the first stays open.
 *   <li>Retries and hedges draw on the retry budget, unless nothing was sent or the call moves from an unhealthy endpoint to one that is
 *       serving calls promptly.
 *   <li>An endpoint is avoided if it refused or delayed a call that another endpoint then served.
 * </ol>
 *
 * <p>The rules are the same whether an attempt is sent as a request of its own, or waits in an {@link Outbox} and is sent in a batch.
 */
public final class RetryingCall<T> {
    private static final Backoff PAUSES =
            new Backoff(40, 400, () -> ThreadLocalRandom.current().nextLong());
    private static final long FIRST_REVIEW_MILLIS = 100;
    private static final long MIN_REVIEW_MILLIS = 25;
    private static final long MAX_REVIEW_MILLIS = 500;
    private static final int MAX_UNKNOWN_OUTCOMES = 5;
    private static final int MAX_REFUSED_DEADLINES = 10;

    final HttpTransport transport;
    final Payload<T> payload;
    final PendingCall<T> pending;
    final CallRouting routing;

    /** How long a node may hold the call, in addition to the timeout. Null unless the call is a long poll or a waiting insert. */
    final Long waitMillis;

    private final Endpoints endpoints;
    private final Endpoint first;
    private final long firstShare;
    private final boolean tellsDeadline;

    /** Null unless the attempts go through outboxes. */
    KvRequest keyRequest;

    boolean fitsBatch;

    /** Whether the call finishes what has begun, so that no {@link Limiter} holds it back. */
    boolean isUrgent;

    /** The attempt that is being reviewed, or whose failure is being retried. It may not have been sent yet. */
    CallAttempt latest;

    /** The attempt that was sent last. The payload judges only this attempt's failure. Null until an attempt is sent. */
    CallAttempt lastSent;

    private boolean hasStoppedWaiting;
    private int unknownOutcomes;
    private int refusedDeadlines;

    /** Whether the call makes no further attempts, and only waits for the open ones. */
    private boolean halted;

    /**
     * Creates a call, whose timeout starts now.
     *
     * @param explicitTimeout the timeout that the application has set; null to leave nodes their default deadline
     * @param patience the timeout that the client enforces
     * @param preferred all endpoints that the call may use, best first
     */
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
        this.tellsDeadline = explicitTimeout != null;
        this.waitMillis = waitMillis;
        long timeoutMillis = patience.toMillis() + (waitMillis == null ? 0 : waitMillis);
        this.pending = new PendingCall<>(transport, payload, timers, timeoutMillis);
        this.routing = new CallRouting(transport, payload, preferred, pending);
        this.firstShare = patience.toMillis() / preferred.size();
        this.first = preferred.get(0);
    }

    public Future<T> result() {
        return pending.promise.future();
    }

    /** Starts a call whose attempts may share batches with other calls. Must be called on the context of the outboxes. */
    public Future<T> startInOutboxes(KvRequest request, boolean fits, boolean urgent) {
        isUrgent = urgent;
        fitsBatch = fits;
        keyRequest = request;
        start();
        return result();
    }

    void start() {
        transport.budget().called();
        if (!endpoints.isSilent(first)) {
            transport.healthChecks().probeDue();
        }
        if (transport.authorization().isStale()) {
            pending.awaitToken(() -> beginWhenDue(first));
        } else {
            beginWhenDue(first);
        }
    }

    private void beginWhenDue(Endpoint endpoint) {
        if (!takesTurn(() -> beginWhenDue(endpoint))) {
            return;
        }
        long delay = payload.delayMillis();
        if (delay > 0) {
            pending.after(delay, () -> beginWhenDue(endpoint));
            return;
        }
        routing.tried(endpoint);
        // A node answers the repeat of a waiting insert at once.
        boolean mayBeHeld = waitMillis != null && !hasStoppedWaiting && !payload.isInDoubt();
        long heldMillis = mayBeHeld ? Math.max(0, waitMillis - pending.elapsedMillis()) : 0;
        latest = new CallAttempt(this, endpoint, heldMillis);
        pending.add(latest);
        pending.after(Math.min(FIRST_REVIEW_MILLIS, latest.share), this::review);
        latest.begin();
    }

    /** Returns whether the client's other writes to the key allow an attempt now. If not, the call ends, or runs {@code again} later. */
    private boolean takesTurn(Runnable again) {
        if (hasNoTimeForRepeat()) {
            pending.awaitDeadline();
            return false;
        }
        Turn turn = payload.takeTurn(false);
        if (turn == Turn.WAIT) {
            pending.after(Turn.POLL_MILLIS, again);
        } else if (turn == Turn.REPLACED) {
            pending.succeed(payload.resultWithoutResponse());
        } else if (turn == Turn.OVERTAKEN) {
            giveUp(Turn.NOT_REPEATED);
        }
        return turn == Turn.GO;
    }

    /** A write whose window outlasts its deadline must not take a turn, because later writes to its key would wait for nothing. */
    private boolean hasNoTimeForRepeat() {
        boolean windowEndsAtDeadline = lastSent != null && lastSent.windowEndsAtDeadline;
        return payload.isInDoubt() && payload.delayMillis() >= (windowEndsAtDeadline ? 1 : pending.remainingMillis());
    }

    /** Returns the deadline to send with an attempt, or null for the node's default. */
    Long nodeDeadline(CallAttempt attempt) {
        if (!tellsDeadline) {
            return null;
        }
        // A node rejects a deadline beyond its limit, so a later attempt does not ask for more time than the first.
        long millis = payload.isWrite()
                ? Math.max(1, pending.remainingMillis() - attempt.heldMillis)
                : Math.min(attempt.share, firstShare);
        return attempt.stats.withinLimit(Requests.nodeBudgetMillis(millis), transport.nowNanos());
    }

    /** Runs periodically while the latest attempt has no result, and decides whether to keep waiting, hedge it or give up on it. */
    private void review() {
        CallAttempt attempt = latest;
        long age = attempt.ageMillis();
        pending.after(reviewMillis(age), this::review);
        boolean isArriving =
                attempt.download != null && attempt.download.isOnTime(transport.nowNanos(), pending.remainingMillis());
        long quietMillis = attempt.stats.patienceMillis(payload.isWrite()) / 2;
        if (age >= quietMillis
                && !attempt.stats.wasHeardSince(transport.nowNanos() - MILLISECONDS.toNanos(quietMillis))) {
            transport.healthChecks().suspect(attempt.endpoint);
        }
        if (isArriving && !endpoints.isSilent(attempt.endpoint)) {
            return;
        }
        Endpoint target = routing.target();
        boolean isBetter = endpoints.isBetter(target, attempt.endpoint);
        if (attempt.abandon == null) {
            if (isBetter && (routing.untried() > 0 || routing.isWorthAnotherRound(lastSent))) {
                attempt.skip("Skipped " + attempt.endpoint + " because the node is unhealthy");
            } else if (age >= attempt.share && attempt.isInBacklog()) {
                attempt.leaveForEndpointWithRoom();
            } else if (age >= attempt.share && routing.untried() > 0) {
                attempt.failed(new IOException("timed out after " + attempt.share + " ms waiting for a connection"));
            }
        } else if (payload.isWrite() && age < attempt.heldMillis) {
            // A hedge would end the wait, so only a node in trouble is left before its time.
            if (isBetter && payload.canRepeat()) {
                settle(attempt, target);
            }
        } else if (payload.policy() == Payload.Policy.ONCE) {
            boolean isHopeless = isBetter && (waitMillis != null || endpoints.isSilent(attempt.endpoint));
            if (payload.canRepeat()
                    && routing.untried() > 0
                    && (isHopeless || age >= attempt.share + attempt.heldMillis)) {
                attempt.failed(new IOException("nothing arrived within " + age + " ms"));
            }
        } else if (isBetter || (routing.mayHedge() && routing.isOverdue(attempt, target))) {
            hedge(attempt, target, isBetter);
        }
    }

    /** Ends the wait of an insert early. The call still finds out whether the insert has got its key. */
    void stopWaiting() {
        if (hasStoppedWaiting || pending.isDone()) {
            return;
        }
        hasStoppedWaiting = true;
        if (!payload.isInDoubt()) {
            pending.fail(new CancellationException("The wait for the key was cancelled"));
        } else if (latest.open && latest.heldMillis > 0 && payload.canRepeat()) {
            settle(latest, latest.endpoint);
        }
    }

    /**
     * Hangs up on a waiting insert, which gives up its place, and repeats it. The repeat finds a grant that was already under way, or leaves
     * a receipt that refuses the first attempt wherever that still waits.
     */
    private void settle(CallAttempt waiting, Endpoint target) {
        waiting.close();
        waiting.abandon.run();
        beginWhenDue(target);
    }

    /** A write that has to leave its endpoint takes its turn even before its window has closed, so that no later write overtakes it. */
    private void hedge(CallAttempt attempt, Endpoint target, boolean isBetter) {
        if (attempt.isInOverload() && !endpoints.isSilent(attempt.endpoint)) {
            // A hedge would add to the load, and its round would preempt this attempt's.
            return;
        }
        Turn turn = payload.canRepeat() && !hasNoTimeForRepeat() ? payload.takeTurn(!isBetter) : Turn.WAIT;
        if (turn == Turn.REPLACED) {
            pending.succeed(payload.resultWithoutResponse());
        } else if (turn == Turn.GO
                && routing.mayHedge()
                && routing.chargeRetryBudget(attempt, target, RetryReason.SLOW)) {
            beginWhenDue(target);
        }
    }

    private static long reviewMillis(long waitedMillis) {
        return Math.max(MIN_REVIEW_MILLIS, Math.min(MAX_REVIEW_MILLIS, waitedMillis / 8));
    }

    /** Continues after the latest attempt has failed: at the next endpoint, in another round, or by giving up. */
    private void retry() {
        if (!halted && !transport.isClosed() && payload.isInDoubt() && !takesTurn(this::retry)) {
            return;
        }
        if (halted || transport.isClosed() || routing.isExhausted(lastSent)) {
            giveUp();
        } else if (routing.untried() == 0) {
            pending.after(PAUSES.delayMillis(routing.endRound()), this::retry);
        } else {
            Endpoint target = routing.target();
            if (routing.chargeRetryBudget(latest, target, latest.retryReason)) {
                beginWhenDue(target);
            } else if (routing.shouldAwaitBudget(target, latest.retryReason, lastSent)) {
                pending.after(reviewMillis(pending.elapsedMillis()), this::retry);
            } else {
                giveUp();
            }
        }
    }

    private void giveUp() {
        giveUp("No node could handle the request");
    }

    /** Makes no further attempts, and fails the call unless an open attempt can still succeed. */
    private void giveUp(String why) {
        halted = true;
        if (routing.openAttempts() > 0) {
            pending.awaitDeadline();
        } else {
            pending.failWithSummary(why);
        }
    }

    /** Handles the response to an attempt. */
    void answered(CallAttempt attempt, HttpCall.Answer answer) {
        if (answer.status() == FailureCode.UNAUTHENTICATED.status()) {
            transport.authorization().refused();
        }
        if (attempt != lastSent) {
            attempt.held = answer;
            if (answer.status() >= 500 && answer.failure(payload.isWrite()) instanceof UnavailableException refusal) {
                payload.earlierAttemptRefused();
                pending.log().add(refusal);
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
            if (resendWithinLimit(attempt, TimeoutLimit.namedBy(failure))) {
                return;
            }
            if (failure.codeText().isEmpty() && !(failure instanceof RejectedException)) {
                endpoints.failed(attempt.endpoint, attempt.sinceNanos);
            }
            boolean isDefinite = !(failure instanceof UnknownOutcomeException);
            judge(attempt, failure, isDefinite || Answers.isRepeatable(answer.problem()));
            return;
        } catch (RuntimeException e) {
            String why = "the body is truncated or is not a Kvorum response (status " + answer.status() + ")";
            unanswered(attempt, new IOException(why, e));
            return;
        }
        succeed(attempt, result);
    }

    /** Repeats an attempt if only its deadline was refused, and returns whether it did. */
    private boolean resendWithinLimit(CallAttempt attempt, long limitMillis) {
        if (limitMillis == TimeoutLimit.NONE || halted || ++refusedDeadlines > MAX_REFUSED_DEADLINES) {
            return false;
        }
        attempt.stats.limited(limitMillis, transport.nowNanos());
        attempt.unsend();
        if (!acceptEarlier()) {
            latest.close();
            latest = attempt;
            beginWhenDue(attempt.endpoint);
        }
        return true;
    }

    /** Handles an attempt that was sent but got no usable response. */
    void unanswered(CallAttempt attempt, Throwable cause) {
        endpoints.failed(attempt.endpoint, attempt.sinceNanos);
        String trouble = FailureLog.unanswered(attempt.endpoint, cause);
        pending.log().add(attempt.endpoint, trouble);
        if (attempt == lastSent) {
            Failure failure = Failure.ofSentWrite(trouble).from(pending.requestId);
            judge(attempt, Exceptions.unknownOutcome(failure.because(cause)), true);
        } else if (halted) {
            giveUp();
        }
    }

    /** Handles an attempt that ended without reaching a node. */
    void unsent(CallAttempt attempt) {
        if (attempt == latest) {
            retry();
        } else if (halted) {
            giveUp();
        }
    }

    /** Completes the call with the response to an attempt before the last one sent, if the payload allows it. Returns whether it did. */
    private boolean acceptEarlier() {
        for (CallAttempt attempt : pending.attempts) {
            if (attempt.held != null && payload.acceptsEarlier(attempt.held, attempt.rivals == 0)) {
                T result;
                try {
                    result = payload.read(attempt.held);
                } catch (RuntimeException failure) {
                    // Only the failure of the last attempt can fail the call.
                    attempt.held = null;
                    continue;
                }
                succeed(attempt, result);
                return true;
            }
        }
        return false;
    }

    /** Decides what follows the failure of the last attempt that was sent. */
    private void judge(CallAttempt attempt, KvClientException failure, boolean repeatable) {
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
            pending.fail(
                    HandshakeAdvice.explainRefusal(failure, transport.options().credentials()));
            return;
        }
        pending.log().add(failure);
        // Drop a hedge that has not been sent yet, because it was planned before this failure was known.
        latest.close();
        latest = attempt;
        if (next == Next.RESEND) {
            if (waitMillis == null) {
                attempt.stats.sample(true, MILLISECONDS.toNanos(attempt.tookMillis));
            }
            beginWhenDue(endpoints.isBetter(routing.target(), attempt.endpoint) ? routing.target() : attempt.endpoint);
            return;
        }
        attempt.retryReason = RetryReason.of(failure, attempt.tookMillis);
        attempt.stats.refused(transport.nowNanos());
        routing.refused(attempt.retryReason);
        halted = next == Next.UNKNOWN || (payload.isWrite() && unknownOutcomes >= MAX_UNKNOWN_OUTCOMES);
        retry();
    }

    private void succeed(CallAttempt winner, T result) {
        routing.learnFrom(winner);
        pending.succeed(result);
    }
}
