package io.kvorum.vertx.cluster;

import io.kvorum.recipe.LockOptions;
import java.time.Duration;

/**
 * How long a lock lasts.
 *
 * @param isExplicit whether the application chose the lease, which then outlasts the removal of its member
 * @param keptUntilMillis the end of {@link LockOptions#atLeast()}, on the monotonic clock
 */
record LockTerms(long leaseMillis, boolean isExplicit, long keptUntilMillis) {
    static final long MARGIN_MILLIS = LockOptions.DEFAULT.margin().toMillis();
    static final long NOT_KEPT = Long.MIN_VALUE;
    static final LockTerms DEFAULT = new LockTerms(LockOptions.DEFAULT.lease().toMillis(), false, NOT_KEPT);

    static LockTerms explicit(long leaseMillis) {
        return new LockTerms(leaseMillis, true, NOT_KEPT);
    }

    /** The TTL of the lock's key. */
    Duration ttl(long nowMillis) {
        return Duration.ofMillis(Math.max(nowMillis + leaseMillis + MARGIN_MILLIS, keptUntilMillis) - nowMillis);
    }
}
