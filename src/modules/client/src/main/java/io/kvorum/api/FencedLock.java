package io.kvorum.api;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * An acquired lock. Its lease is renewed in the background until it is closed or lost. It is not owned by a thread and
 * is not reentrant.
 *
 * <pre>{@code
 * try (FencedLock lock = kv.lock("report")) {
 *     reports.write(report, lock.token());
 * }
 * }</pre>
 */
public interface FencedLock extends AutoCloseable {

    /**
     * Returns the fencing token, which is greater than that of every earlier holder. Send it with each write to the
     * protected resource, which should reject any token lower than one it has already seen.
     */
    long token();

    /** Returns whether the lease is still valid, without contacting a node. Once false, it stays false. */
    boolean isHeld();

    /**
     * Returns a stage that completes with the reason when the lock is lost, including when its client is closed. It
     * never completes after a release.
     */
    CompletionStage<String> lost();

    /**
     * Renews the lock now, and replaces its {@link LockOptions#lease} and {@link LockOptions#atLeast}. Both are
     * measured from this call. This is not needed for a lock that is renewed in the background.
     *
     * @return false if the lock was lost or released
     */
    boolean extend(Duration lease, Duration atLeast);

    /**
     * Stops holding the lock, but keeps others out, so that any process can continue with {@link Kvorum#attachLock}. If the
     * cluster fails this call, the lock is released instead. In both cases, a later close does nothing.
     *
     * @param ttl how long the lock waits to be attached, from 1 ms to 365 days. No margin is added. The lock waits
     *     longer if {@link LockOptions#atLeast} has not passed by then.
     * @return the secret that attaches the lock once
     * @throws LockLostException if the lock was lost
     * @throws IllegalStateException if the lock was already closed or detached
     */
    String detach(Duration ttl);

    /** Like {@link #detach}, but does not block. If the stage is cancelled, the lock is released. */
    CompletionStage<String> detachAsync(Duration ttl);

    /**
     * Like {@link #close()}, but ignores {@link LockOptions#atLeast}. Use it after a failed job, so that another
     * process can retry immediately. It reports no loss, which would hide the job's own exception.
     */
    void closeNow();

    /**
     * Releases the lock without blocking. The stage fails if {@link #close()} would throw, or if no node confirmed the
     * release.
     */
    CompletionStage<Void> closeAsync();

    /**
     * Releases the lock and waits for the release. If no node confirms it, that is only logged, and the client retries
     * in the background until it is closed. This never releases a later holder's lock, so it is safe to call twice.
     *
     * @throws LockLostException if this is the first close, and the lock was lost before it
     */
    @Override
    void close();
}
