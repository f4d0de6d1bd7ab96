package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClientException;
import io.kvorum.client.PutResult;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.function.Function;

/** One caller's access to an idempotency key, whose pending entry is a lease. Used on the loop. */
final class OnceKey extends LeasedKey {
    private static final String UNKNOWN_HOLDER = "another caller";

    /** The caller's fingerprint as it is stored; null if there is none. */
    private final String digest;

    private final OnceCallers.Caller caller;

    /** Ends an {@link Acquisition}, because the function has already run. */
    static final class AlreadyDoneException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient OnceEntry entry;

        AlreadyDoneException(OnceEntry entry) {
            super(null, null, false, false);
            this.entry = entry;
        }
    }

    OnceKey(Loop loop, String key, KvOnceOptions options, OnceCallers.Caller caller) {
        super(loop, key, key, options.forLease().readFirst(!caller.isAlone()));
        this.digest = options.digest();
        this.caller = caller;
    }

    @Override
    boolean mayLapse() {
        return true;
    }

    /** An account that may only read still gets its replay. */
    @Override
    Future<PutResult> insert(Function<Value, Future<PutResult>> send) {
        return caller.claiming(super.insert(send))
                .recover(failure -> is(failure, FailureCode.FORBIDDEN)
                        ? read().compose(read -> Future.failedFuture(read.found() ? refusal(read) : failure))
                        : Future.failedFuture(failure));
    }

    static boolean is(Throwable failure, FailureCode code) {
        return failure instanceof KvClientException known && known.codeText().equals(code.code());
    }

    @Override
    Future<PutResult> claim(String etag, Duration ttl) {
        if (etag != null || caller.latestClaim().isComplete()) {
            return claimNow(etag, ttl);
        }
        // Of a burst of duplicates only the first writes, because concurrent conditional writes to one key slow each
        // other down.
        return caller.latestClaim()
                .transform(ended -> read())
                .compose(read -> read.found() && !isOurs(read) ? refuse(read) : claimNow(read.etag(), ttl));
    }

    private Future<PutResult> claimNow(String etag, Duration ttl) {
        if (etag == null && caller.hasLapsedRunner()) {
            return Future.failedFuture(inProgress(UNKNOWN_HOLDER));
        }
        // The winner of a race may have another fingerprint or be done, which even a caller that does not wait must
        // learn.
        return caller.claiming(super.claim(etag, ttl))
                .recover(failure -> failure instanceof ConditionFailedException
                        ? read().compose(this::refuse)
                        : Future.failedFuture(failure));
    }

    private Future<PutResult> refuse(GetResult read) {
        return Future.failedFuture(read.found() ? refusal(read) : inProgress(UNKNOWN_HOLDER));
    }

    @Override
    RuntimeException refusal(GetResult found) {
        OnceEntry entry = entry(found);
        return entry.isDone() ? new AlreadyDoneException(entry) : inProgress(entry.holder());
    }

    private KvInProgressException inProgress(String holder) {
        return new KvInProgressException("The function for the key " + quoted() + " is still being run by "
                + PlainJson.text(holder) + ". Try again later, or increase maxWait");
    }

    /** Returns the entry that a read has found. Throws if the key is not for this caller to use. */
    OnceEntry entry(GetResult found) {
        OnceEntry entry = OnceEntry.of(found.value());
        if (!entry.isPending() && !entry.isDone()) {
            throw new RejectedException(
                    "not_an_idempotency_key",
                    "The key " + quoted()
                            + " contains a value that once() did not write. Delete it, or use another key");
        }
        if (entry.contradicts(digest)) {
            throw new KvFingerprintMismatchException("The key " + quoted()
                    + " was first used with another fingerprint. Use a new key for a different request");
        }
        return entry;
    }

    String quoted() {
        return PlainJson.text(key);
    }

    @Override
    JsonObject ours(boolean renewed) {
        return OnceEntry.pending(super.ours(renewed), digest).document();
    }

    @Override
    boolean isOurs(GetResult read) {
        return read.found() && OnceEntry.of(read.value()).isLeaseOf(id);
    }
}
