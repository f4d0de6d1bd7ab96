package io.kvorum.recipe;

import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Repeats what does no harm when it is applied twice. */
final class Retries {
    private static final int ATTEMPTS = 3;

    private Retries() {}

    /** Whether a failure may pass by itself, or on another node. */
    static boolean isTransient(Throwable failure) {
        return failure instanceof UnavailableException || failure instanceof UnknownOutcomeException;
    }

    /** There is no pause between the attempts, because the client turns to another node when one has failed. */
    static <T> Future<T> of(Supplier<Future<T>> idempotent) {
        Future<T> result = idempotent.get();
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            result = result.recover(failure -> isTransient(failure) ? idempotent.get() : Future.failedFuture(failure));
        }
        return result;
    }
}
