package io.kvorum.bus;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.port.Clock;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.Operation;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Does what a JSON object asks of a key, be it a message on the event bus or one of many in a batch. It may have the members that
 * {@link RequestFields} has for its operation. Callable from where the bus is.
 */
public final class KeyRequests {
    private static final Map<Operation, List<RequestField<?>>> OPTIONS = Arrays.stream(Operation.values())
            .collect(Collectors.toMap(
                    Function.identity(),
                    operation -> RequestFields.options(field -> field.isInMessage(operation)),
                    (one, other) -> one,
                    () -> new EnumMap<>(Operation.class)));

    private static final byte[] OK = "{\"status\":200,".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SEVERAL = "{\"status\":300,".getBytes(StandardCharsets.US_ASCII);

    private final NodeBus bus;
    private final RequestRules rules;
    private final Clock clock;
    private final Check check;

    /** Refuses what its sender may not ask for, by a {@link io.kvorum.failure.KvorumException}. */
    @FunctionalInterface
    public interface Check {
        void require(Operation operation, String key, RequestOptions options);
    }

    /** For senders who are trusted. */
    public KeyRequests(NodeBus bus, RequestRules rules, Clock clock) {
        this(bus, rules, clock, (operation, key, options) -> {});
    }

    private KeyRequests(NodeBus bus, RequestRules rules, Clock clock, Check check) {
        this.bus = bus;
        this.rules = rules;
        this.clock = clock;
        this.check = check;
    }

    /** The same for the batch of somebody who may not ask for everything. */
    public KeyRequests checkedBy(Check ofSender) {
        return new KeyRequests(bus, rules, clock, ofSender);
    }

    /**
     * A good request that has not begun; its time does not run yet.
     *
     * @param value what to store; null unless it is a put
     */
    record KeyRequest(Operation operation, String key, Value value, RequestOptions options, long timeoutMillis) {}

    /**
     * What the members of an object ask for.
     *
     * @throws io.kvorum.failure.KvorumException when one breaks a rule
     */
    KeyRequest read(Operation operation, JsonFields members) {
        return read(operation, members, RequestOptions.NONE);
    }

    /**
     * As {@link #read(Operation, JsonFields)}.
     *
     * @param others hold where the members do not say otherwise
     */
    KeyRequest read(Operation operation, JsonFields members, RequestOptions others) {
        String key = rules.key(members.text(RequestFields.KEY.name()));
        RequestOptions said =
                RequestOptions.read(operation, key, OPTIONS.get(operation), field -> members.get(field.name()));
        // Either says when the value ends.
        boolean saysEnd = said.get(RequestFields.TTL) != null || said.get(RequestFields.EXPIRES) != null;
        RequestOptions options =
                (saysEnd ? others.without(RequestFields.TTL).without(RequestFields.EXPIRES) : others).and(said);
        Value value = operation == Operation.PUT ? rules.value(members) : null;
        return new KeyRequest(operation, key, value, options, rules.timeoutMillis(options.get(RequestFields.TIMEOUT)));
    }

    Future<ReadAnswer> get(KeyRequest request) {
        ReadRequest read = new ReadRequest(request.key(), request.options(), deadline(request));
        return bus.ask(new CoordinatorMessages.Read(read), RequestRules.waitMillis(request.timeoutMillis()))
                .recover(failure -> Future.failedFuture(RequestRules.ofRead(failure)));
    }

    /** Does a put, a delete or a patch; yields its answer in JSON. */
    Future<byte[]> write(KeyRequest request) {
        WriteRequest write = WriteRequest.of(
                request.operation(), request.key(), request.value(), request.options(), deadline(request));
        return bus.ask(new CoordinatorMessages.Write(write), RequestRules.waitMillis(request.timeoutMillis()))
                .map(answer -> request.operation() == Operation.DELETE
                        ? AnswerJson.deleted(answer, context(answer))
                        : AnswerJson.writtenWithETag(
                                answer, context(answer), request.options().has(RequestFields.RETURN_BODY)));
    }

    /**
     * Does what is asked for; yields what HTTP would have answered in JSON, with its status as the first member. A key without a
     * value is a failure, as it is there.
     */
    Future<byte[]> answerWithStatus(KeyRequest request) {
        try {
            check.require(request.operation(), request.key(), request.options());
        } catch (KvorumException refused) {
            return Future.failedFuture(refused);
        }
        return request.operation().isWrite()
                ? write(request).map(answer -> withStatus(OK, answer))
                : get(request).map(answer -> {
                    String context = answer.contextOrNull();
                    if (!AnswerJson.isFound(answer)) {
                        throw AnswerJson.notFound(answer, context);
                    }
                    boolean several = AnswerJson.onlyValue(answer.versioned()) == null;
                    return withStatus(several ? SEVERAL : OK, AnswerJson.foundWithETag(answer, context));
                });
    }

    private static byte[] withStatus(byte[] status, byte[] answer) {
        byte[] whole = Arrays.copyOf(status, status.length + answer.length - 1);
        System.arraycopy(answer, 1, whole, status.length, answer.length - 1);
        return whole;
    }

    private static String context(WriteAnswer answer) {
        return ContextToken.of(answer.versioned()).encode(answer.key());
    }

    private long deadline(KeyRequest request) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
    }
}
