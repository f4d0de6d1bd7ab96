package io.kvorum.sim.runtime;

import io.kvorum.check.Violation;
import io.kvorum.runtime.VertxContexts;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Virtual time: what is to happen, in the order of its moment and then of its making. Everything in a simulation happens
 * here, so the sequence of events is the trace of the run.
 */
public final class SimTime {
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Queue<Throwable> thrownByListeners = new ArrayDeque<>();
    private long nowNanos;
    private long made;
    private long hash = 0xcbf29ce484222325L;
    private long happened;
    private Runnable observer = () -> {};

    /** Something that is to happen. */
    private static final class Event implements Comparable<Event> {
        private final long atNanos;
        private final long number;
        private final Runnable body;
        private boolean cancelled;

        Event(long atNanos, long number, Runnable body) {
            this.atNanos = atNanos;
            this.number = number;
            this.body = body;
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    /** Calls an event off. */
    @FunctionalInterface
    public interface Cancel {
        void cancel();
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Lets something happen so much later. */
    public Cancel after(long delayNanos, Runnable body) {
        Event event = new Event(nowNanos + Math.max(0, delayNanos), made++, body);
        events.add(event);
        return () -> event.cancelled = true;
    }

    /** Lets time pass until the condition holds, at most so long; it is looked at after every event. */
    public boolean runUntil(BooleanSupplier condition, long longestNanos) {
        VertxContexts.onListenerException(thrownByListeners::add);
        try {
            return advance(condition, nowNanos + longestNanos);
        } finally {
            VertxContexts.onListenerException(null);
        }
    }

    private boolean advance(BooleanSupplier condition, long end) {
        while (!condition.getAsBoolean()) {
            Event next = events.peek();
            if (next == null || next.atNanos > end) {
                nowNanos = end;
                return false;
            }
            events.poll();
            if (!next.cancelled) {
                nowNanos = Math.max(nowNanos, next.atNanos);
                happened++;
                next.body.run();
                rethrowFromListeners();
                observer.run();
            }
        }
        return true;
    }

    private void rethrowFromListeners() {
        Throwable thrown = thrownByListeners.poll();
        if (thrown != null) {
            throw thrown instanceof Violation violation
                    ? violation
                    : new Violation(Violation.Promise.NO_SURPRISE, "The listener of a future threw " + thrown, thrown);
        }
    }

    /** Sets who looks at the cluster after every event. */
    public void afterEachEvent(Runnable other) {
        observer = other;
    }

    /** Lets time pass as if all machines were frozen: what falls due meanwhile happens afterwards. */
    public void skip(long nanos) {
        nowNanos += nanos;
    }

    /** Lets so much time pass. */
    public void run(long nanos) {
        runUntil(() -> false, nanos);
    }

    /** Takes something that happened into the trace (FNV-1a over its parts and the moment). */
    public void trace(String what, long detail) {
        mix(nowNanos);
        mix(what.hashCode());
        mix(detail);
    }

    private void mix(long value) {
        for (int shift = 0; shift < 64; shift += 16) {
            hash = (hash ^ (value >>> shift & 0xffff)) * 0x100000001b3L;
        }
    }

    /** Equal for equal runs. */
    public long traceHash() {
        return hash;
    }

    /** Events so far. */
    public long happened() {
        return happened;
    }
}
