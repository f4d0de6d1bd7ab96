package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.kvorum.api.AsyncKvorum;
import io.kvorum.api.KvorumException;
import io.kvorum.api.Watch;
import io.kvorum.api.WatchEvent;
import io.kvorum.api.WatchOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the watch that drives session events running until closed, even if the cluster is initially down. */
public final class SessionEvents implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEvents.class);
    private static final int SECONDS_AFTER_OUTAGE = 1;
    private static final int SECONDS_AFTER_REFUSAL = 60;

    private final Supplier<CompletionStage<Watch>> opener;
    private final Runnable atClose;
    private volatile Watch watch;
    private volatile boolean closed;
    private volatile boolean warned;

    private SessionEvents(Supplier<CompletionStage<Watch>> opener, Runnable atClose) {
        this.opener = opener;
        this.atClose = atClose;
    }

    static SessionEvents start(AsyncKvorum kv, String prefix, Consumer<WatchEvent> listener, Runnable atClose) {
        SessionEvents events =
                new SessionEvents(() -> kv.watch(WatchOptions.prefix(prefix).state(), listener), atClose);
        events.open();
        return events;
    }

    private void open() {
        if (closed) {
            return;
        }
        completedStage(opener)
                .thenCompose(Supplier::get)
                .thenCompose(opened -> {
                    watch = opened;
                    warned = false;
                    if (closed) {
                        opened.close();
                    }
                    return opened.ended();
                })
                .whenComplete((ended, failure) -> {
                    if (failure != null && !closed) {
                        onFailure(SessionClient.unwrap(failure));
                    }
                });
    }

    private void onFailure(Throwable failure) {
        if (StepRetries.isOutage(failure)) {
            if (!warned) {
                LOG.warn("Kvorum is unavailable, so some session events will be delayed. {}", failure.getMessage());
            }
            warned = true;
            reopenAfter(SECONDS_AFTER_OUTAGE);
        } else if (failure instanceof KvorumException) {
            LOG.error(
                    "Cannot publish events for sessions that expire or change on other servers. {}. If you do not"
                            + " need session events, set kvorum.session.events.enabled=false",
                    failure.getMessage());
            reopenAfter(SECONDS_AFTER_REFUSAL);
        } else {
            LOG.error(
                    "Stopped watching Kvorum for session changes. No more events will be published when sessions"
                            + " expire or change on other servers",
                    failure);
        }
    }

    private void reopenAfter(int seconds) {
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(this::open);
    }

    /** Stops publishing events. Closing again has no effect. */
    @Override
    public void close() {
        closed = true;
        atClose.run();
        Optional.ofNullable(watch).ifPresent(Watch::close);
    }
}
