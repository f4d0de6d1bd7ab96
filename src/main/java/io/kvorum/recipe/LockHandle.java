package io.kvorum.recipe;

import io.vertx.core.Future;
import java.time.Duration;

/**
 * The implementation behind a {@link KvLock}. The Vert.x cluster manager implements it; it is not intended for applications. {@link #token}
 * and {@link #isHeld} are called on any thread, and the other methods on an event loop.
 */
public interface LockHandle {
    /** See {@link KvLock#token}. */
    long token();

    /** See {@link KvLock#isHeld}. */
    boolean isHeld();

    /** See {@link KvLock#lost}. */
    Future<String> lost();

    /** See {@link KvLock#extend}. */
    Future<Boolean> extend(Duration length, Duration atLeast);

    /** See {@link KvLock#detach}. */
    default Future<String> detach(Duration ttl) {
        return Future.failedFuture(new UnsupportedOperationException(
                "A lock of the cluster manager belongs to its member. To detach a lock, acquire it with KvSharedData"));
    }

    /** See {@link KvLock#unlock}. */
    Future<Void> release();

    /** See {@link KvLock#unlockNow}. */
    Future<Void> releaseNow();
}
