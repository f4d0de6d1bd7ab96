package io.kvorum.gateway;

import io.kvorum.bus.JsonObjects;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.KeyRequests.KeyRequest;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One item of a batch, not yet validated. An item is the event bus message of its operation, plus the operation's name
 * in {@code op}, which defaults to put. A put may also carry the other fields of a list entry, so that a listed key can
 * be written back unchanged.
 */
public final class BatchItem {
    private static final String WHAT = "The item";
    private static final String EXAMPLE = "{\"op\": \"put\", \"key\": \"…\", \"value\": \"…\"}";
    private static final String OP = "op";

    /** The fields of a list entry that a put accepts and ignores. */
    private static final Map<String, Kind> LISTED = Map.of("timestamp", Kind.TEXT, "bytes", Kind.NUMBER);

    private static final Map<String, Operation> OPERATIONS = Stream.of(Operation.values())
            .filter(Operation::isSingleKey)
            .collect(Collectors.toUnmodifiableMap(Operation::wireName, Function.identity()));

    private static final Map<Operation, JsonShape> SHAPES =
            Operation.table(Operation::isSingleKey, operation -> shape(Set.of(operation)));

    /**
     * A shape that accepts the fields of every operation, because the operation is not known until the item has been
     * parsed.
     */
    private static final JsonShape ANY = shape(SHAPES.keySet());

    private final Supplier<JsonFields> members;
    private final long line;

    private BatchItem(Supplier<JsonFields> members, long line) {
        this.members = members;
        this.line = line;
    }

    /** Wraps an item given as JSON text. */
    public static BatchItem of(byte[] json) {
        return ofLine(json, 0);
    }

    /**
     * Wraps an item given as one line of JSON.
     *
     * @param line the line's number in the body, starting at 1
     */
    public static BatchItem ofLine(byte[] json, long line) {
        return new BatchItem(() -> ANY.read(json), line);
    }

    /** Wraps an item that is already parsed. */
    static BatchItem of(JsonObject object) {
        return new BatchItem(() -> JsonObjects.fields(object, ANY), 0);
    }

    /** Creates an item that fails with the given error, for input that could not be read. */
    public static BatchItem refused(KvorumException why, long line) {
        return new BatchItem(
                () -> {
                    throw why;
                },
                line);
    }

    /** The item's line number in the body; 0 if it has no line of its own. */
    long line() {
        return line;
    }

    private static JsonShape shape(Set<Operation> operations) {
        Map<String, Kind> members = new HashMap<>(
                RequestFields.jsonFields(field -> operations.stream().anyMatch(field::isInMessage)));
        members.put(OP, Kind.TEXT);
        if (operations.contains(Operation.PUT)) {
            members.putAll(LISTED);
        }
        return JsonShape.ofRequest(WHAT, EXAMPLE, members);
    }

    /**
     * Parses and validates the item.
     *
     * @param others the defaults for options that the item does not set
     * @throws KvorumException if the item is invalid
     */
    KeyRequest read(KeyRequests requests, Function<Operation, RequestOptions> others) {
        JsonFields said = members.get();
        String name = said.text(OP);
        Operation operation = name == null ? Operation.PUT : OPERATIONS.get(name);
        if (operation == null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "Unknown operation \"" + name + "\". Valid values for \"" + OP + "\": "
                            + String.join(", ", new TreeSet<>(OPERATIONS.keySet())));
        }
        SHAPES.get(operation).requireKnown(said);
        if (said.has(RequestFields.QUEUE.name()) || said.has(RequestFields.WAITED.name())) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "\"queueMs\" and \"waitedMs\" are not allowed in a batch, because the wait would delay all later results. Send the"
                            + " insert separately");
        }
        KeyRequest request = requests.parse(operation, said, others.apply(operation));
        if (request.options().get(RequestFields.WAIT) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "\"wait\" is not allowed in a batch, because it would delay all later results. Send the read separately, or watch"
                            + " the keys");
        }
        return request;
    }
}
