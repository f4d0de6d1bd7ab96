package io.kvorum.replication;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * The ports that all replication code of one node uses, with helpers for deadlines.
 *
 * @param replicas calls the replicas, including the local one
 * @param listener receives events
 */
public record ReplicationPorts(Replicas replicas, Clock clock, Scheduler scheduler, ReplicationListener listener) {
    /** The deadline that lies the given number of milliseconds from now. */
    public long nanosIn(long millis) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The milliseconds left until a deadline; 0 if it has passed. */
    public long millisUntil(long deadlineNanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime()));
    }

    /** Whether a deadline has passed. */
    public boolean isOver(long deadlineNanos) {
        return deadlineNanos - clock.nanoTime() <= 0;
    }
}
