package io.kvorum.client;

import io.kvorum.bus.Addresses;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@link KvClient} over the event bus of one Vert.x; the messages are described at the package. */
final class EventBusKvClient implements KvClient {
    private final Vertx vertx;
    private final Addresses addresses;
    private final Duration defaultTimeout;

    EventBusKvClient(Vertx vertx, String nodeId, Duration defaultTimeout) {
        KvClientOptions.checkTimeout(defaultTimeout);
        this.vertx = vertx;
        this.addresses = new Addresses(nodeId);
        this.defaultTimeout = defaultTimeout;
    }

    @Override
    public Future<GetResult> get(String key, GetOptions options) {
        return Requests.guarded(() -> ask(
                "get",
                Messages.get(key, options),
                options.timeout(),
                false,
                reply -> reply.getBoolean("found", true) ? Answers.get(reply) : Answers.absent(key, reply)));
    }

    @Override
    public Future<PutResult> put(String key, Value value, PutOptions options) {
        return Requests.guarded(
                () -> ask("put", Messages.put(key, value, options), options.timeout(), true, Answers::put));
    }

    @Override
    public Future<PutResult> expire(String key, PutOptions options) {
        return Requests.guarded(
                () -> ask("patch", Messages.expire(key, options), options.timeout(), true, Answers::put));
    }

    @Override
    public Future<DeleteResult> delete(String key, DeleteOptions options) {
        return Requests.guarded(
                () -> ask("delete", Messages.delete(key, options), options.timeout(), true, Answers::delete));
    }

    @Override
    public Future<Value> update(String key, UnaryOperator<Value> change, PutOptions options) {
        return new Update(this, defaultTimeout, key, change, options).run();
    }

    @Override
    public Future<List<BatchOutcome>> batch(List<BatchRequest> requests) {
        return new Batches(this::send, this, defaultTimeout, requests).run();
    }

    private Future<List<JsonObject>> send(List<JsonObject> items, Duration timeout, boolean write) {
        JsonObject request = new JsonObject().put("items", new JsonArray(items));
        return ask("batch", request, timeout, write, reply -> {
            List<JsonObject> answers = new ArrayList<>();
            reply.getJsonArray("answers").forEach(answer -> answers.add((JsonObject) answer));
            return Batches.requireAll(answers, items);
        });
    }

    @Override
    public Future<KeyPage> list(ListOptions options) {
        return list(options, defaultTimeout);
    }

    private Future<KeyPage> list(ListOptions options, Duration otherwise) {
        return Requests.guarded(() -> {
            Keys.checkAny(options.prefix());
            JsonObject request = new JsonObject().put("prefix", options.prefix());
            if (options.after() != null) {
                Keys.checkAny(options.after());
                request.put("after", options.after());
            }
            if (options.limit() > 0) {
                request.put("limit", options.limit());
            }
            if (options.values()) {
                request.put("values", true);
            }
            Messages.putTimeout(request, options.timeout());
            Duration patience = options.timeout() != null ? options.timeout() : otherwise;
            return Insistence.ask(vertx, patience, left -> ask("list", request, left, false, Answers::page));
        });
    }

    @Override
    public KeyStream stream(ListOptions options) {
        Duration patience = KeyStream.patience(defaultTimeout);
        return new KeyStream(vertx, page -> list(page, patience), options);
    }

    @Override
    public Future<Long> count(String prefix) {
        return Requests.guarded(() -> {
            Keys.checkAny(prefix);
            JsonObject request = new JsonObject().put("prefix", prefix).put("count", true);
            return ask("list", request, Insistence.COUNTING, false, Answers::count);
        });
    }

    private <T> Future<T> ask(
            String operation, JsonObject request, Duration timeout, boolean write, Function<JsonObject, T> parser) {
        String address = addresses.kv(operation);
        long millis = (timeout != null ? timeout : defaultTimeout).toMillis();
        DeliveryOptions delivery = new DeliveryOptions().setSendTimeout(millis);
        return vertx.eventBus()
                .request(address, request, delivery)
                .compose(
                        reply -> Future.succeededFuture(parse(address, reply.body(), write, parser)),
                        failure -> Future.failedFuture(noReply(address, write, failure)));
    }

    private static <T> T parse(String address, Object body, boolean write, Function<JsonObject, T> parser) {
        JsonObject error;
        try {
            JsonObject reply = (JsonObject) body;
            error = reply.getJsonObject("error");
            if (error == null) {
                return parser.apply(reply);
            }
        } catch (RuntimeException e) {
            throw notDone(write, address + ": the reply is not one of Kvorum's", e);
        }
        throw Answers.failure(error, FailureCode.INTERNAL.status(), write, null);
    }

    private static KvClientException noReply(String address, boolean write, Throwable failure) {
        if (failure instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return new UnavailableException(Failure.of(
                    FailureCode.UNAVAILABLE,
                    "No node listens on " + address
                            + " in this Vert.x. A node with access.bus=false has no such address: use KvClient.http"));
        }
        return notDone(write, address + ": " + failure.getMessage(), failure);
    }

    private static KvClientException notDone(boolean write, String what, Throwable cause) {
        return write
                ? new UnknownOutcomeException(Failure.of(
                                FailureCode.OUTCOME_UNKNOWN,
                                "The write was sent and may or may not have been applied: " + what)
                        .because(cause))
                : new UnavailableException(
                        Failure.of(FailureCode.UNAVAILABLE, "The node gave no usable answer: " + what)
                                .because(cause));
    }

    /** The bus belongs to the application: nothing to free. */
    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
