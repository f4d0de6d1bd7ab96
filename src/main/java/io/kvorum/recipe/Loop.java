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
    /** Waits for a random time that grows with the number of the attempt, so that rivals get out of step. */
    Scheduler.Cancellable afterAttempt(int number, long mostMillis, Runnable next) {
        return scheduler.after(Math.min(new Backoff(10, 500, entropy).delayMillis(number), mostMillis), next);
    }
}
