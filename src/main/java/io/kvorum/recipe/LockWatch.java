package io.kvorum.recipe;

import io.kvorum.cluster.Backoff;
import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** Follows one lock for its waiters and observers. Used on the loop. */
final class LockWatch {
    /**
     * How long an unused watch stays open. A process often waits for the same lock again, and a new watch makes the node query replicas.
     */
    static final long LINGER_MILLIS = 10_000;

    /** The polling interval while relying on a watch, so that a lost event causes only a delay. */
    static final long LONGEST_TRUST_MILLIS = 5000;

    private final Loop loop;
    private final String key;
    private final HeldKeys keys;
    private final IntSupplier locksOfClient;
    private final Runnable whenClosed;
    private final List<Runnable> listeners = new ArrayList<>();
    private final LockPacing pacing;

    /** The state at the last event. */
    private HeldKeys.State shown;

    private Scheduler.Cancellable closing = () -> {};

    LockWatch(Loop loop, String key, HeldKeys keys, IntSupplier locksOfClient, Runnable whenClosed) {
        this.loop = loop;
        this.key = key;
        this.keys = keys;
        this.locksOfClient = locksOfClient;
        this.whenClosed = whenClosed;
        this.pacing = new LockPacing(loop);
        this.shown = keys.state(key);
        keys.add(key, this::changed);
    }

    private void changed() {
        // Free twice in a row means that the watch has skipped a short hold.
        if (shown == HeldKeys.State.FREE) {
            pacing.acquired();
        }
        shown = state();
        if (shown == HeldKeys.State.FREE) {
            pacing.released();
        }
        List.copyOf(listeners).forEach(Runnable::run);
    }

    HeldKeys.State state() {
        return keys.state(key);
    }

    /** The lock's pacing, which is kept here because it must outlast a single wait. */
    LockPacing pacing() {
        return pacing;
    }

    /** A random delay until the next poll, for a caller that relies on this watch. */
    long trustMillis() {
        long millis = new Backoff(LONGEST_TRUST_MILLIS, LONGEST_TRUST_MILLIS, loop.entropy()).delayMillis(1);
        return Math.max(millis, minPollMillis());
    }

    /** A randomized minimum time between polls of this lock, which grows with the number of locks that the client waits for. */
    long minPollMillis() {
        return loop.pollMillis(locksOfClient.getAsInt());
    }

    /** Calls the listener when the key was written or the state has changed, until the result is cancelled. */
    Scheduler.Cancellable listen(Runnable listener) {
        closing.cancel();
        listeners.add(listener);
        return () -> {
            if (listeners.remove(listener) && listeners.isEmpty()) {
                closing = loop.scheduler().after(LINGER_MILLIS, this::close);
            }
        };
    }

    private void close() {
        keys.remove(key);
        whenClosed.run();
    }
}
