package io.kvorum.client.protocol;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.ConflictException;
import io.kvorum.client.KvClientException;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import java.lang.invoke.MethodHandles;
import java.time.Instant;
import java.util.function.Function;

/**
 * Creates the client's exceptions for its internal packages. Public constructors would become part of the API, so
 * {@link KvClientException} registers the package-private ones here when its class is initialized. Thread-safe.
 */
public final class Exceptions {
    private static volatile Constructors constructors;

    /** The constructor of {@link ConditionFailedException}. */
    @FunctionalInterface
    public interface ConditionFailed {
        ConditionFailedException create(
                Failure failure, String etag, String context, Long value, Instant expires, RateLimitAnswer refusal);
    }

    /** One constructor for each type of exception. */
    public record Constructors(
            Function<Failure, RejectedException> rejected,
            Function<Failure, ConflictException> conflict,
            ConditionFailed conditionFailed,
            Function<Failure, UnavailableException> unavailable,
            Function<Failure, UnknownOutcomeException> unknownOutcome) {}

    private Exceptions() {}

    public static void register(Constructors all) {
        constructors = all;
    }

    private static Constructors constructors() {
        if (constructors == null) {
            try {
                MethodHandles.lookup().ensureInitialized(KvClientException.class);
            } catch (IllegalAccessException e) {
                throw new LinkageError("KvClientException must be public", e);
            }
        }
        return constructors;
    }

    public static RejectedException rejected(Failure failure) {
        return constructors().rejected().apply(failure);
    }

    public static ConflictException conflict(Failure failure) {
        return constructors().conflict().apply(failure);
    }

    static ConditionFailedException conditionFailed(
            Failure failure, String etag, String context, Long value, Instant expires, RateLimitAnswer refusal) {
        return constructors().conditionFailed().create(failure, etag, context, value, expires, refusal);
    }

    public static UnavailableException unavailable(Failure failure) {
        return constructors().unavailable().apply(failure);
    }

    public static UnknownOutcomeException unknownOutcome(Failure failure) {
        return constructors().unknownOutcome().apply(failure);
    }

    /** Converts the refusal of a retry into the failure of its call, which an earlier attempt has left in doubt. */
    public static UnknownOutcomeException afterSentWrite(KvClientException refusal) {
        return unknownOutcome(Failure.ofSentWrite("A retry was rejected: " + refusal.detail())
                .from(refusal.requestId().orElse(null))
                .because(refusal));
    }
}
