package io.kvorum.gateway;

import io.kvorum.access.Caller;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.port.Clock;
import io.kvorum.request.Abandonment;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.Operation;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The parser and executor of single-key requests in JSON form, which are event bus messages and batch items. A request
 * may have the fields that {@link RequestFields} defines for its operation. Used on one event loop.
 */
final class KeyRequests {
    private static final Map<Operation, List<RequestField<?>>> OPTIONS = Operation.table(
            operation -> true, operation -> RequestFields.options(field -> field.isInMessage(operation)));

    private static final byte[] OK = "{\"status\":200,".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MULTIPLE_CHOICES = "{\"status\":300,".getBytes(StandardCharsets.US_ASCII);

    private final Gateway gateway;
    private final RequestRules rules;
    private final Clock clock;

    KeyRequests(Gateway gateway, RequestRules rules, Clock clock) {
        this.gateway = gateway;
        this.rules = rules;
        this.clock = clock;
    }

    /**
     * A validated request that has not started, so its timeout is not running yet.
     *
     * @param value the value to store; null unless the operation is a put
     */
    record KeyRequest(Operation operation, String key, Value value, RequestOptions options, long timeoutMillis) {
        /** See {@link WriteRequest#isArithmetic}. */
        boolean isArithmetic() {
            return operation == Operation.PATCH
                    && (options.contains(RequestFields.ADD) || options.contains(RequestFields.RATE));
        }

        /** Whether one round can decide both, given that they have the same key. */
        boolean canShareRoundWith(KeyRequest other) {
            return isArithmetic()
                    && other.isArithmetic()
                    && timeoutMillis == other.timeoutMillis
                    && Objects.equals(options.get(RequestFields.W), other.options.get(RequestFields.W))
                    && options.contains(RequestFields.ID) == other.options.contains(RequestFields.ID);
        }
    }

    /** A batch item that is about to start. */
    record Started(KeyRequest request, Abandonment abandonment, Waits waits) {}

    /**
     * Builds a request from the fields of a JSON object.
     *
     * @param defaults the defaults for options that the fields do not set
     * @throws KvorumException if a field is invalid
     */
    KeyRequest parse(Operation operation, JsonFields fields, RequestOptions defaults) {
        String key = rules.key(fields.text(RequestFields.KEY.name()));
        RequestOptions explicit = options(operation, key, fields);
        // Both fields set the expiry, so either one overrides both defaults.
        boolean setsExpiry = explicit.get(RequestFields.TTL) != null || explicit.get(RequestFields.EXPIRES) != null;
        RequestOptions options = (setsExpiry
                        ? defaults.without(RequestFields.TTL).without(RequestFields.EXPIRES)
                        : defaults)
                .and(explicit);
        if (operation == Operation.GET
                && explicit.get(RequestFields.IF_NONE_MATCH) != null
                && options.get(RequestFields.WAIT) == null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "A read with \"ifNoneMatch\" must also specify \"wait\". To check for a change without waiting,"
                            + " compare the \"etag\" in the response");
        }
        Value value = operation == Operation.PUT ? rules.value(fields) : null;
        return new KeyRequest(operation, key, value, options, rules.timeoutMillis(options.get(RequestFields.TIMEOUT)));
    }

    /** @param key null for a list */
    static RequestOptions options(Operation operation, String key, JsonFields fields) {
        return RequestOptions.parse(operation, key, OPTIONS.get(operation), field -> fields.get(field.name()));
    }

    /** Runs a request and yields its response as JSON. Reading a key without a value is not a failure. */
    Future<byte[]> execute(Caller caller, KeyRequest request) {
        return request.operation().isWrite()
                ? write(caller, request, Abandonment.NEVER, Waits.NONE)
                : get(caller, request, Waits.NONE, KeyRequests::encodeRead);
    }

    /** Like {@link #execute}, for a request with {@link RequestFields#QUEUE}. */
    Future<byte[]> executeQueued(
            Caller caller,
            KeyRequest request,
            Abandonment abandonment,
            Function<AuthorizedInsert, Future<WriteAnswer>> queue) {
        if (request.operation() != Operation.PUT) {
            throw Gateway.notAnInsert();
        }
        return queue.apply(gateway.queuedInsert(
                        caller,
                        request.key(),
                        request.value(),
                        request.options(),
                        request.timeoutMillis(),
                        abandonment))
                .map(answer -> encodeWrite(request, answer));
    }

    static byte[] withStatusOk(byte[] answer) {
        return prependField(OK, answer);
    }

    /** Encodes the response to a read, whether or not the key has a value. */
    static byte[] encodeRead(ReadAnswer answer) {
        return AnswerJson.isFound(answer)
                ? AnswerJson.foundWithETag(answer, answer.contextOrNull())
                : AnswerJson.absent(answer, answer.contextOrNull());
    }

    /**
     * Runs a request and yields the JSON that the HTTP API would return, with the status as the first field. As in the
     * HTTP API, reading a key without a value is a failure.
     *
     * @param detaches whether a large value that is read may follow the JSON, as in the {@link DetachedForm}
     */
    Future<ItemAnswer> executeWithStatus(
            Caller caller, KeyRequest request, Abandonment abandonment, Waits waits, boolean detaches) {
        return request.operation().isWrite()
                ? write(caller, request, abandonment, waits).map(answer -> ItemAnswer.of(withStatusOk(answer)))
                : get(caller, request, waits, answer -> encodeFound(answer, detaches));
    }

    private static ItemAnswer encodeFound(ReadAnswer answer, boolean detaches) {
        String context = answer.contextOrNull();
        if (!AnswerJson.isFound(answer)) {
            throw AnswerJson.notFound(answer, context);
        }
        Sibling only = AnswerJson.onlyValue(answer.versioned());
        if (detaches
                && only != null
                && !only.value().isJson()
                && only.value().bytes().length >= DetachedForm.MIN_BYTES) {
            return new ItemAnswer(
                    withStatusOk(AnswerJson.foundDetachedWithETag(answer, context)),
                    only.value().bytes());
        }
        return ItemAnswer.of(
                prependField(only == null ? MULTIPLE_CHOICES : OK, AnswerJson.foundWithETag(answer, context)));
    }

    /**
     * Like {@link #executeWithStatus}, for adds that can share a round. Yields the outcomes of the first ones, which may
     * be none. The others have to be executed one by one.
     */
    Future<List<AsyncResult<ItemAnswer>>> executeTogether(Caller caller, List<Started> adds) {
        KeyRequest first = adds.get(0).request();
        long deadlineNanos = deadline(first);
        List<WriteRequest> writes = new ArrayList<>(adds.size());
        try {
            for (Started add : adds) {
                RequestOptions options = add.request().options();
                writes.add(gateway.authorized(
                        caller,
                        Operation.PATCH,
                        first.key(),
                        null,
                        options,
                        deadlineNanos,
                        add.abandonment(),
                        add.waits()));
            }
        } catch (KvorumException refused) {
            // The refusal may concern only one of them.
            return Future.succeededFuture(List.of());
        }
        // After a preempted round, each add may take the whole timeout again.
        return gateway.writeTogether(writes, RequestRules.busTimeoutMillis((adds.size() + 1) * first.timeoutMillis()))
                .map(outcomes -> {
                    List<AsyncResult<ItemAnswer>> answers = new ArrayList<>(outcomes.size());
                    for (AsyncResult<WriteAnswer> outcome : outcomes) {
                        KeyRequest request = adds.get(answers.size()).request();
                        answers.add(outcome.map(answer -> ItemAnswer.of(withStatusOk(encodeWrite(request, answer)))));
                    }
                    return answers;
                });
    }

    /** Extracts the status from a response of {@link #executeWithStatus}. */
    static int status(byte[] answer) {
        return Arrays.equals(answer, 0, MULTIPLE_CHOICES.length, MULTIPLE_CHOICES, 0, MULTIPLE_CHOICES.length)
                ? 300
                : 200;
    }

    private <T> Future<T> get(Caller caller, KeyRequest request, Waits waits, Function<ReadAnswer, T> json) {
        ReadRequest read = new ReadRequest(request.key(), request.options(), deadline(request), waits);
        long busTimeoutMillis = RequestRules.busTimeoutMillis(request.timeoutMillis());
        return gateway.get(caller, read, busTimeoutMillis, answer -> Future.succeededFuture(json.apply(answer)));
    }

    private Future<byte[]> write(Caller caller, KeyRequest request, Abandonment abandonment, Waits waits) {
        Operation operation = request.operation();
        long busTimeoutMillis = RequestRules.busTimeoutMillis(request.timeoutMillis());
        return gateway.write(
                        caller,
                        operation,
                        request.key(),
                        request.value(),
                        request.options(),
                        deadline(request),
                        busTimeoutMillis,
                        abandonment,
                        waits)
                .map(answer -> encodeWrite(request, answer));
    }

    private static byte[] encodeWrite(KeyRequest request, WriteAnswer answer) {
        if (request.options().contains(RequestFields.RATE)) {
            return AnswerJson.admitted(answer, context(answer));
        }
        boolean returnsValue = WriteRequest.returnsValue(request.options());
        if (request.operation() != Operation.DELETE) {
            return AnswerJson.writtenWithETag(answer, context(answer), returnsValue);
        }
        return returnsValue ? AnswerJson.taken(answer, context(answer)) : AnswerJson.deleted(answer, context(answer));
    }

    /**
     * Inserts a field at the start of a JSON object.
     *
     * @param start the opening brace, the field and its comma
     */
    static byte[] prependField(byte[] start, byte[] answer) {
        byte[] whole = Arrays.copyOf(start, start.length + answer.length - 1);
        System.arraycopy(answer, 1, whole, start.length, answer.length - 1);
        return whole;
    }

    private static String context(WriteAnswer answer) {
        return ContextToken.of(answer.versioned()).encode(answer.key());
    }

    private long deadline(KeyRequest request) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
    }
}
