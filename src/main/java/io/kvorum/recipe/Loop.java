package io.kvorum.recipe;

import io.kvorum.client.KvClient;
import io.kvorum.cluster.Backoff;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;

/**
 * The one thread on which locks are taken and renewed, and its time.
 *
 * @param client is called on that thread, and so answers there
 */
record Loop(KvClient client, Clock clock, Scheduler scheduler, Entropy entropy) {
    static final long LONGEST_BACKOFF_MILLIS = 500;

    /** Waits for a random time that grows with the number of the attempt, so that rivals get out of step. */
    Scheduler.Cancellable afterAttempt(int number, long maxMillis, Runnable next) {
        return scheduler.after(Math.min(backoffMillis(number), maxMillis), next);
    }

    long backoffMillis(int attempt) {
        return new Backoff(10, LONGEST_BACKOFF_MILLIS, entropy).delayMillis(attempt);
    }
}
