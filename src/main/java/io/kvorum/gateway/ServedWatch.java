package io.kvorum.gateway;

import io.kvorum.bus.CoordinatorMessages.Follow;
import io.kvorum.bus.CoordinatorMessages.NextEvents;
import io.kvorum.bus.CoordinatorMessages.Unfollow;
import io.kvorum.bus.NodeBus;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/**
 * One client's watch, whose events are pulled from the coordinator. It ends when the watch protocol ends it, the caller
 * loses the right to it, the node stops, or its owner closes it. Used on one event loop.
 */
public final class ServedWatch {
    /**
     * The timeout of a bus request. The watch protocol responds within 5 seconds, so only a lost message runs into it.
     */
    private static final long ANSWER_MILLIS = 15_000;

    private final NodeBus bus;
    private final Sender sender;
    private final WatchRequest request;
    private final Future<Long> follower;
    /** Completes with the events that end the stream. */
    private final Promise<WatchEvents> end = Promise.promise();
    /** The result of the pull in progress; null between pulls. */
    private Promise<WatchEvents> pull;

    ServedWatch(NodeBus bus, Sender sender, WatchRequest request) {
        this.bus = bus;
        this.sender = sender;
        this.request = request;
        this.follower = bus.ask(new Follow(request), ANSWER_MILLIS)
                .recover(failure -> Future.failedFuture(RequestRules.asReadFailure(failure)));
        follower.onFailure(this::fail);
    }

    /** Completes when the watch has started. Fails if the protocol refuses the watch, which has then ended. */
    public Future<Void> started() {
        return follower.mapEmpty();
    }

    /** Completes when the watch has ended. Its last events may still have to be pulled. */
    public Future<Void> ended() {
        return end.future().mapEmpty();
    }

    boolean isPulling() {
        return pull != null;
    }

    /** Pulls the next events; only one pull may be in progress. Never fails: a failure becomes the last event. */
    public Future<WatchEvents> next() {
        if (end.future().isComplete()) {
            return end.future();
        }
        pull = Promise.promise();
        Future<WatchEvents> events = pull.future();
        follower.onSuccess(
                number -> bus.ask(new NextEvents(number), ANSWER_MILLIS).onComplete(this::arrived, this::fail));
        return events;
    }

    private void arrived(WatchEvents events) {
        if (end.future().isComplete()) {
            return;
        }
        try {
            WatchGateway.authorize(sender, request);
        } catch (KvorumException refused) {
            // Even a retryable refusal is final here, because the caller has to authenticate again.
            end(List.of(new WatchEvent.Failed(refused)));
            return;
        }
        if (events.last()) {
            end(events.events());
        } else {
            deliver(events);
        }
    }

    /**
     * Ends the watch, with a {@code stale} event if the failure is retryable and with an {@code error} event otherwise.
     */
    public void fail(Throwable failure) {
        KvorumException cause = InternalErrors.known("A watch", RequestRules.asReadFailure(failure));
        end(List.of(cause.code().retryable() ? new WatchEvent.Stale(cause) : new WatchEvent.Failed(cause)));
    }

    /** Ends the watch without a further event. Does nothing if the watch has already ended. */
    public void close() {
        end(List.of());
    }

    private void end(List<WatchEvent> events) {
        WatchEvents last = new WatchEvents(events, true);
        if (end.tryComplete(last)) {
            follower.onSuccess(number -> bus.ask(new Unfollow(number), ANSWER_MILLIS));
            deliver(last);
        }
    }

    private void deliver(WatchEvents events) {
        Promise<WatchEvents> waiting = pull;
        pull = null;
        if (waiting != null) {
            waiting.complete(events);
        }
    }

    /** Returns the failure in the last event, or null if that event is neither {@code stale} nor {@code error}. */
    public static KvorumException failureOrNull(WatchEvents events) {
        WatchEvent last = events.events().isEmpty()
                ? null
                : events.events().get(events.events().size() - 1);
        if (last instanceof WatchEvent.Stale stale) {
            return stale.cause();
        }
        return last instanceof WatchEvent.Failed failed ? failed.cause() : null;
    }
}
