package io.kvorum.testing;

import io.kvorum.port.Clock;

/**
 * The system's clocks, of which a test can pause the monotonic one. A {@code VertxScheduler} fires no timeout during the pause, however
 * long the machine takes. Thread-safe.
 */
public final class PausableClock implements Clock {
    private boolean isPaused;
    private long pausedAtNanos;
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
        long shown = nanoTime();
        lagNanos = System.nanoTime() - shown;
        isPaused = false;
    }

    /** Moves the clock forward, and leaves it paused. */
    public synchronized void step(long millis) {
        pause();
        pausedAtNanos += millis * 1_000_000;
    }
}
