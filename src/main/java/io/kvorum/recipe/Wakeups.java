package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.recipe.Acquisition.Hint;
import io.kvorum.recipe.HeldKeys.State;
import io.kvorum.version.HybridTimestamp;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Uses a watch to decide when a waiter retries a held lock. The waiter stops its frequent polling only while the watch itself shows the
 * lock as held. A watch can skip states, so it may never report the release by a holder that it has not seen. Used on the loop.
 */
final class Wakeups {
    private final Loop loop;
    private final Supplier<LockWatch> watches;
    private final Supplier<LockWatch> openWatch;
    private final LongConsumer askIn;

    /** Null while nobody waits for a release, so that an uncontended lock needs no watch. */
    private LockWatch watch;

    private Scheduler.Cancellable listening = () -> {};
    private State shown = State.UNKNOWN;

    /** Whether the next attempt is the first of its wait, or the first after a release. */
    private boolean untried;

    /** Whether the last attempt was at a lock that the watch had shown free. */
    private boolean racing;

    /** Whether an attempt of this wait has found the lock held. */
    private boolean refused;

    private long attemptNanos;

    /**
     * @param watches supplies the lock's watch, and opens it if necessary
     * @param openWatch supplies the watch if it is open, and otherwise null
     * @param askIn reschedules the waiter's next attempt
     */
    Wakeups(Loop loop, Supplier<LockWatch> watches, Supplier<LockWatch> openWatch, LongConsumer askIn) {
        this.loop = loop;
        this.watches = watches;
        this.openWatch = openWatch;
        this.askIn = askIn;
    }

    /** Begins a wait, and returns how long it should leave the lock to others. */
    long begin() {
        untried = true;
        refused = false;
        LockWatch open = openWatch.get();
        long millis = open == null ? 0 : open.pacing().begin(open.state() == State.FREE);
        if (millis > 0) {
            listen();
        }
        return millis;
    }

    /** Records that an attempt begins, and returns what it can expect. */
    Hint attempt() {
        attemptNanos = loop.clock().nanoTime();
        boolean mayBeFree = untried && shown != State.HELD;
        racing = untried && shown == State.FREE;
        untried = false;
        if (racing && watch.pacing().wasJustReleased()) {
            return Hint.JUST_RELEASED;
        }
        return mayBeFree ? Hint.PROBABLY_FREE : Hint.NONE;
    }

    /** Records that an attempt found the lock held, and returns the minimum pause before the next. */
    long refused() {
        listen();
        refused = true;
        if (racing) {
            watch.pacing().lost(attemptMillis());
        }
        return switch (shown) {
            case HELD -> watch.trustMillis();
            case FREE -> watch.pacing().delay();
            case UNKNOWN -> watch.minPollMillis();
        };
    }

    /** Ends a wait, and returns whether the watch has shown another holder's whole turn meanwhile. */
    boolean taken(Lease lease) {
        if (watch == null) {
            return false;
        }
        watch.pacing().won(attemptMillis(), new HybridTimestamp(lease.token()).millis(), refused);
        return watch.pacing().wasPassed();
    }

    /** Stops watching, because the last waiter has left. */
    void stop() {
        listening.cancel();
        watch = null;
        shown = State.UNKNOWN;
    }

    private void listen() {
        if (watch == null) {
            watch = watches.get();
            listening = watch.listen(this::changed);
            shown = watch.state();
        }
    }

    private void changed() {
        State before = shown;
        shown = watch.state();
        untried = shown == State.FREE;
        if (shown == State.FREE) {
            askIn.accept(watch.pacing().delay());
        } else if (shown == State.UNKNOWN) {
            long spreadMillis = (long) (loop.entropy().nextDouble() * Loop.LONGEST_BACKOFF_MILLIS);
            askIn.accept(Math.max(spreadMillis, watch.minPollMillis()));
        } else if (before != State.HELD) {
            askIn.accept(watch.trustMillis());
        }
    }

    private double attemptMillis() {
        return (double) (loop.clock().nanoTime() - attemptNanos) / 1e6;
    }
}
