package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetResult;
import io.kvorum.client.PutResult;
import io.kvorum.port.Scheduler;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Renews a lock, and knows until when it is held. The time counts from when the last acknowledged write was <em>sent</em>, because no node
 * can have begun to count earlier. Only {@link #isHeld} and {@link #token} may be called outside the loop.
 */
final class Lease {
    /** A node's own default deadline. */
    private static final long LONGEST_REQUEST_MILLIS = 2000;

    private final Loop loop;
    private final LockKey key;
    private final Duration length;
    private final Duration requestTimeout;
    private final long token;
    private final Promise<String> lost = Promise.promise();
    private final Promise<Void> ended = Promise.promise();

    private String etag;
    private String trouble = "";
    private Scheduler.Cancellable renewal = () -> {};
    private Scheduler.Cancellable expiry = () -> {};

    // Guarded by this, so that a lease which one thread has seen end is not prolonged by another.
    private long endNanos;
    private boolean over;

    Lease(Loop loop, LockKey key, Duration length, PutResult taken, long sentNanos) {
        this.loop = loop;
        this.key = key;
        this.length = length;
        // A node that hangs must leave time to ask another one.
        this.requestTimeout = Duration.ofMillis(Math.min(length.toMillis() / 4, LONGEST_REQUEST_MILLIS));
        // A number in the value would begin anew when the key ends. Timestamps go on growing, also after the purge.
        this.token = HybridTimestamp.parse(taken.timestamp()).packed();
        this.etag = taken.etag();
        this.endNanos = sentNanos + length.toNanos();
    }

    long token() {
        return token;
    }

    synchronized boolean isHeld() {
        return !over && loop.clock().nanoTime() - endNanos < 0;
    }

    Future<String> lost() {
        return lost.future();
    }

    /** Succeeds when the lease is lost, or its release has succeeded or failed. */
    Future<Void> ended() {
        return ended.future();
    }

    /** Plans the next renewal for when a third of the lease has passed. */
    synchronized void keep() {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - loop.clock().nanoTime());
        expiry.cancel();
        expiry = loop.scheduler()
                .after(Math.max(0, leftMillis), () -> lose("The lease was not renewed in time" + trouble));
        renewal = loop.scheduler().after(Math.max(0, leftMillis - length.toMillis() * 2 / 3), () -> renew(1));
    }

    private void renew(int attempt) {
        if (!isHeld()) {
            return;
        }
        long sentNanos = loop.clock().nanoTime();
        key.renew(etag, requestTimeout).onComplete(written -> renewed(written, sentNanos), failure -> {
            if (failure instanceof ConditionFailedException) {
                key.read(requestTimeout).onComplete(read -> changed(attempt, read), unread -> retry(attempt, unread));
            } else {
                retry(attempt, failure);
            }
        });
    }

    private synchronized void renewed(PutResult written, long sentNanos) {
        // A value without an ETag has ended already.
        if (isHeld() && written.etag() != null) {
            etag = written.etag();
            endNanos = sentNanos + length.toNanos();
            trouble = "";
            keep();
        }
    }

    private void changed(int attempt, GetResult read) {
        if (key.isOurRenewal(read)) {
            etag = read.etag();
            renew(attempt + 1);
        } else {
            lose(read.found() ? "Somebody else has taken the lock" : "The key of the lock is gone");
        }
    }

    private void retry(int attempt, Throwable failure) {
        if (isHeld()) {
            trouble = ". " + failure.getMessage();
            renewal = loop.afterAttempt(attempt, length.toMillis() / 10, () -> renew(attempt + 1));
        }
    }

    /** The key stays, because the holder may need the margin to stop its work. */
    private void lose(String reason) {
        if (end()) {
            lost.complete(reason);
            ended.complete();
        }
    }

    Future<Void> release() {
        end();
        return Future.succeededFuture()
                .compose(now -> Retries.of(() -> key.free(etag)))
                .andThen(any -> ended.tryComplete());
    }

    /** Returns whether this call ended the lease. */
    private synchronized boolean end() {
        renewal.cancel();
        expiry.cancel();
        boolean first = !over;
        over = true;
        return first;
    }
}
