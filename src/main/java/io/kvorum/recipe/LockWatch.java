package io.kvorum.recipe;

import io.kvorum.cluster.Backoff;
import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** Follows one lock for its waiters and observers. Used on the loop. */
final class LockWatch {
    /** A program that has waited for a lock will often wait again, and a new watch takes the node a round of questions. */
    static final long LINGER_MILLIS = 10_000;

    /** Who relies on a watch still asks this often, so that a lost event only delays it. */
    static final long LONGEST_TRUST_MILLIS = 5000;

    /** However many locks a client waits for, it polls once in this time on average. So its renewals still get through. */
    private static final long MILLIS_BETWEEN_POLLS = 2;

    private final Loop loop;
    private final String key;
    private final HeldKeys keys;
    private final IntSupplier locksOfClient;
    private final Runnable whenClosed;
    private final List<Runnable> listeners = new ArrayList<>();
    private final ContentionWindow contention;

    private Scheduler.Cancellable closing = () -> {};

    LockWatch(Loop loop, String key, HeldKeys keys, IntSupplier locksOfClient, Runnable whenClosed) {
        this.loop = loop;
        this.key = key;
        this.keys = keys;
        this.locksOfClient = locksOfClient;
        this.whenClosed = whenClosed;
        this.contention = new ContentionWindow(loop.entropy());
        keys.add(key, () -> List.copyOf(listeners).forEach(Runnable::run));
    }

    HeldKeys.State state() {
        return keys.state(key);
    }

    /** It is kept here because it must outlast a single wait. */
    ContentionWindow contention() {
        return contention;
    }

    /** A random time until the next question of one who relies on this watch. */
    long trustMillis() {
        long millis = new Backoff(LONGEST_TRUST_MILLIS, LONGEST_TRUST_MILLIS, loop.entropy()).delayMillis(1);
        return Math.max(millis, minPollMillis());
    }

    /** A random least time between two polls of this lock, which grows with the number of locks that the client waits for. */
    long minPollMillis() {
        return (long) ((0.5 + loop.entropy().nextDouble()) * MILLIS_BETWEEN_POLLS * locksOfClient.getAsInt());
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
