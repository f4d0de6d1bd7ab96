package io.kvorum.gateway;

import io.kvorum.bus.JsonObjects;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.port.Scheduler;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchJson;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The watches opened over the event bus. Clients pull events by request and reply, so a slow client uses no memory. The
 * bus does not report when a client is gone, so a watch that is no longer polled is dropped. Used on one context.
 */
final class BusFollowers {
    static final long ABANDONED_MILLIS = 60_000;

    private static final String FOLLOWER = "follower";

    /** The shape of the messages that name a follower. */
    static final JsonShape SHAPE =
            JsonShape.ofRequest("The message", "{\"" + FOLLOWER + "\": \"…\"}", Map.of(FOLLOWER, JsonShape.Kind.TEXT));

    private final WatchGateway watches;
    private final Scheduler scheduler;
    private final Map<String, Follower> followers = new HashMap<>();

    BusFollowers(WatchGateway watches, Scheduler scheduler) {
        this.watches = watches;
        this.scheduler = scheduler;
    }

    /** Opens a watch like {@link WatchGateway#open}, and replies with the name of its follower. */
    Future<JsonObject> open(String key, RequestOptions options) {
        ServedWatch watch = watches.open(Sender.TRUSTED, key, options);
        return watch.started().map(started -> {
            Follower follower = new Follower(watch);
            followers.put(follower.name, follower);
            follower.expectPull();
            return new JsonObject().put(FOLLOWER, follower.name);
        });
    }

    Future<JsonObject> next(JsonFields message) {
        Follower follower = followers.get(name(message));
        if (follower != null) {
            return follower.next().map(BusFollowers::reply);
        }
        // Reply with a final event instead of an error, so that the client resumes as it does after any other stream
        // that ends.
        KvorumException unknown = new KvorumException(
                FailureCode.UNAVAILABLE,
                "The watch no longer exists. It was closed, was not polled for " + ABANDONED_MILLIS / 1_000
                        + " seconds, or was lost in a node restart. Start a new watch with \"since\" to resume");
        return Future.succeededFuture(reply(new WatchEvents(List.of(new WatchEvent.Stale(unknown)), true)));
    }

    Future<JsonObject> close(JsonFields message) {
        Follower follower = followers.get(name(message));
        if (follower != null) {
            follower.drop();
        }
        return Future.succeededFuture(new JsonObject());
    }

    private static String name(JsonFields message) {
        String name = message.text(FOLLOWER);
        if (name == null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The field \"" + FOLLOWER
                            + "\" (the watch id) is missing; copy it from the reply that started the watch");
        }
        return name;
    }

    private static JsonObject reply(WatchEvents events) {
        JsonArray objects = new JsonArray();
        for (WatchEvent event : events.events()) {
            WatchJson json = WatchJson.of(event);
            JsonObject object =
                    new JsonObject().put("event", json.name()).mergeIn(JsonObjects.read("The event", json.data()));
            objects.add(event.id() == null ? object : object.put("id", event.id()));
        }
        return new JsonObject().put("events", objects).put("last", events.last());
    }

    private final class Follower {
        /** Random, so that a name from before a restart never refers to another client's watch. */
        private final String name = UUID.randomUUID().toString();

        private final ServedWatch watch;
        private Scheduler.Cancellable abandoned;

        Follower(ServedWatch watch) {
            this.watch = watch;
        }

        void expectPull() {
            abandoned = scheduler.after(ABANDONED_MILLIS, this::drop);
        }

        Future<WatchEvents> next() {
            if (watch.isPulling()) {
                throw new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        "The previous poll of this watch is still pending; send one request at a time");
            }
            abandoned.cancel();
            return watch.next().onSuccess(events -> {
                if (events.last()) {
                    drop();
                } else {
                    expectPull();
                }
            });
        }

        void drop() {
            abandoned.cancel();
            followers.remove(name);
            watch.close();
        }
    }
}
