package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One candidate's election loop: it waits for the lock, notifies the listener when the lease begins and ends, and starts over. Only
 * {@link #token} may be called outside the loop.
 */
final class Campaign {
    /** The pause after a term or a failure. It keeps a candidate whose listener always throws from spinning. */
    static final long PAUSE_MILLIS = 1000;

    /**
     * How long resigning and closing wait for the listener. It may be in {@code System.exit}, waiting for a hook that closes the candidate.
     */
    static final long LISTENER_MILLIS = 5000;

    /** Each wait is limited, because the reason for not getting the lock is reported only when the wait ends. */
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);

    private final Loop loop;
    private final String name;
    private final Supplier<LockQueue> queue;
    private final LockOptions options;
    private final LeaderListener listener;
    private final Function<Runnable, Future<Void>> callbacks;

    private volatile Lease leading;
    private Promise<Void> cancelWait = Promise.promise();

    /** The wait for the lock, or the end of a term; whichever came last. */
    private Future<Void> step = Future.succeededFuture();

    /** The last call of {@link LeaderListener#elected}. */
    private Future<Void> elected = Future.succeededFuture();

    private Scheduler.Cancellable pause = () -> {};
    private String loggedFailure = "";
    private boolean closed;

    /** @param callbacks calls the listener in order, and completes on the loop when it has returned */
    Campaign(
            Loop loop,
            String name,
            Supplier<LockQueue> queue,
            LockOptions options,
            LeaderListener listener,
            Function<Runnable, Future<Void>> callbacks) {
        this.loop = loop;
        this.name = name;
        this.queue = queue;
        this.options = options.maxWait(WAIT);
        this.listener = listener;
        this.callbacks = callbacks;
    }

    OptionalLong token() {
        Lease lease = leading;
        return lease != null && lease.isHeld() ? OptionalLong.of(lease.token()) : OptionalLong.empty();
    }

    void start() {
        Promise<Void> waited = Promise.promise();
        step = waited.future();
        cancelWait = Promise.promise();
        queue.get().take(options, cancelWait.future()).onComplete(taken -> {
            if (closed) {
                (taken.succeeded() ? taken.result().free() : Future.<Void>succeededFuture()).onComplete(waited);
                return;
            }
            waited.complete();
            if (taken.succeeded()) {
                lead(taken.result());
            } else {
                notElected(taken.cause());
            }
        });
    }

    private void lead(Lease lease) {
        leading = lease;
        loggedFailure = "";
        elected = callbacks.apply(() -> listener.elected(lease.token()));
        elected.onFailure(thrown -> {
            if (leading == lease) {
                resign("The listener threw " + thrown);
            }
        });
        lease.lost().onSuccess(reason -> {
            if (leading == lease) {
                Future<Void> returned = revoke(reason);
                step = unlessStuck(returned, returned.andThen(told -> startAfterPause()));
            }
        });
    }

    private void notElected(Throwable failure) {
        if (failure instanceof LockHeldException) {
            loggedFailure = "";
            start();
            return;
        }
        if (!failure.toString().equals(loggedFailure)) {
            loggedFailure = failure.toString();
            LOG.warn(
                    "Cannot campaign in election {}; will retry. Cause: {}",
                    PlainJson.text(name),
                    failure.getMessage());
        }
        startAfterPause();
    }

    private void startAfterPause() {
        if (!closed) {
            pause = loop.scheduler().after(PAUSE_MILLIS, this::start);
        }
    }

    /** Notifies the listener. Succeeds once both of this term's calls have returned or thrown. */
    private Future<Void> revoke(String reason) {
        leading = null;
        return Future.join(elected, callbacks.apply(() -> listener.revoked(reason)))
                .<Void>mapEmpty()
                .otherwiseEmpty();
    }

    /** Completes with the end of the term, or succeeds early if the listener does not return in time. */
    private Future<Void> unlessStuck(Future<Void> returned, Future<Void> endOfTerm) {
        Promise<Void> result = Promise.promise();
        Scheduler.Cancellable patience = loop.scheduler().after(LISTENER_MILLIS, () -> {
            LOG.warn(
                    "The listener for election {} is still running {} ms after leadership ended. This candidate will"
                            + " not renew its lease or campaign again until elected() and revoked() have returned",
                    PlainJson.text(name),
                    LISTENER_MILLIS);
            result.tryComplete();
        });
        returned.onComplete(any -> patience.cancel());
        endOfTerm.onComplete(result::tryComplete, result::tryFail);
        return result.future();
    }

    /**
     * Gives up leadership. Renewals stop at once, so that a hung listener cannot keep the lock. The listener has the rest of the lease and
     * the margin to stop its work.
     */
    Future<Void> resign(String reason) {
        Lease lease = leading;
        if (lease == null) {
            return Future.succeededFuture();
        }
        lease.stopRenewing();
        Future<Void> returned = revoke(reason);
        step = unlessStuck(returned, returned.compose(told -> lease.free()).andThen(released -> startAfterPause()));
        return step;
    }

    Future<Void> close() {
        closed = true;
        pause.cancel();
        cancelWait.tryComplete();
        return leading == null ? step.otherwiseEmpty() : resign("The candidate was closed");
    }
}
