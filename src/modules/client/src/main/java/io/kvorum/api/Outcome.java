package io.kvorum.api;

import io.kvorum.client.BatchOutcome;
import java.util.Optional;

/** The outcome of one {@link Operation} in a batch. */
public final class Outcome {
    private final String key;
    private final Entry entry;
    private final RateLimitDecision decision;
    private final KvorumException failure;

    Outcome(Operation.Prepared operation, BatchOutcome outcome) {
        this.key = outcome.key();
        this.entry = outcome.succeeded() ? operation.entry().apply(outcome).orElse(null) : null;
        this.decision =
                outcome.succeeded() && operation.isRateLimit() ? RateLimitDecision.of(outcome.decision()) : null;
        this.failure = outcome.succeeded() ? null : ExceptionTranslator.of(outcome.failure());
    }

    /** Returns the key of the operation. */
    public String key() {
        return key;
    }

    /** Returns whether the operation succeeded. Reading a missing key counts as a success, and so does a rate limit's refusal. */
    public boolean succeeded() {
        return failure == null;
    }

    /** Returns the exception that the operation would have thrown on its own, or empty if it succeeded. */
    public Optional<KvorumException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Returns the entry that was read, written or taken. It is empty after a delete or a rate limit, and if a read
     * or take found nothing.
     *
     * @throws KvorumException if the operation failed
     */
    public Optional<Entry> entry() {
        if (failure != null) {
            throw failure;
        }
        return Optional.ofNullable(entry);
    }

    /**
     * Returns the decision of a {@link Operation#rateLimit rate limit}.
     *
     * @throws KvorumException if the operation failed
     * @throws IllegalStateException if the operation was of another kind
     */
    public RateLimitDecision decision() {
        if (failure != null) {
            throw failure;
        }
        if (decision == null) {
            throw new IllegalStateException("Only a rate limit has a decision; use entry() for this operation");
        }
        return decision;
    }

    @Override
    public String toString() {
        return "Outcome[key=" + key + (failure == null ? "" : ", failure=" + failure) + "]";
    }
}
