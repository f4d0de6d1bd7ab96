package io.kvorum.client.update;

import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.transport.ClientClock;
import io.kvorum.client.update.Update.UpdateTurn;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The per-key queues in which one client's {@link Update}s take turns. Without them, all but one of the concurrent
 * updates to a key would have to start over. Thread-safe.
 *
 * <ol>
 *   <li>Turns only save work. The condition of each write is what keeps updates atomic.
 *   <li>If other updates are waiting, a turn ends when its function exceeds a time limit. So a function that hangs, or
 *       that waits for another update of its key, delays the others but cannot block them. Requests have their own
 *       timeouts and do not count, or a client's updates would conflict with each other on a slow link.
 *   <li>A turn inherits the state that the previous turn read or wrote, but only if that request was sent after the
 *       inheriting update began to wait. The key then had that state during the update's own call, which is what a
 *       linearizable read guarantees.
 *   <li>A client that is busy with a key pauses between turns as {@link Pacing} says, so that other clients get to write.
 *   <li>The loser of a conflict keeps its turn. Otherwise a younger update would win in its place, and the loser would
 *       sit out the pause that follows, only to meet the rivals again. All calls of its function share the turn's limit.
 * </ol>
 */
public final class UpdateQueues implements Update.Turns {
    static final int MAX_WAITING = 10_000;

    /** A key that is evicted from so many is not updated often enough to need pauses. */
    private static final int MAX_PACED_KEYS = 1024;

    private final Vertx vertx;
    private final LongSupplier nanoTime;

    // All state, including that of queues and tickets, is guarded by this.
    private final Map<String, Queue> queues = new HashMap<>();
    /** The least recently used comes first. A key's pacing outlives its queue, which a loop empties after each update. */
    private final Map<String, Pacing> pacings = new LinkedHashMap<>(16, 0.75f, true);

    private int waiting;
    private long tickets;

    public UpdateQueues(Vertx vertx) {
        this(vertx, ClientClock::nanoTime);
    }

    UpdateQueues(Vertx vertx, LongSupplier nanoTime) {
        this.vertx = vertx;
        this.nanoTime = nanoTime;
    }

    /** The queue of one key. It exists while an update has the turn, or during a pause. */
    private static final class Queue {
        private final NavigableSet<Ticket> waiters =
                new TreeSet<>(Comparator.<Ticket>comparingLong(ticket -> ticket.queuedNanos)
                        .thenComparingLong(ticket -> ticket.number));
        /** The ticket that has the turn; null during a pause. */
        private Ticket holder;
    }

    /** An update's place in a queue, and then its turn. */
    private final class Ticket implements UpdateTurn {
        private final String key;
        private final Queue queue;
        private final long number = tickets++;
        private final long queuedNanos;
        private final long waitMillis;
        private final long holdMillis;
        private final Promise<UpdateTurn> granted = Promise.promise();

        /** When the ticket began to wait, and later when its latest attempt began. */
        private long sinceNanos = nanoTime.getAsLong();

        /** What all calls of the function have taken in this turn. */
        private long functionNanos;

        /** The timer that ends the wait, and later the turn; null during a turn unless its function delays another update. */
        private Timer timer;

        private boolean isInFunction;
        private long functionSinceNanos;

        private Context context;
        private Update.State inherited;

        Ticket(String key, Queue queue, long queuedNanos, long waitMillis, long holdMillis) {
            this.key = key;
            this.queue = queue;
            this.queuedNanos = queuedNanos;
            this.waitMillis = waitMillis;
            this.holdMillis = holdMillis;
        }

        @Override
        public Update.State inherited() {
            return inherited;
        }

        @Override
        public Future<Value> runFunction(Supplier<Future<Value>> function) {
            enterFunction(this);
            long calledNanos = nanoTime.getAsLong();
            return function.get().andThen(ended -> {
                functionNanos += nanoTime.getAsLong() - calledNanos;
                leaveFunction(this);
            });
        }

        @Override
        public boolean keep(long delayMillis) {
            return keepTurn(this, delayMillis);
        }

        @Override
        public boolean end(Update.State left, Update.Outcome outcome) {
            return endTurn(this, left, outcome);
        }

        long elapsedNanos() {
            return nanoTime.getAsLong() - sinceNanos;
        }

        long waitLeftMillis() {
            return waitMillis - TimeUnit.NANOSECONDS.toMillis(elapsedNanos());
        }

        /** Cancelling also runs the timer's completion handler, which then finds nothing to do. */
        void cancelTimer() {
            Timer set = timer;
            timer = null;
            if (set != null) {
                set.cancel();
            }
        }
    }

    @Override
    public synchronized Future<UpdateTurn> take(String key, long queuedNanos, long waitMillis, long holdMillis) {
        Queue queue = queues.get(key);
        long pauseMillis = 0;
        if (queue == null) {
            queue = new Queue();
            queues.put(key, queue);
            pauseMillis = takePauseMillis(key, waitMillis);
            if (pauseMillis == 0 || waiting == MAX_WAITING) {
                queue.holder = new Ticket(key, queue, queuedNanos, waitMillis, holdMillis);
                return Future.succeededFuture(queue.holder);
            }
        }
        if (waiting == MAX_WAITING) {
            return Future.failedFuture(Exceptions.unavailable(Failure.of(
                    FailureCode.OVERLOADED,
                    "The update was not applied: this client's update queue is full (" + MAX_WAITING + " waiting)."
                            + " Reduce concurrency, or use add() for counters")));
        }
        Ticket ticket = new Ticket(key, queue, queuedNanos, waitMillis, holdMillis);
        ticket.context = vertx.getOrCreateContext();
        ticket.timer = timer(waitMillis);
        queue.waiters.add(ticket);
        waiting++;
        ticket.timer.onComplete(firedOrCancelled -> giveUp(ticket));
        if (pauseMillis > 0) {
            pause(key, queue, pauseMillis);
        }
        limitTurn(queue.holder);
        return ticket.granted.future();
    }

    private Timer timer(long millis) {
        return vertx.timer(Math.max(1, millis), TimeUnit.MILLISECONDS);
    }

    private void giveUp(Ticket ticket) {
        synchronized (this) {
            if (!ticket.queue.waiters.remove(ticket)) {
                return;
            }
            waiting--;
        }
        ticket.granted.fail(Exceptions.unavailable(Failure.of(
                FailureCode.DEADLINE_EXPIRED,
                "The update was not applied: it timed out waiting behind this client's other updates to the same key."
                        + " Reduce concurrency or increase the timeout")));
    }

    private synchronized void enterFunction(Ticket holder) {
        holder.isInFunction = true;
        holder.functionSinceNanos = nanoTime.getAsLong();
        if (!holder.queue.waiters.isEmpty()) {
            limitTurn(holder);
        }
    }

    private synchronized void leaveFunction(Ticket ticket) {
        ticket.isInFunction = false;
        ticket.cancelTimer();
    }

    private void limitTurn(Ticket holder) {
        if (holder != null && holder.isInFunction && holder.timer == null) {
            long usedMillis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - holder.functionSinceNanos);
            holder.timer = timer(holder.holdMillis - usedMillis);
            holder.timer.onComplete(firedOrCancelled -> preempt(holder));
        }
    }

    private synchronized void preempt(Ticket ticket) {
        if (ticket.isInFunction) {
            endTurn(ticket, null, Update.Outcome.NONE);
        }
    }

    private synchronized boolean keepTurn(Ticket ticket, long delayMillis) {
        if (ticket.queue.holder != ticket || TimeUnit.NANOSECONDS.toMillis(ticket.functionNanos) > ticket.holdMillis) {
            return false;
        }
        long nowNanos = nanoTime.getAsLong();
        pacing(ticket.key).lost(ticket.sinceNanos, nowNanos);
        ticket.sinceNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        ticket.inherited = null;
        return true;
    }

    private synchronized boolean endTurn(Ticket ticket, Update.State left, Update.Outcome outcome) {
        Queue queue = ticket.queue;
        if (queue.holder != ticket) {
            return false;
        }
        queue.holder = null;
        ticket.cancelTimer();
        if (outcome == Update.Outcome.WON) {
            pacing(ticket.key).won(ticket.sinceNanos, nanoTime.getAsLong());
        } else if (outcome == Update.Outcome.LOST) {
            pacing(ticket.key).lost(ticket.sinceNanos, nanoTime.getAsLong());
        }
        long pauseMillis = queue.waiters.isEmpty()
                ? 0
                : takePauseMillis(ticket.key, queue.waiters.first().waitLeftMillis());
        if (pauseMillis > 0) {
            pause(ticket.key, queue, pauseMillis);
        } else {
            grantNext(ticket.key, queue, left);
        }
        return true;
    }

    private Pacing pacing(String key) {
        Pacing pacing = pacings.computeIfAbsent(key, unknown -> new Pacing(Update.ENTROPY));
        if (pacings.size() > MAX_PACED_KEYS) {
            pacings.remove(pacings.keySet().iterator().next());
        }
        return pacing;
    }

    private long takePauseMillis(String key, long waitLeftMillis) {
        Pacing pacing = pacings.get(key);
        return pacing == null ? 0 : pacing.takePauseMillis(nanoTime.getAsLong(), waitLeftMillis);
    }

    private void pause(String key, Queue queue, long millis) {
        timer(millis).onComplete(firedOrCancelled -> grantNext(key, queue, null));
    }

    private synchronized void grantNext(String key, Queue queue, Update.State left) {
        if (queue.waiters.isEmpty()) {
            queues.remove(key);
            return;
        }
        Ticket next = queue.waiters.pollFirst();
        waiting--;
        next.cancelTimer();
        next.inherited = left != null && left.sentNanos() - next.sinceNanos > 0 ? left : null;
        next.sinceNanos = nanoTime.getAsLong();
        queue.holder = next;
        // The turn is granted on the caller's context, outside this lock, and without a stack that grows with the
        // queue.
        next.context.runOnContext(now -> next.granted.complete(next));
    }
}
