package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.recipe.HeldKeys.State;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Uses a watch to decide when a waiter retries a held lock. The waiter stops its frequent polling only while the watch itself shows the
 * lock as held. A watch can skip states, so it may never report the release by a holder that it has not seen. Used on the loop.
 */
final class Wakeups {
    private final Loop loop;
    private final Supplier<LockWatch> watches;
    private final LongConsumer askIn;

    /** Null while nobody waits for a release, so that an uncontended lock needs no watch. */
    private LockWatch watch;

    private Scheduler.Cancellable listening = () -> {};
    private State shown = State.UNKNOWN;

    /** Whether the lock was shown free, and the attempt that follows has no result yet. */
    private boolean racing;

    private long freeSinceNanos;
    private long hesitationMillis;

    /** @param askIn reschedules the waiter's next attempt */
    Wakeups(Loop loop, Supplier<LockWatch> watches, LongConsumer askIn) {
        this.loop = loop;
        this.watches = watches;
        this.askIn = askIn;
    }

    /** Records that an attempt found the lock held, and returns the minimum pause before the next. */
    long refused() {
        if (watch == null) {
            watch = watches.get();
            listening = watch.listen(this::changed);
            shown = watch.state();
        }
        if (racing) {
            racing = false;
            watch.contention().lost(Math.max(0, freeMillis() - hesitationMillis));
        }
        return switch (shown) {
            case HELD -> watch.trustMillis();
            case FREE -> watch.contention().drawMillis();
            case UNKNOWN -> watch.minPollMillis();
        };
    }

    void taken() {
        if (racing) {
            racing = false;
            watch.contention().won();
        }
    }

    /** Stops watching, because the last waiter has left. */
    void stop() {
        listening.cancel();
        watch = null;
        racing = false;
    }

    private void changed() {
        State before = shown;
        shown = watch.state();
        if (shown == State.FREE) {
            racing = true;
            freeSinceNanos = loop.clock().nanoTime();
            hesitationMillis = watch.contention().drawMillis();
            askIn.accept(hesitationMillis);
        } else if (shown == State.UNKNOWN) {
            racing = false;
            long spreadMillis = (long) (loop.entropy().nextDouble() * Loop.LONGEST_BACKOFF_MILLIS);
            askIn.accept(Math.max(spreadMillis, watch.minPollMillis()));
        } else if (before != State.HELD) {
            if (racing && freeMillis() < hesitationMillis) {
                racing = false;
                watch.contention().overtaken(freeMillis());
            }
            askIn.accept(watch.trustMillis());
        }
    }

    private long freeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(loop.clock().nanoTime() - freeSinceNanos);
    }
}
