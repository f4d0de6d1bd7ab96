package io.kvorum.recipe;

import io.kvorum.client.GetResult;
import io.kvorum.client.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tries to take a lock until the wait is over. A lease begins only with an acknowledged write. If a write of unknown outcome turns out to
 * stand, it is written once more.
 */
final class Acquisition {
    /** Attempts after the end of the wait, while the key may be ours. Else everybody would wait for a lock that nobody uses. */
    private static final int EXTRA_ATTEMPTS = 2;

    private final Loop loop;
    private final LockKey key;
    private final LockOptions options;
    private final long startNanos;
    private final Promise<Lease> result = Promise.promise();

    private boolean mayBeOurs;
    private int extraAttempts;

    Acquisition(Loop loop, String name, LockOptions options) {
        this.loop = loop;
        this.key = new LockKey(loop, name, options);
        this.options = options;
        this.startNanos = loop.clock().nanoTime();
    }

    Future<Lease> run() {
        attempt(1);
        return result.future();
    }

    private void attempt(int number) {
        key.read(null).compose(this::take).onComplete(result::complete, failure -> failed(number, failure));
    }

    private Future<Lease> take(GetResult read) {
        long sentNanos = loop.clock().nanoTime();
        return key.take(read).compose(written -> {
            Lease lease = new Lease(loop, key, options.lease(), written, sentNanos);
            if (!lease.isHeld() || written.etag() == null) {
                return Future.failedFuture(new TimeoutException(
                        "The lease was over before the node had answered; give the lock a longer lease or margin"));
            }
            lease.keep();
            return Future.succeededFuture(lease);
        });
    }

    private void failed(int attempt, Throwable failure) {
        boolean late = failure instanceof TimeoutException;
        mayBeOurs |= late || failure instanceof UnknownOutcomeException;
        boolean mayPass = late || failure instanceof LockHeldException || Retries.isTransient(failure);
        long leftMillis = TimeUnit.MILLISECONDS.convert(
                options.maxWait().minusNanos(loop.clock().nanoTime() - startNanos));
        if (mayPass && leftMillis > 0) {
            loop.afterAttempt(attempt, leftMillis, () -> attempt(attempt + 1));
        } else if (!mayBeOurs) {
            result.fail(failure);
        } else if (mayPass && extraAttempts++ < EXTRA_ATTEMPTS) {
            attempt(attempt + 1);
        } else {
            key.free().onComplete(any -> result.fail(failure));
        }
    }
}
