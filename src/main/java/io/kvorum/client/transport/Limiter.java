package io.kvorum.client.transport;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.port.Scheduler;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the reads or the writes that one endpoint has in flight. Further calls are held in front of its {@link Outbox}, oldest first,
 * and are refused if their turn comes too late. Urgent calls count against the limit, but are never held. Confined to one context.
 */
final class Limiter {
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final int waitQueue;
    private final CallLimit limit;
    private final Backlog backlog = new Backlog();
    private final Set<Ticket> held = new LinkedHashSet<>();
    private int inFlight;
    private boolean admitsSoon;

    /** When the youngest call that was held began. */
    private double lastHeldAt = Double.NEGATIVE_INFINITY;

    /** One attempt of one call, as the limiter sees it. */
    interface Call {
        KvRequest request();

        /** The time since the call began, which may have been at another endpoint. */
        long elapsedMillis();

        long remainingMillis();

        /** Tells the attempt to enter the outbox. */
        void admitted();

        /** Tells the attempt that it has too little time left to be sent. */
        void tooLate();

        /** Tells the attempt that too many calls are already waiting. */
        void queueFull();
    }

    Limiter(KvClientOptions options, Scheduler scheduler, LongSupplier nanoTime) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.waitQueue = options.waitQueue();
        this.limit = new CallLimit(options.connections());
    }

    /** Whether the call would be sent at once, and in good time. */
    boolean hasRoomFor(Call call) {
        return hasRoom() && !isTooLate(call);
    }

    private boolean hasRoom() {
        return held.isEmpty() && inFlight < limit.get();
    }

    /**
     * After a node's refusals a call needs half of its timeout. A burst may use all of its time once no further calls come, because a
     * refusal would make room for nobody. So it may at the highest limit, where no call queues at the node.
     */
    private boolean isTooLate(Call call) {
        long now = nowMillis();
        long joinedAt = now - call.elapsedMillis();
        long left = call.remainingMillis();
        if (limit.isHalved() && left < call.elapsedMillis()) {
            return true;
        }
        boolean areCallsComing = now - lastHeldAt < backlog.latency();
        return backlog.isTooLate(joinedAt, left)
                && (backlog.isOverload(joinedAt, now) || (areCallsComing && limit.get() < limit.max()));
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    Ticket ticketFor(Call call) {
        return new Ticket(call);
    }

    /** Admits in a later task, so that all results of a batch have made room by then. */
    private void admitSoon() {
        if (admitsSoon || held.isEmpty()) {
            return;
        }
        admitsSoon = true;
        scheduler.soon(() -> {
            admitsSoon = false;
            while (!held.isEmpty() && inFlight < limit.get()) {
                Ticket first = held.iterator().next();
                held.remove(first);
                if (isTooLate(first.call)) {
                    first.call.tooLate();
                } else {
                    first.admit();
                }
            }
        });
    }

    /** The place of one attempt, from {@link #enter} until {@link #leave}. */
    final class Ticket {
        private final Call call;
        private boolean isInFlight;
        private long admittedAt;
        private double latencyBefore;
        private int inFlightBefore;

        private Ticket(Call call) {
            this.call = call;
        }

        void enter(boolean isUrgent) {
            if (isUrgent || hasRoom()) {
                admit();
            } else if (held.size() - Math.max(0, limit.max() - inFlight) >= waitQueue) {
                // The calls that a lower limit holds back do not count, so the client accepts as many calls at any
                // limit.
                call.queueFull();
            } else {
                held.add(this);
                lastHeldAt = Math.max(lastHeldAt, (double) (nowMillis() - call.elapsedMillis()));
            }
        }

        private void admit() {
            isInFlight = true;
            admittedAt = nowMillis();
            latencyBefore = backlog.latency();
            inFlightBefore = inFlight++;
            call.admitted();
        }

        boolean isHeld() {
            return held.contains(this);
        }

        /** See {@link Backlog#isOverload}. */
        boolean isInOverload() {
            return backlog.isOverload(nowMillis() - call.elapsedMillis(), nowMillis());
        }

        /** Failures are not timed, because calls that hang until their deadline say nothing about the node's queue. */
        void served() {
            long now = nowMillis();
            backlog.recordServed(now - admittedAt, latencyBefore);
            limit.recordServed(
                    call.request().needsRound(), now - admittedAt, inFlightBefore, inFlight, !held.isEmpty());
            if (held.isEmpty()) {
                backlog.recordEmpty(admittedAt);
            } else {
                backlog.recordMove(now);
            }
        }

        void overloaded() {
            limit.recordOverloaded(inFlight);
            backlog.recordRefusal(nowMillis());
        }

        void leave() {
            if (isInFlight) {
                isInFlight = false;
                inFlight--;
                admitSoon();
            } else {
                held.remove(this);
            }
        }
    }
}
