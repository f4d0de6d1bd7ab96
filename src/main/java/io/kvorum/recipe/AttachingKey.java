package io.kvorum.recipe;

import io.kvorum.client.GetResult;
import io.kvorum.text.Sha256;
import io.vertx.core.Future;

/**
 * A lock's key for a contender that has the secret of its detached value. The contender confirms that value as it would a reservation. But
 * the value never counts as its own, so an attempt that fails before its write leaves the secret valid.
 */
final class AttachingKey extends LockKey {
    /** Ends an {@link Acquisition}, because the secret is wrong, used or expired. */
    private static final class NotDetachedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotDetachedException() {
            super(null, null, false, false);
        }
    }

    private final String secretHash;

    private AttachingKey(Loop loop, String name, String secret, LockOptions options) {
        super(loop, name, options.forAttachment());
        this.secretHash = Sha256.hex(secret);
    }

    /**
     * Yields null unless the secret is valid. It joins no queue, because the waiters there wait for this very caller.
     *
     * @param cancelled see {@link Acquisition#cancel}
     */
    static Future<Lease> attach(Loop loop, String name, String secret, LockOptions options, Future<Void> cancelled) {
        Acquisition acquisition =
                new Acquisition(loop, new AttachingKey(loop, name, secret, options), refusal -> {}, () -> 0);
        acquisition.ask();
        cancelled.onSuccess(any -> acquisition.cancel());
        return acquisition
                .result()
                .recover(failure -> failure instanceof NotDetachedException || failure instanceof LockHeldException
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    @Override
    boolean mustReplace(GetResult read) {
        if (!hasId(read, secretHash) && !isOurs(read)) {
            throw new NotDetachedException();
        }
        return true;
    }
}
