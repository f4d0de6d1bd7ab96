package io.kvorum.request;

import io.kvorum.port.Clock;

/**
 * Measures what one read or write waits for, for the slow request log. It moves between event loops with its request. At worst, a late
 * callback from the previous loop misattributes some time.
 */
@SuppressWarnings("EnumOrdinal") // every request pays for this, and the arrays never leave the class
public final class Waits {
    private static final int CAUSES = Cause.values().length;

    /** Used for requests that are not timed. */
    public static final Waits NONE = new Waits(null);

    /** What a request can wait for. */
    public enum Cause {
        /** This node's storage. */
        DISK,
        /** Other nodes, once this node's storage has done its part. */
        PEER,
        /** Earlier writes of the same key. */
        KEY,
        /** The Paxos round of a read, which it may share with other requests. */
        ROUND
    }

    /** The longest wait for each cause among the reads and writes of one client request. Thread-safe. */
    public static final class Longest {
        private final Clock clock;
        /** The maximum for each cause, by ordinal; null until a read or write has finished. */
        private long[] nanos;

        public Longest(Clock clock) {
            this.clock = clock;
        }

        /** Creates the timer for another read or write. */
        public Waits next() {
            return new Waits(this);
        }

        private synchronized void offer(long[] sample) {
            if (nanos == null) {
                nanos = sample;
                return;
            }
            for (int i = 0; i < nanos.length; i++) {
                nanos[i] = Math.max(nanos[i], sample[i]);
            }
        }

        /** The longest wait for this cause among the finished reads and writes. */
        public synchronized long nanos(Cause cause) {
            return nanos == null ? 0 : nanos[cause.ordinal()];
        }
    }

    private final Longest longest;
    private final long[] nanos = new long[CAUSES];
    /** The cause of the current wait; null if the request is not waiting. */
    private Cause cause;

    /** When the current wait began. */
    private long sinceNanos;

    /** Whether timing has stopped. Always true for {@link #NONE}. */
    private boolean stopped;

    private Waits(Longest longest) {
        this.longest = longest;
        this.stopped = longest == null;
    }

    /** Ends the current wait, if any, and starts one for this cause. */
    public void waitFor(Cause next) {
        if (!stopped) {
            long now = longest.clock.nanoTime();
            Cause before = cause;
            if (before != null) {
                nanos[before.ordinal()] += now - sinceNanos;
            }
            cause = next;
            sinceNanos = now;
        }
    }

    /** Stops timing once the request has its result, because later work does not delay the client. */
    public void end() {
        if (!stopped) {
            waitFor(null);
            stopped = true;
            longest.offer(nanos);
        }
    }
}
