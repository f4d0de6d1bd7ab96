package io.kvorum.api;

import io.kvorum.client.KvClientException;
import io.kvorum.failure.FailureCode;
import java.util.concurrent.TimeoutException;

/** Converts the underlying client's exceptions to this package's types. That client decides whether a write may have been applied. */
final class ExceptionTranslator {
    private static final String INTERRUPTED = "interrupted";

    private ExceptionTranslator() {}

    /** Converts a request's failure. Other exceptions, such as those from the application's own function, are returned unchanged. */
    static Throwable of(Throwable failure, boolean isWrite) {
        if (failure instanceof io.kvorum.client.UnknownOutcomeException && !isWrite) {
            return new UnavailableException(failure.getMessage());
        }
        if (failure instanceof KvClientException known) {
            return of(known);
        }
        if (failure instanceof io.kvorum.recipe.LockHeldException) {
            return new LockHeldException(failure.getMessage());
        }
        if (failure instanceof io.kvorum.recipe.KvLockLostException) {
            return new LockLostException(failure.getMessage());
        }
        if (failure instanceof io.kvorum.recipe.KvInProgressException) {
            return new InProgressException(failure.getMessage());
        }
        if (failure instanceof io.kvorum.recipe.KvFingerprintMismatchException) {
            return new FingerprintMismatchException(failure.getMessage());
        }
        if (failure instanceof io.kvorum.recipe.KvResultNotStoredException lost) {
            return new ResultNotStoredException(lost.getMessage(), lost.result(), of(lost.getCause(), true));
        }
        return failure instanceof TimeoutException ? new UnavailableException(failure.getMessage()) : failure;
    }

    static KvorumException of(KvClientException failure) {
        String code = failure.codeText();
        String message = failure.getMessage();
        String requestId = failure.requestId().orElse(null);
        if (failure instanceof io.kvorum.client.UnknownOutcomeException) {
            return new UnknownOutcomeException(code, message, requestId, failure.getCause());
        }
        if (failure instanceof io.kvorum.client.ConditionFailedException refusal) {
            return new ConditionFailedException(code, message, requestId, refusal.value(), refusal.expires());
        }
        return failure.retryable()
                ? new UnavailableException(code, message, requestId, failure.getCause())
                : new RejectedException(code, message, requestId, failure.getCause());
    }

    static KvorumException interrupted(boolean mayBeApplied, InterruptedException cause) {
        return mayBeApplied
                ? new UnknownOutcomeException(
                        INTERRUPTED,
                        "The thread was interrupted before the response arrived; the write may"
                                + " or may not have been applied",
                        null,
                        cause)
                : new UnavailableException(
                        INTERRUPTED, "The thread was interrupted; no changes were made", null, cause);
    }

    static boolean is(Throwable failure, FailureCode code) {
        return failure instanceof KvClientException known && known.codeText().equals(code.code());
    }
}
