package io.kvorum.client;

import io.kvorum.bus.Addresses;
import io.kvorum.bus.UnparsedObject;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Documents;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Messages;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.protocol.TimeoutLimit;
import io.kvorum.client.watch.WatchTransport;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.RetrySettings;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.tracing.TracingPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The {@link KvClient} over the event bus of one Vert.x instance. The package documentation describes the messages. */
final class EventBusKvClient extends AbstractKvClient implements RetrySettings {
    private final Addresses addresses;
    private volatile boolean closed;

    EventBusKvClient(Vertx vertx, String nodeId, Duration defaultTimeout) {
        super(vertx, KvClientOptions.checkedTimeout(defaultTimeout));
        this.addresses = new Addresses(nodeId);
    }

    @Override
    Future<GetResult> read(KvRequest request) {
        return ask(request, request.timeout(), reply -> readReply(request.key(), reply))
                .recover(failure -> absent(request.key(), failure));
    }

    /**
     * Turns a not-found error into a result. A node reports a take that finds nothing as an error, as it does for other
     * writes.
     */
    private static Future<GetResult> absent(String key, Throwable failure) {
        return failure instanceof RejectedException refused
                        && refused.codeText().equals(FailureCode.NOT_FOUND.code())
                ? Future.succeededFuture(
                        Answers.absent(key, new JsonObject().put("key", key).put("found", false)))
                : Future.failedFuture(failure);
    }

    private static GetResult readReply(String key, JsonObject reply) {
        return reply.getBoolean("found", true) ? Answers.get(reply, Documents.parsed()) : Answers.absent(key, reply);
    }

    @Override
    Future<GetResult> longPoll(KvRequest request, long waitMillis) {
        JsonObject message = Messages.of(request).put(RequestFields.WAIT.name(), waitMillis + "ms");
        Duration patience = (request.timeout() != null ? request.timeout() : defaultTimeout).plusMillis(waitMillis);
        return ask(Operation.GET.wireName(), message, patience, false, reply -> readReply(request.key(), reply));
    }

    @Override
    Future<PutResult> queue(KvRequest request, long waitMillis, SentInsert sent) {
        String ticket = UUID.randomUUID().toString();
        sent.stopsBy(
                () -> ask(Addresses.CANCEL_PUT, JsonObject.of(Addresses.TICKET, ticket), null, false, reply -> reply));
        Duration patience = (request.timeout() != null ? request.timeout() : defaultTimeout).plusMillis(waitMillis);
        return ask(
                Operation.PUT.wireName(),
                Messages.of(request),
                delivery(patience).addHeader(Addresses.TICKET, ticket),
                true,
                reply -> Answers.put(reply, Documents.parsed()),
                sent::saw);
    }

    @Override
    WatchTransport watchTransport() {
        return EventBusWatch.over(this);
    }

    @Override
    <T> Future<T> write(KvRequest request, BiFunction<JsonObject, Documents, T> parser) {
        return ask(request, request.timeout(), reply -> parser.apply(reply, Documents.parsed()));
    }

    @Override
    public Future<List<BatchOutcome>> send(List<BatchRequest> part, Duration timeout) {
        return sendItems(
                        part.stream().map(BatchRequest::item).toList(),
                        timeout,
                        part.stream().anyMatch(BatchRequest::isWrite))
                .map(answers -> IntStream.range(0, part.size())
                        .mapToObj(i -> outcome(part.get(i), answers.get(i)))
                        .toList());
    }

    private static BatchOutcome outcome(BatchRequest request, JsonObject answer) {
        byte[] text = UnparsedObject.textOrNull(answer);
        BatchOutcome usual = text == null ? null : request.usualOutcomeOrNull(text, () -> answer);
        return usual != null ? usual : request.outcome(answer);
    }

    private Future<List<JsonObject>> sendItems(List<JsonObject> items, Duration timeout, boolean write) {
        JsonObject request = new JsonObject().put("items", new JsonArray(items));
        return ask("batch", request, timeout, write, reply -> {
            List<JsonObject> answers = new ArrayList<>();
            reply.getJsonArray("answers").forEach(answer -> answers.add((JsonObject) answer));
            return Batches.requireAll(answers, items);
        });
    }

    @Override
    Future<KeyPage> page(ListOptions options, boolean readableOnly, Duration patience) {
        return ask(KvRequest.list(options), patience, reply -> Answers.page(reply, Documents.parsed()));
    }

    @Override
    public Future<Long> count(String prefix) {
        return Requests.guarded(() -> ask(KvRequest.count(prefix), ListRetry.COUNTING, Answers::count));
    }

    private <T> Future<T> ask(KvRequest request, Duration timeout, Function<JsonObject, T> parser) {
        Operation operation = request.operation();
        return ask(operation.wireName(), Messages.of(request), timeout, operation.isWrite(), parser);
    }

    /** Sends a message and parses the reply. {@code timeout} is null for the default. */
    <T> Future<T> ask(
            String operation, JsonObject request, Duration timeout, boolean write, Function<JsonObject, T> parser) {
        DeliveryOptions delivery = delivery(timeout != null ? timeout : defaultTimeout);
        if (operation.equals(EventBusWatch.NEXT)) {
            // An idle watch would otherwise add spans forever to the trace in which it was opened.
            delivery.setTracingPolicy(TracingPolicy.IGNORE);
        }
        return ask(operation, request, delivery, write, parser, response -> {});
    }

    private static DeliveryOptions delivery(Duration timeout) {
        // Without localOnly, a clustered Vert.x would first ask its cluster manager where the node is.
        return new DeliveryOptions().setSendTimeout(timeout.toMillis()).setLocalOnly(true);
    }

    /** @param peek sees the response or its problem document */
    private <T> Future<T> ask(
            String operation,
            JsonObject request,
            DeliveryOptions delivery,
            boolean write,
            Function<JsonObject, T> parser,
            Consumer<JsonObject> peek) {
        String address = addresses.kv(operation);
        long millis = delivery.getSendTimeout();
        return vertx.eventBus()
                .request(address, request, delivery)
                .compose(
                        reply -> Future.succeededFuture(parse(address, reply.body(), write, parser, peek)),
                        failure -> Future.failedFuture(noReply(address, write, millis, failure)))
                .recover(failure -> {
                    String field = RequestFields.TIMEOUT.name();
                    long limit = TimeoutLimit.namedBy(failure);
                    return limit < request.getLong(field, 0L)
                            ? ask(operation, request.put(field, limit), delivery, write, parser, peek)
                            : Future.failedFuture(failure);
                });
    }

    private static <T> T parse(
            String address, Object body, boolean write, Function<JsonObject, T> parser, Consumer<JsonObject> peek) {
        JsonObject error;
        try {
            JsonObject reply = (JsonObject) body;
            error = reply.getJsonObject("error");
            peek.accept(error == null ? reply : error);
            if (error == null) {
                return parser.apply(reply);
            }
        } catch (RuntimeException e) {
            throw notDone(write, "Invalid reply from event bus address " + address, e);
        }
        throw Answers.failure(error, FailureCode.INTERNAL.status(), write, null);
    }

    private static KvClientException noReply(String address, boolean write, long millis, Throwable failure) {
        if (failure instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS) {
            return new UnavailableException(Failure.of(
                    FailureCode.UNAVAILABLE,
                    "No node is listening on the event bus address " + address
                            + " in this Vert.x instance. If the node has access.bus=false, use"
                            + " KvClient.http"));
        }
        String what = failure instanceof ReplyException late && late.failureType() == ReplyFailure.TIMEOUT
                ? "No reply from event bus address " + address + " within " + millis + " ms"
                : "Event bus address " + address + " returned an error: " + failure.getMessage();
        return notDone(write, what, failure);
    }

    private static KvClientException notDone(boolean write, String what, Throwable cause) {
        return write
                ? new UnknownOutcomeException(Failure.ofSentWrite(what).because(cause))
                : new UnavailableException(
                        Failure.of(FailureCode.UNAVAILABLE, what).because(cause));
    }

    /** Closes only the watches, because the event bus belongs to the application. */
    /** A write needs no retry to get past a node that hangs, because there is no other node to ask. */
    @Override
    public boolean retriesWrites() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public Future<Void> close() {
        closed = true;
        watches.close();
        return Future.succeededFuture();
    }
}
