package io.kvorum.sim.runtime;

import io.kvorum.check.Violation;
import io.kvorum.runtime.VertxContexts;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The virtual clock and event queue of a simulation. Timers, messages and disk operations are all scheduled here, and run on the caller's
 * thread, ordered by time and then FIFO.
 *
 * <p>Time stands still until a test calls {@link #advance} or {@link #runUntil}. It then jumps from one event to the next, so waiting is free
 * and a run is deterministic. To verify that, components {@link #trace} what they do, and tests compare the resulting hashes.
 */
public final class SimTime {
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    /** Vert.x catches what the listener of a future throws. It is collected here, so that it fails the run. */
    private final Queue<Throwable> listenerExceptions = new ArrayDeque<>();
    /** The time since the start of the run. It never decreases. */
    private long nowNanos;
    /** Numbers the events as they are scheduled, to break ties between those that are due at the same time. */
    private long nextSequence;
    /** The FNV-1a hash of the trace so far. */
    private long hash = 0xcbf29ce484222325L;

    private long eventCount;
    private Runnable observer = () -> {};

    /** A scheduled task. If it is cancelled, it stays in the queue and is skipped when it is due. */
    private static final class Event implements Comparable<Event> {
        private final long atNanos;
        private final long sequence;
        private final Runnable task;
        private boolean cancelled;

        Event(long atNanos, long sequence, Runnable task) {
            this.atNanos = atNanos;
            this.sequence = sequence;
            this.task = task;
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** The handle of a scheduled task. */
    @FunctionalInterface
    public interface Timer {
        void cancel();
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Schedules a task after a delay. With no delay, it runs after the tasks that are already due. */
    public Timer schedule(long delayNanos, Runnable task) {
        Event event = new Event(nowNanos + Math.max(0, delayNanos), nextSequence++, task);
        events.add(event);
        return () -> event.cancelled = true;
    }

    /**
     * Runs events until the condition holds or the timeout elapses. The condition is evaluated first, and again after every event.
     *
     * @return false if the timeout elapsed
     */
    public boolean runUntil(BooleanSupplier condition, long timeoutNanos) {
        VertxContexts.onListenerException(listenerExceptions::add);
        try {
            return processEvents(condition, nowNanos + timeoutNanos);
        } finally {
            VertxContexts.onListenerException(null);
        }
    }

    private boolean processEvents(BooleanSupplier condition, long deadlineNanos) {
        while (!condition.getAsBoolean()) {
            Event next = events.peek();
            if (next == null || next.atNanos > deadlineNanos) {
                nowNanos = deadlineNanos;
                return false;
            }
            events.poll();
            if (!next.cancelled) {
                nowNanos = Math.max(nowNanos, next.atNanos);
                eventCount++;
                next.task.run();
                rethrowListenerException();
                observer.run();
            }
        }
        return true;
    }

    private void rethrowListenerException() {
        Throwable thrown = listenerExceptions.poll();
        if (thrown != null) {
            throw thrown instanceof Violation violation
                    ? violation
                    : new Violation(Violation.Promise.NO_SURPRISE, "The listener of a future threw " + thrown, thrown);
        }
    }

    /** Sets the observer that runs after every event, replacing the previous one. */
    public void afterEachEvent(Runnable newObserver) {
        observer = newObserver;
    }

    /** Moves the clock forward without running events, as if all machines were suspended. Overdue events run at the next advance. */
    public void jumpForward(long nanos) {
        nowNanos += nanos;
    }

    /** Advances the clock, running every event that is due on the way. */
    public void advance(long nanos) {
        runUntil(() -> false, nanos);
    }

    /** Mixes the current time, a label and a detail into the trace hash. */
    public void trace(String label, long detail) {
        mix(nowNanos);
        mix(label.hashCode());
        mix(detail);
    }

    private void mix(long value) {
        for (int shift = 0; shift < 64; shift += 16) {
            hash = (hash ^ (value >>> shift & 0xffff)) * 0x100000001b3L;
        }
    }

    /** Returns the fingerprint of the run so far. Two runs of the same seed must have the same one. */
    public long traceHash() {
        return hash;
    }

    /** Returns the number of events that have run. */
    public long eventCount() {
        return eventCount;
    }
}
