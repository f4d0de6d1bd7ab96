package io.kvorum.replication;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * The world as it is seen by all that replicates at one node: the replicas, and the time that their calls may take.
 *
 * @param replicas leads to them, this node's own included
 * @param listener told of what is done
 */
public record ReplicationPorts(Replicas replicas, Clock clock, Scheduler scheduler, ReplicationListener listener) {
    /** The deadline of what may take so many milliseconds from now. */
    public long nanosIn(long millis) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Milliseconds that are left until a deadline, 0 when it is over. */
    public long millisUntil(long deadlineNanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime()));
    }

    /** Whether a deadline is over. */
    public boolean isOver(long deadlineNanos) {
        return deadlineNanos - clock.nanoTime() <= 0;
    }
}
