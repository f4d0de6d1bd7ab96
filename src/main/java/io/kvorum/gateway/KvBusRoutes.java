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
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.VertxScheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The event bus API, which offers the store to any verticle in the same Vert.x instance. A message is a JSON object
 * with the fields that {@link RequestFields} defines for its operation, and replies have the shapes of
 * {@link AnswerJson}. An error is sent as the reply {@code {"error": problem}}, unless the header {@value #FAIL} asks
 * for a failed reply instead.
 */
public final class KvBusRoutes {
    private static final String WHAT = "The message";
    private static final String FAIL = "fail";

    private final Vertx vertx;
    private final Addresses addresses;
    private final Gateway gateway;
    private final RequestRules rules;
    private final KeyRequests requests;
    private final WatchGateway watches;
    private final BusFollowers followers;
    private final List<LocalConsumer> consumers = new ArrayList<>();
    private final Promise<Void> finished = Promise.promise();
    /** The number of requests in progress, plus one for as long as new requests are accepted. */
    private int open = 1;

    /** Creates the routes, which must be created, started and stopped on the same context. */
    public KvBusRoutes(Vertx vertx, KvorumConfig config, Clock clock, FollowerLimit limit) {
        this.vertx = vertx;
        this.addresses = new Addresses(config.node().id());
        NodeBus bus = new NodeBus(new VertxBus(vertx), config.node().id());
        Scheduler scheduler = new VertxScheduler(vertx, vertx.getOrCreateContext(), clock);
        Admission unlimited = new Admission(Integer.MAX_VALUE, () -> Long.MAX_VALUE);
        this.gateway = new Gateway(bus, () -> config, clock, scheduler, unlimited);
        this.rules = ConfiguredRules.of(config);
        this.requests = new KeyRequests(gateway, rules, clock);
        this.watches = new WatchGateway(bus, gateway, clock, scheduler, limit);
        this.followers = new BusFollowers(watches, scheduler);
    }

    public void start() {
        for (Operation operation : Operation.values()) {
            JsonShape shape = JsonShape.ofRequest(
                    WHAT, operation.messageExample(), RequestFields.jsonFields(field -> field.isInMessage(operation)));
            serve(operation.wireName(), operation.isWrite(), body -> reply(operation, fields(body, shape)));
        }
        serve("watch.next", false, body -> followers.next(fields(body, BusFollowers.SHAPE)));
        serve("watch.close", false, body -> followers.close(fields(body, BusFollowers.SHAPE)));
        serve("batch", true, body -> BatchMessage.answer(body, gateway));
    }

    /** Ends all watches and long polls, like {@link WatchGateway#stop}. Other requests are still accepted. */
    public Future<Void> endFollowers() {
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
            finished.complete();
        }
    }

    private Future<JsonObject> reply(Operation operation, JsonFields members) {
        if (operation == Operation.WATCH) {
            String key = members.text(RequestFields.KEY.name());
            return followers.open(key == null ? null : rules.key(key), KeyRequests.options(operation, key, members));
        }
        Future<byte[]> answer = operation.isSingleKey()
                ? run(requests.parse(operation, members, RequestOptions.NONE))
                : gateway.list(Caller.ANYBODY, KeyRequests.options(operation, null, members))
                        .answer(() -> {});
        return answer.map(json -> JsonObjects.read("The response", json));
    }

    private Future<byte[]> run(KeyRequest request) {
        if (request.options().get(RequestFields.WAIT) == null) {
            return requests.execute(Caller.ANYBODY, request);
        }
        return watches.read(Sender.TRUSTED, request.key(), request.options(), request.timeoutMillis(), () -> {})
                .answer()
                .map(KeyRequests::encodeRead);
    }

    private void serve(String name, boolean write, Function<Object, Future<JsonObject>> work) {
        consumers.add(new LocalConsumer(
                vertx,
                addresses.kv(name),
                message -> answer(message, write, work),
                (message, refusal) -> refuse(message, write, refusal)));
    }

    private void answer(Message<Object> message, boolean write, Function<Object, Future<JsonObject>> work) {
        open++;
        Future<JsonObject> answer;
        try {
            answer = work.apply(message.body());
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
