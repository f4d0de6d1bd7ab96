package io.kvorum.client.update;

import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The per-key queues in which one client's {@link Update}s take turns. Without them, all but one of the concurrent
 * updates to a key would have to start over. Thread-safe.
 *
 * <ol>
 *   <li>Turns only save work. The condition of each write is what keeps updates atomic.
 *   <li>If other updates are waiting, a turn ends after its time limit, even if its update continues. So a function
 *       that hangs, or that waits for another update of its key, delays the others but cannot block them.
 *   <li>A turn inherits the state that the previous turn read or wrote, but only if that request was sent after the
 *       inheriting update began to wait. The key then had that state during the update's own call, which is what a
 *       linearizable read guarantees.
 *   <li>A queue that never empties pauses now and then. Otherwise another client would never get enough time for a read
 *       and a write.
 * </ol>
 */
public final class UpdateQueues implements Update.Turns {
    static final int MAX_WAITING = 10_000;

    /** Counting the read that follows a pause, this leaves a key free for a quarter of the time. */
    static final int TURNS_BETWEEN_RESTS = 12;

    private static final int REST_IN_TURNS = 3;
    private static final long LONGEST_REST_MILLIS = 100;

    private final Vertx vertx;

    // All state, including that of queues and tickets, is guarded by this.
    private final Map<String, Queue> queues = new HashMap<>();
    private int waiting;

    public UpdateQueues(Vertx vertx) {
        this.vertx = vertx;
    }

    /** The queue of one key. It exists while an update has the turn, or during a pause. */
    private static final class Queue {
        private final Set<Ticket> waiters = new LinkedHashSet<>();
        /** The ticket that has the turn; null during a pause. */
        private Ticket holder;

        private int turns;
    }

    /** One attempt's place in a queue, and then its turn. */
    private final class Ticket implements Update.Turn {
        private final String key;
        private final Queue queue;
        private final long holdMillis;
        private final Promise<Update.Turn> granted = Promise.promise();

        /** When the ticket began to wait, and later when its turn began. */
        private long sinceNanos = HttpTransport.nanoTime();

        /** The timer that ends the wait, and later the turn; null during a turn for which no other update waits. */
        private Timer timer;

        private Context context;
        private Update.State inherited;

        Ticket(String key, Queue queue, long holdMillis) {
            this.key = key;
            this.queue = queue;
            this.holdMillis = holdMillis;
        }

        @Override
        public Update.State inherited() {
            return inherited;
        }

        @Override
        public boolean end(Update.State left) {
            return endTurn(this, left);
        }

        long elapsedNanos() {
            return HttpTransport.nanoTime() - sinceNanos;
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
    public synchronized Future<Update.Turn> take(String key, long waitMillis, long holdMillis) {
        Queue queue = queues.get(key);
        if (queue == null) {
            queue = new Queue();
            queue.holder = new Ticket(key, queue, holdMillis);
            queues.put(key, queue);
            return Future.succeededFuture(queue.holder);
        }
        if (waiting == MAX_WAITING) {
            return Future.failedFuture(Exceptions.unavailable(Failure.of(
                    FailureCode.OVERLOADED,
                    "The update was not applied: this client's update queue is full (" + MAX_WAITING + " waiting)."
                            + " Reduce concurrency, or use add() for counters")));
        }
        Ticket ticket = new Ticket(key, queue, holdMillis);
        ticket.context = vertx.getOrCreateContext();
        ticket.timer = timer(waitMillis);
        queue.waiters.add(ticket);
        waiting++;
        ticket.timer.onComplete(firedOrCancelled -> giveUp(ticket));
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

    private void limitTurn(Ticket holder) {
        if (holder != null && holder.timer == null) {
            holder.timer = timer(holder.holdMillis - TimeUnit.NANOSECONDS.toMillis(holder.elapsedNanos()));
            holder.timer.onComplete(firedOrCancelled -> endTurn(holder, null));
        }
    }

    private synchronized boolean endTurn(Ticket ticket, Update.State left) {
        Queue queue = ticket.queue;
        if (queue.holder != ticket) {
            return false;
        }
        queue.holder = null;
        ticket.cancelTimer();
        if (++queue.turns % TURNS_BETWEEN_RESTS == 0 && !queue.waiters.isEmpty()) {
            long restMillis = TimeUnit.NANOSECONDS.toMillis(REST_IN_TURNS * ticket.elapsedNanos());
            timer(Math.min(restMillis, LONGEST_REST_MILLIS)).onComplete(rested -> grantNext(ticket.key, queue, null));
        } else {
            grantNext(ticket.key, queue, left);
        }
        return true;
    }

    private synchronized void grantNext(String key, Queue queue, Update.State left) {
        if (queue.waiters.isEmpty()) {
            queues.remove(key);
            return;
        }
        Ticket next = queue.waiters.iterator().next();
        queue.waiters.remove(next);
        waiting--;
        next.cancelTimer();
        next.inherited = left != null && left.sentNanos() - next.sinceNanos > 0 ? left : null;
        next.sinceNanos = HttpTransport.nanoTime();
        queue.holder = next;
        if (!queue.waiters.isEmpty()) {
            limitTurn(next);
        }
        // The turn is granted on the caller's context, outside this lock, and without a stack that grows with the
        // queue.
        next.context.runOnContext(now -> next.granted.complete(next));
    }
}
