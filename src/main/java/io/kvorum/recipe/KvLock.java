package io.kvorum.recipe;

import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.Unlockable;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock acquired with {@link KvSharedData#lock(String, LockOptions)}. It renews its lease until it is released or
 * lost. It is not owned by a thread and is not reentrant. This class is thread-safe.
 *
 * <p>{@code withLock} and {@code unlock()} wait for the release, whereas {@code release()} does not. Closing the
 * connection or Vert.x stops renewals, and only {@code isHeld()} reports that loss. {@code KvConnection.close()} waits
 * for pending releases.
 */
public final class KvLock implements Lock, Unlockable {
    private static final Logger LOG = LoggerFactory.getLogger(KvLock.class);

    private final Confinement confinement;
    private final String name;
    private final LockHandle lease;
    private final Consumer<Future<Void>> finishBeforeClose;
    private volatile boolean released;

    /** @param finishBeforeClose is given each release for which the caller cannot wait */
    KvLock(Confinement confinement, String name, LockHandle lease, Consumer<Future<Void>> finishBeforeClose) {
        this.confinement = confinement;
        this.name = name;
        this.lease = lease;
        this.finishBeforeClose = finishBeforeClose;
    }

    static KvLock of(Confinement confinement, String name, Lease lease, Consumer<Future<Void>> finishBeforeClose) {
        // Log a loss, because Vert.x's Lock interface cannot report it. A lease without renewal is meant to expire.
        if (lease.isRenewed()) {
            lease.lost().onSuccess(reason -> LOG.warn("The lock {} was lost. {}", PlainJson.text(name), reason));
        }
        return new KvLock(confinement, name, lease, finishBeforeClose);
    }

    /**
     * Returns the fencing token, which is positive and greater than that of every earlier holder of this lock. Send it
     * with each write to the protected resource, which should reject any token lower than one it has already seen.
     */
    public long token() {
        return lease.token();
    }

    /** Returns whether the lease is still valid, without contacting a node. Once false, it stays false. */
    public boolean isHeld() {
        return !released && lease.isHeld();
    }

    /**
     * Returns a future that completes with the reason when the lock is lost. It never completes after the lock has been
     * released, or its Vert.x instance or connection has been closed.
     */
    public Future<String> lost() {
        return confinement.run(lease::lost);
    }

    /**
     * Renews the lock now, and replaces its {@link LockOptions#lease()} and {@link LockOptions#atLeast()}. Both are
     * measured from this call, and may be shorter than before. The token does not change.
     *
     * @return false if the lock was lost or released. The future fails with {@link IllegalArgumentException} if a
     *     duration is out of range, or with the cluster's failure if no node confirmed the renewal. In that case,
     *     attempts continue while {@link #isHeld()}
     */
    public Future<Boolean> extend(Duration newLease, Duration atLeast) {
        return confinement.run(() -> lease.extend(newLease, atLeast));
    }

    /**
     * Stops holding the lock, but keeps others out, so that any process can continue with {@link KvSharedData#attachLock}.
     * Whatever the result, a later release does nothing.
     *
     * @param ttl how long the lock waits to be attached. No margin is added. The lock waits longer if
     *     {@link LockOptions#atLeast()} has not passed by then.
     * @return the secret that attaches the lock once. If the future fails, the lock is released instead. A lost lock
     *     fails with {@link KvLockLostException}. A released or detached one fails with {@link IllegalStateException}.
     * @throws IllegalArgumentException if the TTL is not between 1 ms and 365 days. The lock then stays held
     */
    public Future<String> detach(Duration ttl) {
        LockOptions.within("The TTL of a detached lock", ttl, Duration.ofMillis(1));
        return confinement.run(() -> lease.detach(ttl));
    }

    /**
     * Releases the lock. This never releases a later holder's lock, so it is safe to call twice. Others are still excluded
     * until {@link LockOptions#atLeast()} has elapsed, but this call does not wait for that.
     *
     * @return a future that fails with {@link KvLockLostException} if this is the first release, and the lock was lost
     *     before it. Otherwise it fails if no node confirmed the release, which is then retried until the client closes
     */
    public Future<Void> unlock() {
        released = true;
        return confinement.run(lease::release);
    }

    /**
     * Like {@link #unlock()}, but ignores {@link LockOptions#atLeast()}, so that another process can run the job
     * immediately. It reports no loss, which would hide the job's own failure.
     */
    @Override
    public Future<Void> unlockNow() {
        released = true;
        return confinement.run(lease::releaseNow);
    }

    /**
     * Like {@link #unlock()}, but only logs a failure or a loss. Nothing waits for the release except {@code KvConnection.close}.
     */
    @Override
    public void release() {
        finishBeforeClose.accept(unlockOrLog().otherwise(loss -> {
            LOG.warn("{}", loss.getMessage());
            return null;
        }));
    }

    /** Fails only with {@link KvLockLostException}. */
    Future<Void> unlockOrLog() {
        return unlock().recover(failure -> {
            if (failure instanceof KvLockLostException) {
                return Future.failedFuture(failure);
            }
            LOG.warn(
                    "Failed to release the lock {}, so it may remain held until its lease expires. Cause: {}",
                    PlainJson.text(name),
                    failure.getMessage());
            return Future.succeededFuture();
        });
    }
}
