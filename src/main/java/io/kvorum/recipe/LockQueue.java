package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A FIFO queue of one client's callers that wait for the same lock. Only the first contacts the cluster, because concurrent conditional
 * writes to one key defeat each other. The cluster alone decides who holds the lock. Used on the loop.
 *
 * <p>A release wakes the next local waiter before other processes can learn of it, which would starve them. The queue therefore pauses
 * after it has had the lock for a while.
 */
final class LockQueue {
    static final long LONGEST_TURN_MILLIS = 3000;

    /** Long enough for a waiting program that polls to read the key once, and to write it. */
    static final long PAUSE_MILLIS = Loop.LONGEST_BACKOFF_MILLIS + 100;

    /** A caller that returns this soon after its release continues the turn, because others have had no time to get in. */
    private static final long RETURN_MILLIS = 5;

    /** How long the queue outlives its last release. */
    static final long LINGER_MILLIS = 100;

    /** Clients that return in step can be ahead of all waiters without ever noticing them. An occasional read breaks that step. */
    private static final int RETURNS_PER_READ = 8;

    /** A timer for a wait without a limit would overflow. */
    private static final long LONGEST_TIMER_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final Loop loop;
    private final String name;
    private final Runnable whenUnused;
    private final Wakeups wakeups;

    /** The waiters behind the first, each with the timer that ends its wait. */
    private final Map<Acquisition, Scheduler.Cancellable> behind = new LinkedHashMap<>();

    /** The waiters in {@link #behind} that timed out while there was no {@link #obstacle} to report. */
    private final List<Acquisition> overdue = new ArrayList<>();

    private Acquisition first;

    /** The lease that this queue took last, until it has ended. */
    private Lease holder;

    /** Why the lock is unavailable; null until the first waiter has found out. */
    private Throwable obstacle;

    /** When this queue's current run of consecutive holders began; null if there is none. */
    private Long turnStartNanos;

    private long pauseEndNanos;
    private long freedNanos;

    /** How many callers have found this queue idle. */
    private int returns;

    private Scheduler.Cancellable leaving = () -> {};

    /** @param whenUnused runs when nobody waits for the lock or holds it any more */
    LockQueue(Loop loop, String name, Supplier<LockWatch> watch, Supplier<LockWatch> openWatch, Runnable whenUnused) {
        this.loop = loop;
        this.name = name;
        this.whenUnused = whenUnused;
        this.wakeups = new Wakeups(loop, watch, openWatch, this::wakeFirstIn);
        this.pauseEndNanos = loop.clock().nanoTime();
    }

    Future<Lease> take(LockOptions options) {
        return take(options, Promise.<Void>promise().future());
    }

    /** @param cancelled ends the wait when it succeeds; see {@link Acquisition#cancel} */
    Future<Lease> take(LockOptions options, Future<Void> cancelled) {
        boolean idle = first == null && holder == null;
        if (idle) {
            resume();
        }
        LockOptions terms = idle && returns % RETURNS_PER_READ == 0 ? options.readFirst(true) : options;
        Acquisition waiter = new Acquisition(
                loop, new LockKey(loop, name, terms), this::refused, wakeups::refused, wakeups::attempt);
        if (first == null) {
            makeFirst(waiter);
        } else {
            long millis = Math.min(waiter.leftMillis(), LONGEST_TIMER_MILLIS);
            behind.put(waiter, loop.scheduler().after(millis, () -> timeOut(waiter)));
        }
        cancelled.onSuccess(any -> cancel(waiter));
        return waiter.result().andThen(ended -> {
            if (waiter == first) {
                if (ended.succeeded()) {
                    taken(ended.result(), options);
                }
                advance();
            }
        });
    }

    private void resume() {
        leaving.cancel();
        returns++;
        long nowNanos = loop.clock().nanoTime();
        if (TimeUnit.NANOSECONDS.toMillis(nowNanos - freedNanos) > RETURN_MILLIS) {
            turnStartNanos = null;
            pauseEndNanos = nowNanos;
        }
    }

    private void cancel(Acquisition waiter) {
        if (behind.containsKey(waiter)) {
            behind.remove(waiter).cancel();
            overdue.remove(waiter);
        }
        waiter.cancel();
    }

    private void makeFirst(Acquisition waiter) {
        first = waiter;
        if (holder != null) {
            // A local holder wakes the waiter on release. The waiter still polls, because someone may delete the key.
            waiter.askIn(Loop.LONGEST_BACKOFF_MILLIS);
            return;
        }
        long delayMillis = wakeups.begin();
        if (delayMillis > 0) {
            waiter.assumeHeld();
        }
        waiter.askIn(Math.max(delayMillis, pauseLeftMillis()));
    }

    /** Overdue waiters need the result of an attempt, so the watch must not put it off. */
    private void wakeFirstIn(long millis) {
        first.wakeIn(Math.max(overdue.isEmpty() ? millis : 0, pauseLeftMillis()));
    }

    private long pauseLeftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(pauseEndNanos - loop.clock().nanoTime());
    }

    private void advance() {
        first = null;
        if (!behind.isEmpty()) {
            Acquisition next = behind.keySet().iterator().next();
            behind.remove(next).cancel();
            overdue.remove(next);
            makeFirst(next);
            return;
        }
        wakeups.stop();
        if (holder == null) {
            whenUnused.run();
        }
    }

    private void taken(Lease lease, LockOptions options) {
        boolean passed = wakeups.taken(lease);
        holder = lease;
        if (turnStartNanos == null || passed) {
            turnStartNanos = loop.clock().nanoTime();
        }
        blockedBy(new LockHeldException(name, options.holder()));
        lease.ended().onSuccess(any -> {
            if (holder == lease) {
                freed();
            }
        });
    }

    private void freed() {
        holder = null;
        obstacle = null;
        long nowNanos = loop.clock().nanoTime();
        freedNanos = nowNanos;
        if (TimeUnit.NANOSECONDS.toMillis(nowNanos - turnStartNanos) >= LONGEST_TURN_MILLIS) {
            turnStartNanos = null;
            pauseEndNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(first == null ? LockPacing.PAUSE : PAUSE_MILLIS);
        }
        if (first == null) {
            leaving = loop.scheduler().after(LINGER_MILLIS, whenUnused);
        } else {
            makeFirst(first);
        }
    }

    /** An attempt of the first waiter has failed. */
    private void refused(Throwable failure) {
        if (holder == null && failure instanceof LockHeldException) {
            turnStartNanos = null;
        }
        blockedBy(failure);
    }

    private void blockedBy(Throwable failure) {
        obstacle = failure;
        List<Acquisition> ending = List.copyOf(overdue);
        overdue.clear();
        ending.forEach(this::timeOut);
    }

    /** Fails a waiter, or keeps it until an attempt shows the reason. Reporting "held" without knowing would hide an outage. */
    private void timeOut(Acquisition waiter) {
        if (obstacle == null) {
            overdue.add(waiter);
            wakeFirstIn(0);
        } else {
            behind.remove(waiter);
            waiter.giveUp(obstacle);
        }
    }
}
