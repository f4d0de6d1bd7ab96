package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/** Repeats the steps of one save or delete, which share its limits. A step must do no harm when it is applied twice. */
final class StepRetries {
    /** Each conflict means that another request has succeeded, so this many requests of one session can save at once. */
    private static final int MAX_CONFLICTS = 200;

    private static final int MAX_FAILURES = 3;
    private static final int LONGEST_PAUSE_MILLIS = 50;

    private final SessionClient client;
    private final String key;
    private final Duration clientTimeout;
    private final long startNanos = System.nanoTime();
    private int conflicts;
    private int failures;
    private boolean probed;

    StepRetries(SessionClient client, String key, Duration clientTimeout) {
        this.client = client;
        this.key = key;
        this.clientTimeout = clientTimeout;
    }

    interface Step<T> {
        /** When {@code again}, an earlier attempt has failed, and what was read before is out of date. */
        CompletionStage<T> attempt(boolean again);
    }

    <T> CompletionStage<T> run(Step<T> step) {
        return run(step, false);
    }

    private <T> CompletionStage<T> run(Step<T> step, boolean again) {
        return step.attempt(again).exceptionallyCompose(failure -> backOff(SessionClient.unwrap(failure))
                .thenCompose(ready -> run(step, true)));
    }

    /** Fails when there is to be no further attempt. */
    private CompletionStage<?> backOff(Throwable failure) {
        if (failure instanceof ConditionFailedException) {
            if (++conflicts >= MAX_CONFLICTS) {
                return failedFuture(new IllegalStateException(
                        "Failed to save the session after " + conflicts
                                + " attempts, because other requests kept modifying it",
                        failure));
            }
            return client.pause(ThreadLocalRandom.current().nextInt(Math.min(conflicts * 2, LONGEST_PAUSE_MILLIS)));
        }
        if (!isOutage(failure) || probed || ++failures >= MAX_FAILURES) {
            return failedFuture(failure);
        }
        if (System.nanoTime() - startNanos < clientTimeout.toNanos() / 2) {
            return client.pause(LONGEST_PAUSE_MILLIS);
        }
        // One node that hangs can use up the timeout of a write. A short read tells that from a whole cluster that
        // hangs.
        probed = true;
        return client.get(
                        key,
                        SessionKeys.QUORUM.timeout(clientTimeout.dividedBy(4).plusMillis(1)))
                .exceptionallyCompose(stillDown -> failedFuture(failure));
    }

    static boolean isOutage(Throwable failure) {
        return failure instanceof UnavailableException || failure instanceof UnknownOutcomeException;
    }
}
