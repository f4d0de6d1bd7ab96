package io.kvorum.sim.locks;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.request.QueuePlace;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.version.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks what the clients of one lock see. Under any faults, no two hold it at once and no fencing token falls. On a healthy cluster,
 * waiters also get it in their order, and without delay.
 */
final class LockHistory {
    private static final long MILLI = 1_000_000;

    /** More than a forwarded round takes on a healthy cluster. */
    static final long ROUND_NANOS = 25 * MILLI;

    private final SimCluster cluster;
    private final boolean isHealthy;
    private final List<Wait> waits = new ArrayList<>();
    private final Set<Value> usedSecrets = new HashSet<>();

    /** The latest grant that reached its client within the lease; null before the first. */
    private Grant latest;

    /** When the latest holder let go, or will lose its lease. */
    private long heldUntilNanos;

    /** When the key was released, or will expire. A reservation or a vanished waiter takes it without a holder. */
    private long takenUntilNanos;

    /**
     * One request of a waiter.
     *
     * @param sinceNanos when its caller began to wait
     * @param queueMillis how long it may wait
     */
    record Wait(String client, long sinceNanos, long sentNanos, long queueMillis) {
        long untilNanos() {
            return sentNanos + Math.min(queueMillis, QueuePlace.LONGEST_WAIT_MILLIS) * MILLI;
        }
    }

    record Grant(String client, long token, String etag, long leaseEndNanos, boolean wasQueued) {}

    LockHistory(SimCluster cluster, boolean isHealthy) {
        this.cluster = cluster;
        this.isHealthy = isHealthy;
    }

    private long now() {
        return cluster.time().nowNanos();
    }

    void began(Wait wait) {
        waits.add(wait);
    }

    void ended(Wait wait) {
        long idleNanos = now() - Math.max(takenUntilNanos, wait.sentNanos());
        if (waits.remove(wait) && isHealthy && idleNanos > 2 * ROUND_NANOS) {
            report(Promise.LOCK_IS_HANDED_OVER, wait + " has waited for " + idleNanos / MILLI + " ms at a free key");
        }
    }

    /** A write has taken the key, even if its client has vanished. */
    void taken(long ttlMillis) {
        takenUntilNanos = now() + ttlMillis * MILLI;
    }

    /** An insert has got the key. One that may not wait, or whose time is over, makes its attempt out of turn. */
    void served(Wait wait) {
        if (isHealthy && now() < wait.untilNanos()) {
            waits.stream()
                    .filter(other -> isInQueue(other) && other.sinceNanos() + ROUND_NANOS < wait.sinceNanos())
                    .findFirst()
                    .ifPresent(passed -> report(Promise.WAITERS_KEEP_ORDER, wait + " has passed " + passed));
        }
    }

    void granted(Grant grant) {
        if (latest != null && !cluster.lostVotes().mayHaveLostWrites()) {
            if (now() < heldUntilNanos) {
                report(Promise.ONE_HOLDER, grant + " came while " + latest + " was held");
            } else if (grant.token() <= latest.token()) {
                report(Promise.TOKENS_GROW, grant + " came after " + latest);
            }
        }
        latest = grant;
        heldUntilNanos = grant.leaseEndNanos();
    }

    /** A secret works once, even after its first user has released the lock. */
    void attached(Value detached, Grant grant) {
        if (!usedSecrets.add(detached) && !cluster.lostVotes().mayHaveLostWrites()) {
            report(Promise.ONE_HOLDER, grant + " has attached " + detached.asText() + " for a second time");
        }
    }

    private boolean isInQueue(Wait wait) {
        return wait.sentNanos() + ROUND_NANOS < now() && now() < wait.untilNanos();
    }

    void released(Grant grant) {
        if (grant.equals(latest)) {
            heldUntilNanos = Math.min(heldUntilNanos, now());
            takenUntilNanos = now();
        }
    }

    /** Notes a failure other than a failed condition. */
    void failed(String client, Throwable failure) {
        if (isHealthy) {
            report(Promise.NO_FAILURE_WITHOUT_FAULT, client + " heard " + failure);
        }
    }

    private void report(Promise promise, String found) {
        cluster.reportViolation(new Violation(promise, "At " + now() / MILLI + " ms, " + found));
    }
}
