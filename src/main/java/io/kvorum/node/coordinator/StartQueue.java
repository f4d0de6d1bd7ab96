package io.kvorum.node.coordinator;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.Read;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.bus.CoordinatorMessages.WriteTogether;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Keeps the turns of an overloaded event loop short. A turn that starts all that has arrived makes the next one longer
 * still, until the calls of peers time out behind it. So after a long turn only a few requests start in each,
 * and the others wait. A loop that waits for a disk or a peer turns at once, so nothing waits here for long.
 *
 * <p>As in CoDel, a burst may wait for most of its time, but a standing queue is kept short. Used on the home loop.
 */
final class StartQueue {
    static final long LONG_TURN_MILLIS = 100;

    /** No request is refused before it has waited this long. In an overload, only finishing and plain ones wait longer. */
    static final long SHORT_WAIT_MILLIS = 200;

    /** An overload begins with the refusal of a request that has waited this long. */
    private static final long LONG_WAIT_MILLIS = 1_000;

    /** An overload ends after this time without a refusal. Clients that have backed off return sooner. */
    static final long CALM_MILLIS = 3_000;

    private static final int MAX_STARTS = 4_096;

    private final Scheduler scheduler;
    private final Clock clock;
    private final int minStarts;

    /** Earliest deadline first, so that a patient burst holds up no other request. */
    private final TreeSet<Waiter> waiters = new TreeSet<>(
            Comparator.<Waiter>comparingLong(waiter -> waiter.rank).thenComparingLong(waiter -> waiter.number));

    /** No request passes one of its own key. When its turn comes, it lends that to the earlier ones, however patient they are. */
    private final Map<String, Set<Waiter>> ofKeys = new HashMap<>();

    private final long createdNanos;
    private long arrivals;
    private long lastArrivalNanos;

    /** The limit of starts in a turn. A long turn lowers it, and each request that ends adds one. */
    private int limit = MAX_STARTS;

    /** The starts since the last timed turn ended. A turn is timed only beyond {@link #minStarts}, which spares a light load the cost. */
    private int started;

    private boolean isTurnTimed;
    private long turnBeganNanos;
    private long overloadEndsNanos;

    private final class Waiter {
        final String key;
        final long number = arrivals++;
        final long arrivedNanos = clock.nanoTime();
        final Promise<Void> turn = Promise.promise();

        /** When it should start at the latest, in milliseconds since {@link #createdNanos}; 0 to go first. */
        final long rank;

        /** Whether it waits only behind its key, and so needs no room in a turn. */
        final boolean isCheap;

        Scheduler.Cancellable timer;

        Waiter(String key, long rank, boolean isCheap) {
            this.key = key;
            this.rank = rank;
            this.isCheap = isCheap;
        }

        long waitedMillis() {
            return millisSince(arrivedNanos);
        }
    }

    StartQueue(Scheduler scheduler, Clock clock, int minStarts) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.minStarts = minStarts;
        this.createdNanos = clock.nanoTime();
        this.overloadEndsNanos = createdNanos;
    }

    /**
     * Handles a client's request in this turn or a later one, or fails with OVERLOADED. What other nodes ask for has
     * begun there, and never waits. A plain read is cheap, and the window of a plain write would run out, so those
     * wait only behind their key.
     */
    <A> Future<A> start(BusMessage<?> message, Supplier<Future<A>> handler) {
        if (message instanceof Read read && (read.request().isLinearizable() || isWaiting(read.key()))) {
            boolean isCheap = !read.request().isLinearizable();
            return start(read.key(), read.request().deadlineNanos(), null, isCheap, handler);
        }
        WriteRequest write = writeOrNull(message);
        return write != null && !write.forwarded() && (!hasWindow(write) || isWaiting(write.key()))
                ? start(write.key(), write.deadlineNanos(), write, hasWindow(write), handler)
                : handler.get();
    }

    private static boolean hasWindow(WriteRequest write) {
        return write.options().contains(RequestFields.WINDOW);
    }

    private boolean isWaiting(String key) {
        return ofKeys.containsKey(key);
    }

    private <A> Future<A> start(
            String key, long deadlineNanos, WriteRequest writeOrNull, boolean isCheap, Supplier<Future<A>> handler) {
        if (waiters.isEmpty() && hasRoom()) {
            return run(handler);
        }
        // Renewals, releases and the results of once are among the writes with If-Match.
        boolean isFinishing = writeOrNull != null && writeOrNull.options().contains(RequestFields.IF_MATCH);
        // Plain writes come from bulk loaders and scripts, which rarely retry and do not slow down.
        boolean isPlain = writeOrNull != null && !writeOrNull.needsPaxos();
        boolean isUrgent = isFinishing || isCheap;
        long timeoutMillis = -millisSince(deadlineNanos);
        long patienceMillis = isOverloaded() && !isUrgent && !isPlain
                ? SHORT_WAIT_MILLIS
                : Math.max(SHORT_WAIT_MILLIS, timeoutMillis * 3 / 4);
        long dueMillis = millisSince(createdNanos) + (isUrgent ? SHORT_WAIT_MILLIS : patienceMillis);
        Waiter waiter = new Waiter(key, isFinishing && !isWaiting(key) ? 0 : dueMillis, isCheap);
        waiters.add(waiter);
        ofKeys.computeIfAbsent(key, first -> new LinkedHashSet<>()).add(waiter);
        lastArrivalNanos = waiter.arrivedNanos;
        waiter.timer = scheduler.after(patienceMillis, () -> endPatience(waiter, deadlineNanos));
        return waiter.turn.future().compose(turn -> {
            if (writeOrNull != null) {
                writeOrNull.abandonment().throwIfAbandoned();
            }
            return isCheap ? handler.get() : run(handler);
        });
    }

    private static WriteRequest writeOrNull(BusMessage<?> message) {
        if (message instanceof WriteTogether together) {
            return together.adds().get(0);
        }
        return message instanceof Write write ? write.request() : null;
    }

    private long millisSince(long nanos) {
        return NANOSECONDS.toMillis(clock.nanoTime() - nanos);
    }

    /** Whether another request may start in this turn. If not, {@link #endTurn} is due. */
    private boolean hasRoom() {
        if (started < minStarts) {
            return true;
        }
        timeTurn();
        return started < limit && !isLongTurn();
    }

    private <A> Future<A> run(Supplier<Future<A>> handler) {
        started++;
        return limit == MAX_STARTS ? handler.get() : handler.get().onComplete(ended -> raiseLimit());
    }

    private void raiseLimit() {
        limit = Math.min(limit + 1, MAX_STARTS);
    }

    private void timeTurn() {
        if (!isTurnTimed) {
            isTurnTimed = true;
            turnBeganNanos = clock.nanoTime();
            scheduler.nextTurn(this::endTurn);
        }
    }

    private boolean isLongTurn() {
        return clock.nanoTime() - turnBeganNanos > MILLISECONDS.toNanos(LONG_TURN_MILLIS);
    }

    private void endTurn() {
        if (isLongTurn()) {
            limit = Math.max(minStarts, started / 2);
        }
        started = 0;
        isTurnTimed = false;
        if (!waiters.isEmpty()) {
            timeTurn();
        }
        while (!waiters.isEmpty() && hasRoom()) {
            String key = waiters.first().key;
            startFirstOf(key);
            startCheapOf(key);
        }
    }

    private Waiter firstOf(String key) {
        return ofKeys.get(key).iterator().next();
    }

    private void startFirstOf(String key) {
        Waiter next = firstOf(key);
        remove(next);
        next.turn.complete();
    }

    /** If these waited for room, the further reads of a popular key would queue behind them for as long as the overload lasts. */
    private void startCheapOf(String key) {
        while (isWaiting(key) && firstOf(key).isCheap) {
            startFirstOf(key);
        }
    }

    private void remove(Waiter waiter) {
        waiter.timer.cancel();
        waiters.remove(waiter);
        Set<Waiter> ofKey = ofKeys.get(waiter.key);
        ofKey.remove(waiter);
        if (ofKey.isEmpty()) {
            ofKeys.remove(waiter.key);
        }
    }

    private boolean isOverloaded() {
        return overloadEndsNanos - clock.nanoTime() > 0;
    }

    /** Once no more requests come, a refusal would make room for nobody. The rest of a burst may then use all of its time. */
    private void endPatience(Waiter waiter, long deadlineNanos) {
        if (!isOverloaded() && millisSince(lastArrivalNanos) > 2 * SHORT_WAIT_MILLIS) {
            waiter.timer = scheduler.after(-millisSince(deadlineNanos), () -> refuse(waiter));
            return;
        }
        if (isOverloaded() || waiter.waitedMillis() > LONG_WAIT_MILLIS) {
            overloadEndsNanos = clock.nanoTime() + MILLISECONDS.toNanos(CALM_MILLIS);
        }
        refuse(waiter);
    }

    private void refuse(Waiter late) {
        remove(late);
        late.turn.fail(new KvorumException(
                FailureCode.OVERLOADED,
                "The node has more requests than it can start in time; try again later",
                Map.of("queuedMs", late.waitedMillis())));
        startCheapOf(late.key);
    }
}
