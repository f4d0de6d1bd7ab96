package io.kvorum.recipe;

import io.kvorum.client.KvClient;
import io.kvorum.client.UrgentCalls;
import io.kvorum.cluster.Backoff;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.port.RetrySettings;
import io.kvorum.port.Scheduler;

/**
 * The single thread on which locks are acquired and renewed, with its clock and timers.
 *
 * @param client is called on that thread, so its futures complete there
 */
record Loop(KvClient client, Clock clock, Scheduler scheduler, Entropy entropy) {
    static final long LONGEST_BACKOFF_MILLIS = 500;

    private static final long LONGEST_OVERLOAD_BACKOFF_MILLIS = 1000;

    /** The average time between a client's polls, however many keys it waits for. This leaves capacity for its renewals. */
    private static final long MILLIS_BETWEEN_POLLS = 2;

    Stopwatch startStopwatch() {
        return new Stopwatch(clock::machineMillis, clock::nanoTime);
    }

    /** The client for calls that renew or end a lease. */
    KvClient urgentClient() {
        return client instanceof UrgentCalls calls ? calls.urgent() : client;
    }

    boolean retriesWrites() {
        return !(client instanceof RetrySettings settings) || settings.retriesWrites();
    }

    /** Whether no retry can succeed any more. */
    boolean isClientClosed() {
        return client instanceof RetrySettings settings && settings.isClosed();
    }

    /** Schedules a retry with randomized backoff, so that contenders do not retry in lockstep. */
    Scheduler.Cancellable afterAttempt(int number, long maxMillis, Runnable next) {
        return scheduler.after(Math.min(backoffMillis(number), maxMillis), next);
    }

    long backoffMillis(int attempt) {
        return new Backoff(10, LONGEST_BACKOFF_MILLIS, entropy).delayMillis(attempt);
    }

    long overloadBackoffMillis(int attempt) {
        return new Backoff(10, LONGEST_OVERLOAD_BACKOFF_MILLIS, entropy).delayMillis(attempt);
    }

    /** A randomized minimum time between the polls of one of so many waiters. */
    long pollMillis(int waiters) {
        return (long) ((0.5 + entropy.nextDouble()) * MILLIS_BETWEEN_POLLS * waiters);
    }
}
