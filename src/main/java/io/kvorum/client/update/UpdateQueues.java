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
 * Lets one client's {@link Update}s of a key take turns, because of those that race all but one must begin again. Thread-safe.
 *
 * <ol>
 *   <li>A turn only saves work. The condition of each write alone keeps updates atomic.
 *   <li>A turn that others wait for ends after its time, even if its update goes on. So a function that hangs, or that waits for
 *       another update of its key, delays the others but cannot block them.
 *   <li>A turn inherits the state that the one before has read or written only if that request was sent after the heir began to wait.
 *       The state then held during the heir's own call, as that of a linearizable read does.
 *   <li>A queue that never empties rests now and then. Another client needs time for a read and a write, and would never get it.
 * </ol>
 */
public final class UpdateQueues implements Update.Turns {
    static final int MAX_WAITING = 10_000;

    /** With the read that follows a rest, a key is then free for a quarter of the time. */
    static final int TURNS_BETWEEN_RESTS = 12;

    private static final int REST_IN_TURNS = 3;
    private static final long LONGEST_REST_MILLIS = 100;

    private final Vertx vertx;

    // All state, also that of queues and tickets, is guarded by this.
    private final Map<String, Queue> queues = new HashMap<>();
    private int waiting;

    public UpdateQueues(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Exists while a key has a turn or rests. */
    private static final class Queue {
        private final Set<Ticket> waiters = new LinkedHashSet<>();
        /** Null during a rest. */
        private Ticket holder;

        private int turns;
    }

    /** One attempt's place in a queue, and then its turn. */
    private final class Ticket implements Update.Turn {
        private final String key;
        private final Queue queue;
        private final long holdMillis;
        private final Promise<Update.Turn> granted = Promise.promise();

        /** When it began to wait, and later when its turn began. */
        private long sinceNanos = HttpTransport.nanoTime();

        /** Ends its wait, and later its turn; null for a turn that nobody waits for. */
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

        /** Cancelling runs the timer's action, which then finds nothing to do. */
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
        // On the caller's context, outside this lock, and without a stack that grows with the queue.
        next.context.runOnContext(now -> next.granted.complete(next));
    }
}
