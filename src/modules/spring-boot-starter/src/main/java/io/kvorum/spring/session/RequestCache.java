package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What one web request has learned from the cluster. Spring Session, Spring Security and the error page each ask for the request's
 * session, and each would pay for a read, or wait for a timeout.
 */
final class RequestCache {
    /** A request that runs for long must still be able to notice a logout. */
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;

    /** Only the first id is cached, which is that of the request's cookie. */
    private String id;

    private Optional<StoredSession> session = Optional.empty();
    private long readNanos;
    private Throwable outage;

    RequestCache() {
        this(System::nanoTime);
    }

    RequestCache(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    CompletionStage<Optional<StoredSession>> read(
            String wanted, Function<String, CompletionStage<Optional<StoredSession>>> cluster) {
        if (wanted.equals(id) && (outage != null || nanoTime.getAsLong() - readNanos < MAX_AGE.toNanos())) {
            return completedFuture(session);
        }
        return unlessDown(() -> cluster.apply(wanted)).thenApply(found -> {
            id = Objects.requireNonNullElse(id, wanted);
            update(wanted, found);
            return found;
        });
    }

    void update(String changedId, Optional<StoredSession> version) {
        if (changedId.equals(id)) {
            session = version;
            readNanos = nanoTime.getAsLong();
        }
    }

    /** Fails at once when the cluster has already failed to answer this request. */
    <T> CompletionStage<T> unlessDown(Supplier<CompletionStage<T>> call) {
        if (outage != null) {
            return failedFuture(outage);
        }
        return call.get().whenComplete((result, failure) -> {
            if (StepRetries.isOutage(SessionClient.unwrap(failure))) {
                outage = SessionClient.unwrap(failure);
            }
        });
    }
}
