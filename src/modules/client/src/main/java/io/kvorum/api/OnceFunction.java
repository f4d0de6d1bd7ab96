package io.kvorum.api;

import io.kvorum.json.RenamedMembers;
import io.kvorum.recipe.OnceResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The application's function in one call of {@code once}. An interrupt or a closing client can end the call at any moment, and its
 * exception must still say whether the function has run. Thread-safe.
 */
final class OnceFunction {
    private final Supplier<? extends CompletionStage<?>> function;
    private final Conversion conversion;

    /** Completes with the function's result, or with its own exception. */
    private final Promise<OnceResult> outcome = Promise.promise();

    private volatile boolean begun;

    OnceFunction(Supplier<? extends CompletionStage<?>> function, Conversion conversion) {
        this.function = Objects.requireNonNull(function, "function");
        this.conversion = conversion;
    }

    /** Runs the function, unless its caller has left or the client is closing, which could not store the result. */
    Future<OnceResult> runOn(ApplicationThread thread, CallRunner caller) {
        return Future.fromCompletionStage(thread.run(() -> {
                    caller.requireOpen();
                    return begin();
                }))
                .compose(running -> running);
    }

    private Future<OnceResult> begin() {
        begun = true;
        try {
            CompletionStage<?> stage = Objects.requireNonNull(
                    function.get(), "The function passed to once() returned null instead of a stage");
            Future.fromCompletionStage(stage)
                    .onComplete(
                            result -> outcome.complete(new OnceResult(result, conversion::encode)),
                            thrown -> outcome.fail(
                                    thrown instanceof CompletionException && thrown.getCause() != null
                                            ? thrown.getCause()
                                            : thrown));
        } catch (Throwable thrown) {
            outcome.tryFail(thrown);
        }
        return outcome.future();
    }

    /** Converts the stored result. A failure must not look as if nothing had happened, because some caller's function has run. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the type comes from a Class<T> or a TypeRef<T>
    <T> T decode(String key, io.kvorum.version.Value stored, Type type) {
        if (stored == null || type == Void.class) {
            return null;
        }
        Conversion named = conversion.of(key);
        try {
            Object result =
                    type instanceof Class<?> plain ? named.decode(stored, plain) : named.decodeAny(stored, type);
            if (!begun && stored.isJson() && Conversion.isMapped(result)) {
                RenamedMembers.requireNone(stored.asText(), named.roundTrip(type));
            }
            return (T) result;
        } catch (RuntimeException e) {
            Future<OnceResult> own = outcome.future();
            throw new ResultNotStoredException(
                    "The function has run, but its stored result cannot be read. Use a type that the JSON mapper can"
                            + " create, such as a record, or Value.class. " + e.getMessage(),
                    own.succeeded() ? own.result().returned() : null,
                    e);
        }
    }

    /** Returns the exception for a call that has ended with this failure. */
    Throwable explain(Throwable failure) {
        Future<OnceResult> ended = outcome.future();
        if (ended.failed()) {
            return ended.cause();
        }
        if (!begun || failure instanceof ResultNotStoredException) {
            return failure;
        }
        return ended.succeeded()
                ? new ResultNotStoredException(
                        "The function has run, but the thread was interrupted or the client was closed before its result"
                                + " was known to be stored",
                        ended.result().returned(),
                        failure)
                : new UnknownOutcomeException(
                        "The client was closed while the function was running. Its result will not be stored");
    }
}
