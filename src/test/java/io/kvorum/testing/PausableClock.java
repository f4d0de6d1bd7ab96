package io.kvorum.testing;

import io.kvorum.port.Clock;

/**
 * The system clock, except that a test can pause its monotonic time. A {@code VertxScheduler} fires no timeout during a pause, no
 * matter how slow the machine is. Thread-safe.
 */
public final class PausableClock implements Clock {
    private boolean isPaused;

    /** The time that the clock reports while it is paused. */
    private long pausedAtNanos;

    /** How far the running clock is behind {@link System#nanoTime}. */
    private long lagNanos;

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public synchronized long nanoTime() {
        return isPaused ? pausedAtNanos : System.nanoTime() - lagNanos;
    }

    public synchronized void pause() {
        pausedAtNanos = nanoTime();
        isPaused = true;
    }

    public synchronized void resume() {
        long nowNanos = nanoTime();
        lagNanos = System.nanoTime() - nowNanos;
        isPaused = false;
    }

    /** Advances the monotonic time, and leaves it paused. */
    public synchronized void step(long millis) {
        pause();
        pausedAtNanos += millis * 1_000_000;
    }
}
