package io.kvorum.recipe;

import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.core.shareddata.Lock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that was taken by {@link KvSharedData#lock(String, LockOptions)}. It renews its lease until it is released or lost. It belongs to
 * no thread and is not reentrant. Callable from any thread.
 */
public final class KvLock implements Lock {
    private static final Logger LOG = LoggerFactory.getLogger(KvLock.class);

    private final Confinement confinement;
    private final String name;
    private final Lease lease;
    private final Consumer<Future<Void>> finishBeforeClose;
    private volatile boolean released;

    /** @param finishBeforeClose is given each release for which the caller cannot wait */
    KvLock(Confinement confinement, String name, Lease lease, Consumer<Future<Void>> finishBeforeClose) {
        this.confinement = confinement;
        this.name = name;
        this.lease = lease;
        this.finishBeforeClose = finishBeforeClose;
        // Code that knows only the interface of Vert.x cannot ask.
        lease.lost().onSuccess(reason -> LOG.warn("The lock {} is lost: {}", Json.encode(name), reason));
    }

    /**
     * The fencing token: positive, and greater than that of every earlier holder of this lock. Send it along with each write to what the
     * lock protects, and refuse there a token that is smaller than one seen before.
     */
    public long token() {
        return lease.token();
    }

    /** Whether the lease still runs; no node is asked. Once false, it stays so. */
    public boolean isHeld() {
        return !released && lease.isHeld();
    }

    /**
     * Completes with the reason when the lock is lost. It never completes for a lock that was released before, nor once its Vert.x or
     * connection is closed.
     */
    public Future<String> lost() {
        return confinement.run(lease::lost);
    }

    /**
     * Releases the lock. It never frees the lock of a later holder, so it may be called twice, and after a loss.
     *
     * @return fails when no node confirmed it; then the lock becomes free when its lease and margin are over
     */
    public Future<Void> unlock() {
        released = true;
        return confinement.run(lease::release);
    }

    /** As {@link #unlock()}, but a failure is only logged, and only the {@code close} of a {@code KvConnection} waits for it. */
    @Override
    public void release() {
        finishBeforeClose.accept(unlockOrLog());
    }

    /** Always succeeds. */
    Future<Void> unlockOrLog() {
        return unlock().otherwise(failure -> {
            LOG.warn("The lock {} may stay taken until its lease is over: {}", Json.encode(name), failure.getMessage());
            return null;
        });
    }
}
