package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.KvClientException;
import io.kvorum.client.failover.FailureLog;
import io.kvorum.client.http.Payload;
import io.kvorum.port.Scheduler;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/**
 * The deadline and the result of one {@link RetryingCall}. A single timer drives all of the call's waiting, and is never set beyond the
 * deadline, so every call ends in time. A healthy call ends before the timer first fires. Ending the call abandons its open attempts.
 */
final class PendingCall<T> {
    private final HttpTransport transport;
    private final Payload<T> payload;
    final Scheduler timers;
    private long startNanos;
    final long timeoutMillis;
    final Promise<T> promise = Promise.promise();

    /** The attempts of the current round, and earlier attempts that can still end the call, oldest first. */
    final List<CallAttempt> attempts = new ArrayList<>(1);

    /** The id that requests and failures carry. A call that is sent in a batch adopts the batch's id. */
    String requestId = HttpTransport.newRequestId();

    private Scheduler.Cancellable timer = () -> {};
    private boolean attempted;
    private boolean done;

    /** Null until something goes wrong. */
    private FailureLog log;

    /** Null unless the call is waiting for its access token. */
    private Promise<Void> renewal;

    PendingCall(HttpTransport transport, Payload<T> payload, Scheduler timers, long timeoutMillis) {
        this.transport = transport;
        this.startNanos = transport.nowNanos();
        this.payload = payload;
        this.timers = timers;
        this.timeoutMillis = timeoutMillis;
    }

    void add(CallAttempt attempt) {
        attempted = true;
        attempts.add(attempt);
    }

    boolean isDone() {
        return done;
    }

    long elapsedMillis() {
        return NANOSECONDS.toMillis(transport.nowNanos() - startNanos);
    }

    long remainingMillis() {
        return Math.max(1, timeoutMillis - elapsedMillis());
    }

    /** Schedules the call's next step, replacing the previous one. If the step would come too late, the call fails at its deadline instead. */
    void after(long millis, Runnable step) {
        timer.cancel();
        long remaining = remainingMillis();
        timer = timers.after(Math.min(millis, remaining), millis < remaining ? step : () -> expireOrRun(step));
    }

    private void expireOrRun(Runnable step) {
        if (restart()) {
            step.run();
        } else {
            deadlinePassed();
        }
    }

    /** Restarts the timeout from the latest results, if the payload allows that and any have arrived. Returns whether it did. */
    private boolean restart() {
        long before = startNanos;
        for (CallAttempt attempt : attempts) {
            if (payload.restartsTimeout()
                    && attempt.download != null
                    && attempt.download.lastNanos() - startNanos > 0) {
                startNanos = attempt.download.lastNanos();
            }
        }
        return startNanos != before;
    }

    /** Schedules no further step. Only the end of an open attempt can still end the call before its deadline. */
    void awaitDeadline() {
        after(timeoutMillis, this::awaitDeadline);
    }

    /** Renews the access token and then runs the next step. The call fails if no token is available by the deadline. */
    void awaitToken(Runnable step) {
        Context context = transport.vertx().getOrCreateContext();
        awaitDeadline();
        renewal = Promise.promise();
        renewal.future()
                .onComplete(renewed -> context.runOnContext(back -> {
                    renewal = null;
                    if (!done && renewed.succeeded()) {
                        step.run();
                    } else if (!done) {
                        fail(summary("The request was not sent because no token was available. "
                                + renewed.cause().getMessage()));
                    }
                }));
        transport.authorization().renew(renewal);
    }

    private void deadlinePassed() {
        String limit = " within " + timeoutMillis + " ms";
        if (renewal != null) {
            transport.authorization().forget(renewal);
            fail(summary("The request was not sent because no token could be obtained from the token supplier or"
                    + " token file" + limit));
            return;
        }
        for (CallAttempt attempt : attempts) {
            if (attempt.isInBacklog()) {
                attempt.giveUpInBacklog();
            } else if (attempt.open) {
                log().add(attempt.endpoint, "No response from " + attempt.endpoint + limit);
                attempt.ranOutOfTime();
            }
        }
        fail(summary(
                attempted
                        ? "No node responded" + limit
                        : "The request was not sent: it timed out waiting for an earlier write to the same key."
                                + " The earlier write may still be applied"));
    }

    FailureLog log() {
        if (log == null) {
            log = new FailureLog(transport.options());
        }
        return log;
    }

    private KvClientException summary(String sentence) {
        return log().summary(payload.isInDoubt(), sentence, requestId);
    }

    void succeed(T result) {
        finish();
        promise.complete(result);
    }

    void fail(Throwable failure) {
        finish();
        promise.fail(failure);
    }

    /**
     * Fails the call with a summary of its failed attempts. If a queue was full, the failure is held back by {@link RefusalDelay}.
     *
     * @param sentence the message if no attempt has logged anything
     */
    void failWithSummary(String sentence) {
        KvClientException failure = summary(sentence);
        if (log().foundQueueFull()) {
            finish();
            timers.after(
                    Math.min(transport.refusalDelay().nextMillis(), remainingMillis()), () -> promise.fail(failure));
        } else {
            fail(failure);
        }
    }

    private void finish() {
        done = true;
        timer.cancel();
        payload.end();
        for (CallAttempt attempt : attempts) {
            if (attempt.close() && attempt.abandon != null) {
                attempt.abortWhenOverdue();
            }
        }
    }
}
