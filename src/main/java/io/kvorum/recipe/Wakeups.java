package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.recipe.HeldKeys.State;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Decides by a watch when a waiter that has found the lock held asks again. The waiter stops polling only while the watch itself shows
 * the lock as held: a watch skips states, so it may never tell of the release by a holder that it has not seen. Used on the loop.
 */
final class Wakeups {
    private final Loop loop;
    private final Supplier<LockWatch> watches;
    private final LongConsumer askIn;

    /** Null while nobody waits for another's release. So a lock without rivals costs no watch. */
    private LockWatch watch;

    private Scheduler.Cancellable listening = () -> {};
    private State shown = State.UNKNOWN;

    /** Whether the lock was shown free, and the attempt that follows has no result yet. */
    private boolean racing;

    private long freeSinceNanos;
    private long hesitationMillis;

    /** @param askIn moves the next attempt of the waiter */
    Wakeups(Loop loop, Supplier<LockWatch> watches, LongConsumer askIn) {
        this.loop = loop;
        this.watches = watches;
        this.askIn = askIn;
    }

    /** An attempt has found the lock held. Returns the least pause before the next one. */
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

    /** Nobody waits any more. */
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
