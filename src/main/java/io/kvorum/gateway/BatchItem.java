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
 * One item of a batch, as it came. It is the message that the event bus takes for its operation, with the name of the operation in
 * {@code op}; one without it is a put. A put may hold what a list says of a key beside its value, so that it can be put as it was
 * listed.
 */
public final class BatchItem {
    private static final String WHAT = "The item";
    private static final String EXAMPLE = "{\"op\": \"put\", \"key\": \"…\", \"value\": \"…\"}";
    private static final String OP = "op";

    /** Members of a listed key that say nothing to a put. */
    private static final Map<String, Kind> LISTED = Map.of("timestamp", Kind.TEXT, "bytes", Kind.NUMBER);

    private static final Map<String, Operation> OPERATIONS = Stream.of(Operation.values())
            .filter(Operation::isOfKey)
            .collect(Collectors.toUnmodifiableMap(Operation::wireName, Function.identity()));

    private static final Map<Operation, JsonShape> SHAPES =
            Operation.table(Operation::isOfKey, operation -> shape(Set.of(operation)));

    /** Lets in whatever one of the operations may have: which one it is stands among it. */
    private static final JsonShape ANY = shape(SHAPES.keySet());

    private final Supplier<JsonFields> members;
    private final long line;

    private BatchItem(Supplier<JsonFields> members, long line) {
        this.members = members;
        this.line = line;
    }

    /** An item in JSON. */
    public static BatchItem of(byte[] json) {
        return ofLine(json, 0);
    }

    /**
     * An item in JSON that has a line of its own.
     *
     * @param line its number in the body, from 1 on
     */
    public static BatchItem ofLine(byte[] json, long line) {
        return new BatchItem(() -> ANY.read(json), line);
    }

    /** An item that is parsed already. */
    static BatchItem of(Map<String, Object> object) {
        return new BatchItem(() -> JsonObjects.fields(new JsonObject(object), ANY), 0);
    }

    /** A line that could not be taken. */
    public static BatchItem refused(KvorumException why, long line) {
        return new BatchItem(
                () -> {
                    throw why;
                },
                line);
    }

    /** Where it stood in the body; 0 when it has no line of its own. */
    long line() {
        return line;
    }

    private static JsonShape shape(Set<Operation> operations) {
        Map<String, Kind> members =
                new HashMap<>(RequestFields.members(field -> operations.stream().anyMatch(field::isInMessage)));
        members.put(OP, Kind.TEXT);
        if (operations.contains(Operation.PUT)) {
            members.putAll(LISTED);
        }
        return JsonShape.ofRequest(WHAT, EXAMPLE, members);
    }

    /**
     * What it asks for.
     *
     * @param others options that hold where the item does not say otherwise
     * @throws KvorumException when it breaks a rule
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
        KeyRequest request = requests.read(operation, said, others.apply(operation));
        if (request.options().get(RequestFields.WAIT) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "\"wait\" is not allowed in a batch, because it would delay all later results. Send the read separately, or watch"
                            + " the keys");
        }
        return request;
    }
}
