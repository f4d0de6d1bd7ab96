package io.kvorum.gateway;

import io.kvorum.access.Caller;
import io.kvorum.bus.Addresses;
import io.kvorum.bus.ConfiguredRules;
import io.kvorum.bus.JsonObjects;
import io.kvorum.bus.LocalConsumer;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.VertxBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.KeyRequests.KeyRequest;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Abandonment;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxScheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The event bus API, which offers the store to any verticle in the same Vert.x instance. A message is a JSON object
 * with the fields that {@link RequestFields} defines for its operation, and replies have the shapes of
 * {@link AnswerJson}. An error is sent as the reply {@code {"error": problem}}, unless the header {@value #FAIL} asks
 * for a failed reply instead.
 */
public final class KvBusRoutes {
    private static final String WHAT = "The message";
    private static final String FAIL = "fail";
    private static final JsonShape CANCEL =
            JsonShape.ofRequest(WHAT, "{\"ticket\": \"…\"}", Map.of(Addresses.TICKET, JsonShape.Kind.TEXT));

    private final Vertx vertx;
    private final Context context;
    private final Clock clock;
    private final BusRelay.Slot relays;
    private final Addresses addresses;
    private final Gateway gateway;
    private final RequestRules rules;
    private final KeyRequests requests;
    private final WatchGateway watches;
    private final BusFollowers followers;
    private final QueueGateway queues;
    /** For each waiting insert that has a ticket, the task that cuts its wait short. */
    private final Map<String, Runnable> tickets = new HashMap<>();

    private final List<LocalConsumer> consumers = new ArrayList<>();
    private final Promise<Void> finished = Promise.promise();
    /** The number of requests in progress, plus one for as long as new requests are accepted. */
    private int open = 1;

    /** Creates the routes, which must be created, started and stopped on the same context. */
    public KvBusRoutes(Vertx vertx, KvorumConfig config, Clock clock, FollowerLimit limit) {
        this(vertx, config, clock, limit, new BusRelay.Slot());
    }

    /** Creates routes that pass all requests but watches to the slot's relay, while it has one. */
    public KvBusRoutes(Vertx vertx, KvorumConfig config, Clock clock, FollowerLimit limit, BusRelay.Slot relays) {
        this.context = vertx.getOrCreateContext();
        this.clock = clock;
        this.relays = relays;
        this.vertx = vertx;
        this.addresses = new Addresses(config.node().id());
        NodeBus bus = new NodeBus(new VertxBus(vertx), config.node().id());
        Scheduler scheduler = new VertxScheduler(vertx, context, clock);
        Admission unlimited = new Admission(Integer.MAX_VALUE, () -> Long.MAX_VALUE);
        this.gateway = new Gateway(bus, () -> config, clock, scheduler, unlimited);
        this.rules = ConfiguredRules.of(config);
        this.requests = new KeyRequests(gateway, rules, clock);
        this.watches = new WatchGateway(bus, gateway, clock, scheduler, limit);
        this.followers = new BusFollowers(watches, scheduler);
        this.queues = new QueueGateway(bus, clock, limit);
    }

    public void start() {
        startWithoutWatches();
        JsonShape shape = shapeOf(Operation.WATCH);
        serveWatches(Operation.WATCH.wireName(), body -> watch(fields(body, shape)));
        serveWatches("watch.next", body -> followers.next(fields(body, BusFollowers.SHAPE)));
        serveWatches("watch.close", body -> followers.close(fields(body, BusFollowers.SHAPE)));
    }

    /** Serves the requests that a relay can answer. */
    public void startWithoutWatches() {
        for (Operation operation : Operation.values()) {
            if (operation.isSingleKey()) {
                JsonShape shape = shapeOf(operation);
                serve(
                        operation.wireName(),
                        operation.isWrite(),
                        message -> run(
                                requests.parse(operation, fields(message.body(), shape), RequestOptions.NONE),
                                message));
            }
        }
        JsonShape shape = shapeOf(Operation.LIST);
        serve(
                Operation.LIST.wireName(),
                false,
                message -> list(fields(message.body(), shape), (JsonObject) message.body()));
        serve("batch", true, message -> batch(BatchMessage.items(message.body())));
        serve(Addresses.CANCEL_PUT, false, message -> cancel(fields(message.body(), CANCEL)));
    }

    private static JsonShape shapeOf(Operation operation) {
        return JsonShape.ofRequest(
                WHAT, operation.messageExample(), RequestFields.jsonFields(field -> field.isInMessage(operation)));
    }

    /** Ends all watches, long polls and waits of inserts, like {@link WatchGateway#stop}. Other requests are still accepted. */
    public Future<Void> endFollowers() {
        queues.stop();
        return watches.stop();
    }

    /**
     * Stops accepting requests. Call it after {@link #endFollowers}.
     *
     * @return completes when the requests in progress have been answered, at the latest after their {@code timeoutMs}
     */
    public Future<Void> stop() {
        consumers.forEach(LocalConsumer::unregister);
        ended();
        return finished.future();
    }

    private void ended() {
        open--;
        if (open == 0) {
            finished.tryComplete();
        }
    }

    private Future<JsonObject> watch(JsonFields members) {
        String key = members.text(RequestFields.KEY.name());
        return followers.open(key == null ? null : rules.key(key), KeyRequests.options(Operation.WATCH, key, members));
    }

    private Future<JsonObject> list(JsonFields members, JsonObject message) {
        RequestOptions options = KeyRequests.options(Operation.LIST, null, members);
        return read(() -> gateway.list(Caller.ANYBODY, options).answer(() -> {}), relay -> relay.list(message));
    }

    private Future<JsonObject> batch(JsonArray items) {
        BusRelay relay = relays.forRequest();
        return relay == null ? BatchMessage.answer(items, gateway) : here(relay.batch(items));
    }

    private Future<byte[]> execute(KeyRequest request, String ticketOrNull) {
        if (!request.options().contains(RequestFields.QUEUE)) {
            return requests.execute(Caller.ANYBODY, request);
        }
        Consumer<Runnable> whenAdmitted = cutShort -> {
            if (ticketOrNull != null) {
                tickets.put(ticketOrNull, cutShort);
            }
        };
        return requests.executeQueued(
                        Caller.ANYBODY, request, Abandonment.NEVER, insert -> queues.insert(insert, whenAdmitted))
                .andThen(ended -> tickets.remove(ticketOrNull));
    }

    /** Cuts the wait of an insert short. An unknown ticket is no error, because the insert may just have ended. */
    private Future<JsonObject> cancel(JsonFields members) {
        Runnable cutShort = tickets.get(members.text(Addresses.TICKET));
        if (cutShort != null) {
            cutShort.run();
        }
        return Future.succeededFuture(JsonObject.of("found", cutShort != null));
    }

    private Future<JsonObject> run(KeyRequest request, Message<Object> received) {
        JsonObject message = (JsonObject) received.body();
        Long waitMillis = request.options().get(RequestFields.WAIT);
        if (waitMillis == null) {
            BusRelay relay = relays.forRequest();
            return relay == null
                    ? execute(request, received.headers().get(Addresses.TICKET)).map(KvBusRoutes::parse)
                    : here(relay.key(request.operation(), message));
        }
        long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        return read(
                () -> watches.read(Sender.TRUSTED, request.key(), request.options(), request.timeoutMillis(), () -> {})
                        .answer()
                        .map(KeyRequests::encodeRead),
                relay -> relay.longPoll(message, request.options().get(RequestFields.IF_NONE_MATCH), deadlineNanos));
    }

    /** Runs a read that may take long. If a healing interrupts it, the relay takes it over. */
    private Future<JsonObject> read(Supplier<Future<byte[]>> own, Function<BusRelay, Future<JsonObject>> relayed) {
        BusRelay relay = relays.forRequest();
        if (relay != null) {
            return here(relayed.apply(relay));
        }
        return own.get().map(KvBusRoutes::parse).recover(failure -> {
            BusRelay begun = relays.forRequest();
            return begun == null ? Future.failedFuture(failure) : here(relayed.apply(begun));
        });
    }

    /** Brings a relay's result to this context. The request needs nothing more of this node, so a stop does not wait for it. */
    private Future<JsonObject> here(Future<JsonObject> relayed) {
        Promise<JsonObject> result = VertxContexts.promise(context);
        ended();
        relayed.onComplete(result);
        return result.future().andThen(done -> open++);
    }

    private static JsonObject parse(byte[] answer) {
        return JsonObjects.read("The response", answer);
    }

    private void serve(String name, boolean write, Function<Message<Object>, Future<JsonObject>> work) {
        consumers.add(new LocalConsumer(
                vertx,
                addresses.kv(name),
                message -> answer(message, write, work),
                (message, refusal) -> refuse(message, write, refusal),
                () -> relays.forRequest() != null));
    }

    private void serveWatches(String name, Function<Object, Future<JsonObject>> work) {
        consumers.add(new LocalConsumer(
                vertx,
                addresses.kv(name),
                message -> answer(message, false, received -> work.apply(received.body())),
                (message, refusal) -> refuse(message, false, refusal),
                () -> false));
    }

    private void answer(Message<Object> message, boolean write, Function<Message<Object>, Future<JsonObject>> work) {
        open++;
        Future<JsonObject> answer;
        try {
            answer = work.apply(message);
        } catch (RuntimeException e) {
            answer = Future.failedFuture(e);
        }
        answer.onComplete(done -> {
            try {
                if (done.succeeded()) {
                    message.reply(done.result());
                } else {
                    refuse(message, write, InternalErrors.known("An event bus request", done.cause()));
                }
            } finally {
                // Count the request as finished even if the reply failed, or it would keep the node from stopping.
                ended();
            }
        });
    }

    private static JsonFields fields(Object body, JsonShape shape) {
        if (body instanceof JsonObject object) {
            return JsonObjects.fields(object, shape);
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST,
                WHAT + " must be a JsonObject like " + shape.example() + ", got "
                        + (body == null ? "nothing" : "a " + body.getClass().getSimpleName()));
    }

    private static void refuse(Message<Object> message, boolean write, KvorumException failure) {
        if (Boolean.parseBoolean(message.headers().get(FAIL))) {
            message.fail(failure.code().status(), failure.code().code() + ": " + failure.getMessage());
            return;
        }
        byte[] problem = ProblemJson.encode(failure, null, write);
        message.reply(new JsonObject().put("error", PlainJson.object(Buffer.buffer(problem))));
    }
}
