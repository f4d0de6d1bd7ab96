package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** This member's callers that wait for one lock, in the order in which they came. They share one acquisition at a time. */
final class LockWaiters {
    /** The next caller here would always be quicker than other processes, so the queue pauses after this time. */
    private static final long TURN_MILLIS = 3_000;

    private static final long PAUSE_MILLIS = Locks.MAX_POLL_MILLIS + 100;

    /** Timers cannot be cancelled, so a long wait is made of short ones. */
    private static final long MAX_TIMER_MILLIS = 5_000;

    private final Locks locks;
    private final LoopTimers scheduler;
    private final String name;
    private final Set<Promise<HeldLock>> waiters = new LinkedHashSet<>();

    /** The waiters whose time is up. They stay for one attempt, because "held" without asking would hide an outage. */
    private final List<Promise<HeldLock>> overdue = new ArrayList<>();

    private final Promise<Void> drained = Promise.promise();
    private Promise<Void> wakeup = Promise.promise();
    private HeldLock holder;
    private long turnStartMillis;
    private boolean isPausing;

    LockWaiters(Locks locks, LoopTimers scheduler, String name) {
        this.locks = locks;
        this.scheduler = scheduler;
        this.name = name;
        this.turnStartMillis = scheduler.monotonicMillis();
    }

    Future<HeldLock> add(long waitMillis) {
        Promise<HeldLock> waiter = Promise.promise();
        waiters.add(waiter);
        timeOutIn(waitMillis, waiter);
        return waiter.future();
    }

    /** Succeeds when nobody here waits for the lock or holds it. The queue is then used up. */
    Future<Void> drained() {
        return drained.future();
    }

    /** Acquires the lock for each waiter in turn. */
    void serve() {
        if (waiters.isEmpty()) {
            drained.complete();
        } else {
            attempt(locks.newAcquisition(name), 1);
        }
    }

    /** The lock may have become free. */
    void wake() {
        if (!isPausing) {
            wakeup.tryComplete();
        }
    }

    Future<Void> close(Throwable reason) {
        fail(List.copyOf(waiters), reason);
        wakeup.tryComplete();
        return holder == null || holder.isOver() ? drained() : holder.release();
    }

    private void timeOutIn(long millis, Promise<HeldLock> waiter) {
        if (!waiters.contains(waiter)) {
            return;
        }
        if (millis > 0) {
            long step = Math.min(millis, MAX_TIMER_MILLIS);
            scheduler.after(step).onSuccess(due -> timeOutIn(millis - step, waiter));
        } else if (holder != null && !holder.isOver()) {
            fail(List.of(waiter), locks.heldHere(name));
        } else {
            overdue.add(waiter);
            wakeup.tryComplete();
        }
    }

    private void attempt(OwnerAcquisition acquisition, int number) {
        if (waiters.isEmpty()) {
            acquisition.abandon().onComplete(abandoned -> serve());
            return;
        }
        wakeup = Promise.promise();
        locks.attempt(acquisition).onComplete(this::grant, cause -> {
            turnStartMillis = scheduler.monotonicMillis();
            if (!locks.mayPass(cause)) {
                overdue.addAll(waiters);
            }
            failOverdue(cause);
            sleep(waiters.isEmpty() ? 0 : locks.pollMillis(number)).onSuccess(due -> attempt(acquisition, number + 1));
        });
    }

    private Future<Void> sleep(long millis) {
        Promise<Void> current = wakeup;
        scheduler.after(millis).onSuccess(current::tryComplete);
        return current.future();
    }

    private void grant(HeldLock lock) {
        holder = lock;
        lock.ended().onSuccess(ended -> released());
        if (waiters.isEmpty()) {
            lock.release();
            return;
        }
        Promise<HeldLock> first = waiters.iterator().next();
        waiters.remove(first);
        overdue.remove(first);
        failOverdue(locks.heldHere(name));
        first.complete(lock);
    }

    private void released() {
        holder = null;
        if (waiters.isEmpty() || !overdue.isEmpty() || scheduler.monotonicMillis() - turnStartMillis < TURN_MILLIS) {
            serve();
            return;
        }
        isPausing = true;
        wakeup = Promise.promise();
        sleep(PAUSE_MILLIS).onSuccess(due -> {
            isPausing = false;
            turnStartMillis = scheduler.monotonicMillis();
            serve();
        });
    }

    private void failOverdue(Throwable cause) {
        List<Promise<HeldLock>> ending = List.copyOf(overdue);
        overdue.clear();
        fail(ending, cause);
    }

    private void fail(List<Promise<HeldLock>> ending, Throwable cause) {
        ending.forEach(waiters::remove);
        ending.forEach(waiter -> waiter.tryFail(cause));
    }
}
