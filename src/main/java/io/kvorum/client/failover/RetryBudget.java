package io.kvorum.client.failover;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A token bucket that keeps retries from multiplying an overload, like gRPC's retry throttling. Ten calls earn one retry, and at most ten
 * retries can be saved up. Thread-safe.
 */
public final class RetryBudget {
    private static final int RETRY_COST = 10;
    private static final int CAPACITY = 10 * RETRY_COST;
    private static final long TRIAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final LongSupplier nanoTime;
    private final AtomicInteger tokens = new AtomicInteger(CAPACITY);
    private final AtomicLong nextTrialNanos;

    public RetryBudget(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.nextTrialNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** Counts a call by the application, which earns a tenth of a retry. */
    public void called() {
        deposit(1);
    }

    /** Takes back what a call has earned that an overload kept from being sent. Retries would otherwise grow with the overload. */
    public void shed() {
        tokens.updateAndGet(left -> Math.max(0, left - 1));
    }

    /** Pays for one retry, if the budget allows it. */
    public boolean tryRetry() {
        return tokens.getAndUpdate(left -> left >= RETRY_COST ? left - RETRY_COST : left) >= RETRY_COST;
    }

    /**
     * Like {@link #tryRetry}, but after a failure that load does not explain. A few trial retries per second are
     * allowed even when the budget is spent, because an application whose threads are all waiting earns no tokens.
     */
    public boolean tryRetryAfterOutage() {
        long due = nextTrialNanos.get();
        long now = nanoTime.getAsLong();
        return tryRetry() || (now - due >= 0 && nextTrialNanos.compareAndSet(due, now + TRIAL_INTERVAL_NANOS));
    }

    /**
     * Records that a retry after an outage has succeeded. This earns two more retries, so that the waiting calls follow
     * as in TCP's slow start.
     */
    public void recovered() {
        deposit(2 * RETRY_COST);
    }

    private void deposit(int amount) {
        if (tokens.get() < CAPACITY) {
            tokens.updateAndGet(left -> Math.min(CAPACITY, left + amount));
        }
    }
}
