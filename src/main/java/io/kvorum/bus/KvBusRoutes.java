package io.kvorum.bus;

import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.port.Clock;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ListRequest;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The store for any verticle of the same Vert.x, in JSON objects. A message may have the members that {@link
 * RequestFields} has for its operation. Replies have the shapes of {@link AnswerJson}; whatever goes wrong is a reply
 * {@code {"error": problem}}, unless the message asks for a failed one by the header {@value #FAIL}.
 */
public final class KvBusRoutes {
    private static final String WHAT = "The message";
    private static final List<RequestField<?>> LIST_OPTIONS =
            RequestFields.options(field -> field.isOn(Operation.LIST));
    private static final String FAIL = "fail";

    private final Vertx vertx;
    private final Addresses addresses;
    private final NodeBus bus;
    private final RequestRules rules;
    private final Clock clock;
    private final KeyRequests requests;
    private final List<MessageConsumer<?>> consumers = new ArrayList<>();
    private final Promise<Void> finished = Promise.promise();
    /** Requests under way, and one more for as long as others are taken. */
    private int open = 1;

    public KvBusRoutes(Vertx vertx, KvorumConfig config, Clock clock) {
        this.vertx = vertx;
        this.addresses = new Addresses(config.node().id());
        this.bus = new NodeBus(new VertxBus(vertx), config.node().id());
        this.rules = ConfiguredRules.of(config);
        this.clock = clock;
        this.requests = new KeyRequests(bus, rules, clock);
    }

    /** Starts to listen, on the caller's context, where it is stopped too. */
    public void start() {
        consumers.add(serveKey(Operation.GET, "{\"key\": \"…\"}", this::get));
        consumers.add(serveKey(Operation.PUT, "{\"key\": \"…\", \"value\": \"…\"}", requests::write));
        consumers.add(serveKey(Operation.DELETE, "{\"key\": \"…\"}", requests::write));
        consumers.add(serveKey(Operation.PATCH, "{\"key\": \"…\", \"ttl\": \"10m\"}", requests::write));
        consumers.add(serve(Operation.LIST, "{\"prefix\": \"…\"}", this::list));
        consumers.add(serveBatches());
    }

    /**
     * Takes no more requests.
     *
     * @return completes when those under way are answered, at the latest when their {@code timeoutMs} is over
     */
    public Future<Void> stop() {
        consumers.forEach(MessageConsumer::unregister);
        ended();
        return finished.future();
    }

    private void ended() {
        open--;
        if (open == 0) {
            finished.complete();
        }
    }

    private MessageConsumer<Object> serveKey(
            Operation operation, String example, Function<KeyRequests.KeyRequest, Future<byte[]>> handler) {
        return serve(operation, example, members -> handler.apply(requests.read(operation, members)));
    }

    private MessageConsumer<Object> serve(
            Operation operation, String example, Function<JsonFields, Future<byte[]>> handler) {
        JsonShape shape =
                JsonShape.ofRequest(WHAT, example, RequestFields.members(field -> field.isInMessage(operation)));
        // Of this Vert.x alone: in a clustered one another node of the same id would get every other request.
        return vertx.eventBus()
                .localConsumer(
                        addresses.kv(operation.wireName()),
                        message -> answer(message, operation.isWrite(), () -> handler.apply(fields(message, shape))
                                .map(answer -> JsonObjects.read("The answer", answer))));
    }

    private MessageConsumer<Object> serveBatches() {
        return vertx.eventBus()
                .localConsumer(
                        addresses.kv("batch"),
                        message -> answer(
                                message,
                                true,
                                () -> BatchMessage.answer(message.body(), requests, vertx.getOrCreateContext())));
    }

    private void answer(Message<Object> message, boolean write, Supplier<Future<JsonObject>> work) {
        open++;
        Future<JsonObject> answer;
        try {
            answer = work.get();
        } catch (RuntimeException e) {
            answer = Future.failedFuture(e);
        }
        answer.onComplete(done -> {
            try {
                if (done.succeeded()) {
                    message.reply(done.result());
                } else {
                    refuse(message, write, Unforeseen.known("A request over the event bus", done.cause()));
                }
            } finally {
                // Whatever became of the reply: one that never ended would keep the node from stopping.
                ended();
            }
        });
    }

    private static JsonFields fields(Message<Object> message, JsonShape shape) {
        if (message.body() instanceof JsonObject object) {
            return JsonObjects.fields(object, shape);
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST,
                WHAT + " must be a JsonObject like " + shape.example() + ", found "
                        + (message.body() == null
                                ? "nothing"
                                : "a " + message.body().getClass().getSimpleName()));
    }

    private static void refuse(Message<Object> message, boolean write, KvorumException failure) {
        if ("true".equals(message.headers().get(FAIL))) {
            message.fail(failure.code().status(), failure.code().code() + ": " + failure.getMessage());
            return;
        }
        byte[] problem = ProblemJson.encode(failure, null, write);
        message.reply(new JsonObject().put("error", new JsonObject(Buffer.buffer(problem))));
    }

    private Future<byte[]> list(JsonFields members) {
        RequestOptions options =
                RequestOptions.read(Operation.LIST, null, LIST_OPTIONS, field -> members.get(field.name()));
        return new ListWalk(bus, rules, clock, options, List.of(ListRequest.prefix(options))).answer(() -> {});
    }

    private Future<byte[]> get(KeyRequests.KeyRequest request) {
        return requests.get(request).map(answer -> {
            String context = answer.contextOrNull();
            return AnswerJson.isFound(answer)
                    ? AnswerJson.foundWithETag(answer, context)
                    : AnswerJson.absent(answer, context);
        });
    }
}
