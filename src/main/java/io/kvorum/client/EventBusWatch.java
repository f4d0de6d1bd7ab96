package io.kvorum.client;

import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Documents;
import io.kvorum.client.protocol.Keys;
import io.kvorum.client.watch.WatchAnswers;
import io.kvorum.client.watch.WatchTransport;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The connection of a watch to a node in the same Vert.x instance. It pulls its events by request and reply. */
final class EventBusWatch implements WatchTransport.Connection {
    private static final String OPEN = Operation.WATCH.wireName();
    static final String NEXT = OPEN + ".next";

    private final EventBusKvClient client;
    private final WatchOptions options;

    /** The handle by which the node identifies this watch; null before the first {@link #next}. */
    private Future<JsonObject> follower;
    /** The reason why the connection has ended; null until then. */
    private KvClientException end;

    private EventBusWatch(EventBusKvClient client, WatchOptions options) {
        this.client = client;
        this.options = options;
    }

    static WatchTransport over(EventBusKvClient client) {
        return new WatchTransport() {
            @Override
            public List<Node> nodes(WatchOptions watch) {
                return List.of(options -> new EventBusWatch(client, options));
            }

            @Override
            public boolean renewToken() {
                return false;
            }
        };
    }

    @Override
    public Future<List<WatchEvent>> next() {
        if (end != null) {
            return Future.failedFuture(end);
        }
        if (follower == null) {
            follower = client.ask(OPEN, message(), null, false, reply -> new JsonObject()
                    .put("follower", Answers.required(reply, "follower")));
        }
        return follower.compose(name -> client.ask(NEXT, name, WatchTransport.SILENCE, false, this::events));
    }

    /**
     * Builds the message that opens the watch.
     *
     * @throws RejectedException if the key cannot be encoded in UTF-8
     */
    private JsonObject message() {
        Keys.checkAny(options.prefix());
        JsonObject message = new JsonObject()
                .put((options.exact() ? RequestFields.KEY : RequestFields.PREFIX).name(), options.prefix())
                .put(RequestFields.VALUES.name(), options.values());
        return options.since() != null
                ? message.put(RequestFields.SINCE.name(), options.since())
                : message.put(RequestFields.STATE.name(), options.state());
    }

    private List<WatchEvent> events(JsonObject reply) {
        List<WatchEvent> events = new ArrayList<>();
        try {
            for (Object listed : reply.getJsonArray("events")) {
                JsonObject json = (JsonObject) listed;
                WatchEvent event = WatchAnswers.event(
                        Answers.required(json, "event"), json, json.getString("id"), Documents.parsed());
                if (event != null) {
                    events.add(event);
                }
            }
            if (reply.getBoolean("last", false)) {
                end = WatchAnswers.passing("The node ended the watch", null);
            }
        } catch (KvClientException lasting) {
            end = lasting;
        }
        return events;
    }

    @Override
    public void close() {
        if (follower != null) {
            // If this message fails, the node drops the follower by itself after a minute.
            follower.onSuccess(name -> client.ask(OPEN + ".close", name, null, false, reply -> reply));
        }
    }
}
