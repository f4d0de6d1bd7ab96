package io.kvorum.client;

import io.kvorum.bus.DocumentMessage;
import io.kvorum.bus.JsonObjects;
import io.kvorum.client.http.FastAnswers;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.Documents;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Messages;
import io.kvorum.client.protocol.Requests;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.runtime.ApplicationJson;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** One request in a {@linkplain KvClient#batch batch}. Instances are immutable. */
public final class BatchRequest {
    private final KvRequest request;
    private final JsonObject item;
    private final KvClientException refusal;
    private final Function<KvClient, Future<?>> single;
    private final BiFunction<JsonObject, Documents, Object> parser;

    private BatchRequest(
            KvRequest request, Function<KvClient, Future<?>> single, BiFunction<JsonObject, Documents, Object> parser) {
        this.request = request;
        this.single = single;
        this.parser = parser;
        JsonObject made = null;
        KvClientException refused = null;
        try {
            made = Messages.of(request);
            // An item that names no operation is a put.
            if (request.operation() != Operation.PUT) {
                made.put("op", request.operation().wireName());
            }
        } catch (KvClientException e) {
            refused = e;
        }
        this.item = made;
        this.refusal = refused;
    }

    /** Creates a read with the node's default quorum. */
    public static BatchRequest get(String key) {
        return get(key, GetOptions.DEFAULT);
    }

    /**
     * Creates a read.
     *
     * @throws IllegalArgumentException if the options wait for a change
     */
    public static BatchRequest get(String key, GetOptions options) {
        if (options.maxWait() != null) {
            throw new IllegalArgumentException(
                    "A read in a batch cannot wait for a change; send it separately, or use a watch");
        }
        return new BatchRequest(KvRequest.get(key, options), client -> client.get(key, options), Answers::get);
    }

    /**
     * Creates a write of text with the node's default quorum.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot encode
     */
    public static BatchRequest put(String key, String text) {
        return put(key, Value.text(text), PutOptions.DEFAULT);
    }

    /** Creates a write of a JSON document with the node's default quorum. */
    public static BatchRequest put(String key, JsonObject document) {
        return put(key, Value.json(ApplicationJson.text(document)), PutOptions.DEFAULT);
    }

    /** Creates a write; see {@link KvClient#put(String, Value, PutOptions)}. */
    public static BatchRequest put(String key, Value value, PutOptions options) {
        return new BatchRequest(
                KvRequest.put(key, value, options), client -> client.put(key, value, options), Answers::put);
    }

    /** Creates a delete with the node's default quorum. Deleting a missing key succeeds. */
    public static BatchRequest delete(String key) {
        return delete(key, DeleteOptions.DEFAULT);
    }

    /** Creates a delete. Deleting a missing key succeeds. */
    public static BatchRequest delete(String key, DeleteOptions options) {
        return new BatchRequest(
                KvRequest.delete(key, options),
                client -> client.delete(key, options),
                (answer, none) -> Answers.delete(answer));
    }

    /** Creates an add; see {@link KvClient#add(String, long, AddOptions)}. */
    public static BatchRequest add(String key, long amount, AddOptions options) {
        return new BatchRequest(
                KvRequest.add(key, amount, options),
                client -> client.add(key, amount, options),
                (answer, none) -> Answers.add(answer));
    }

    /** Creates a call of a rate limit; see {@link KvClient#rateLimit(String, long, Duration, KvRateLimitOptions)}. */
    public static BatchRequest rateLimit(String key, long rate, Duration per, KvRateLimitOptions options) {
        return new BatchRequest(
                KvRequest.rateLimit(key, rate, per, options),
                client -> client.rateLimit(key, rate, per, options),
                (answer, none) -> Answers.rateLimit(answer).decision(rate, per, options));
    }

    /** Creates a take; see {@link KvClient#take(String, DeleteOptions)}. */
    public static BatchRequest take(String key, DeleteOptions options) {
        return new BatchRequest(KvRequest.take(key, options), client -> client.take(key, options), Answers::get);
    }

    public String key() {
        return request.key();
    }

    KvRequest request() {
        return request;
    }

    boolean isWrite() {
        return request.operation().isWrite();
    }

    /** Whether it is a delete that returns no value. */
    boolean isDelete() {
        return request.operation() == Operation.DELETE && !request.findsValue();
    }

    int valueBytes() {
        return request.value() == null ? 0 : request.value().bytes().length;
    }

    /** Returns the request's timeout, or null for the client's default. */
    Duration timeout() {
        return request.timeout();
    }

    /** Returns the timeout that the item asks of the node, or 0 if it has none. */
    long nodeTimeoutMillis() {
        return item.getLong(RequestFields.TIMEOUT.name(), 0L);
    }

    /**
     * Returns this request, or a copy that asks the node for no more time than the limit.
     *
     * @param ofBatch the timeout that an item without its own inherits; null for the node's default
     */
    BatchRequest within(long limitMillis, Duration ofBatch) {
        Duration asked = timeout() != null ? timeout() : ofBatch;
        if (asked == null || Requests.nodeBudgetMillis(asked.toMillis()) <= limitMillis) {
            return this;
        }
        BatchRequest copy = new BatchRequest(request, single, parser);
        copy.item.put(RequestFields.TIMEOUT.name(), limitMillis);
        return copy;
    }

    /** Returns the item to send to the node, or null if the request cannot be sent. */
    JsonObject item() {
        return item;
    }

    /**
     * Whether both are adds that have the same effect in either order, given that they have the same key. So a retry of
     * one cannot undo the other.
     */
    boolean commutesWith(BatchRequest other) {
        return isUnboundedAdd() && other.isUnboundedAdd() && withoutAmount().equals(other.withoutAmount());
    }

    private boolean isUnboundedAdd() {
        RequestOptions options = request.options();
        return options.contains(RequestFields.ADD)
                && !options.contains(RequestFields.MIN)
                && !options.contains(RequestFields.MAX);
    }

    private RequestOptions withoutAmount() {
        return request.options().without(RequestFields.ADD);
    }

    /** Serializes one attempt. A document keeps its spelling, unless it must be compacted to fit on the item's line. */
    byte[] json(RequestOptions attempt) {
        if (!(item instanceof DocumentMessage document) || document.isOneLine()) {
            return BatchItems.json(request, attempt, item.getLong(RequestFields.TIMEOUT.name()));
        }
        JsonObject json = new JsonObject().mergeIn(item);
        attempt.encode(key()).forEach((field, value) -> json.put(field.name(), value));
        return JsonObjects.write(json);
    }

    /** Returns why the request cannot be sent, or null if it can. */
    KvClientException refusal() {
        return refusal;
    }

    /** Sends the request individually, and returns its outcome. The result never fails. */
    Future<BatchOutcome> sendBy(KvClient client) {
        return single.apply(client)
                .transform(done -> Future.succeededFuture(
                        done.succeeded()
                                ? BatchOutcome.of(key(), done.result())
                                : BatchOutcome.failed(key(), (KvClientException) done.cause())));
    }

    /** Converts the failure of a whole batch into the failure of this request. A read never has an unknown outcome. */
    KvClientException failure(KvClientException ofAll) {
        return isWrite() || !(ofAll instanceof UnknownOutcomeException unknown)
                ? ofAll
                : new UnavailableException(new Failure(
                        FailureCode.UNAVAILABLE.code(),
                        ofAll.status(),
                        unknown.why(),
                        ofAll.requestId().orElse(null),
                        ofAll));
    }

    /** Reads the node's usual result for this request, which is a success. Returns null for any other. */
    BatchOutcome usualOutcomeOrNull(byte[] line, Supplier<JsonObject> parser) {
        Object result = FastAnswers.itemOrNull(request, line, parser);
        return result == null ? null : BatchOutcome.of(key(), result);
    }

    /** Reads the node's result for this request. */
    BatchOutcome outcome(JsonObject answer) {
        try {
            int status = answer.getInteger("status");
            // The refusal of a rate limit is a result.
            if (status < 400 || Answers.refusalOrNull(answer) != null) {
                return BatchOutcome.of(key(), parser.apply(answer, Documents.parsed()));
            }
            return request.findsValue() && FailureCode.NOT_FOUND.code().equals(answer.getValue("code"))
                    ? BatchOutcome.of(key(), Answers.absent(key(), answer))
                    : BatchOutcome.failed(key(), Answers.failure(answer, status, isWrite(), null));
        } catch (RuntimeException e) {
            return BatchOutcome.failed(
                    key(),
                    failure(new UnknownOutcomeException(
                            Failure.of(FailureCode.OUTCOME_UNKNOWN, "The batch result for this request is malformed")
                                    .because(e))));
        }
    }
}
