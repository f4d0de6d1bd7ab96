package io.kvorum.http.keys;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField.Place;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;
import java.util.Map;

/**
 * The parsed body of a write.
 *
 * @param value the value to store; null in a delete or a patch
 * @param fields the fields of the JSON object; null if the body is not one
 */
public record WriteBody(Value value, JsonFields fields) {
    private static final Map<Operation, JsonShape> SHAPES = Operation.table(Operation::isWrite, WriteBody::shape);

    private static final WriteBody EMPTY = new WriteBody(null, null);

    private static JsonShape shape(Operation operation) {
        return JsonShape.ofRequest(
                "The body",
                operation.bodyExample(),
                RequestFields.jsonFields(field -> field.appliesTo(operation) && field.isIn(Place.BODY)));
    }

    /**
     * Parses the JSON envelope around a value.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    public static WriteBody put(byte[] body, RequestRules rules) {
        JsonFields fields = SHAPES.get(Operation.PUT).read(body);
        return new WriteBody(rules.value(fields), fields);
    }

    /**
     * Parses a JSON body that is the value itself.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    static WriteBody raw(byte[] body, RequestRules rules) {
        return new WriteBody(rules.value(JsonShape.readAny("The body", RequestFields.VALUE.name(), body)), null);
    }

    /**
     * Parses the body of a write without a value, which may be empty.
     *
     * @throws KvorumException INVALID_REQUEST
     */
    public static WriteBody withoutValue(Operation operation, byte[] body) {
        return body.length == 0
                ? EMPTY
                : new WriteBody(null, SHAPES.get(operation).read(body));
    }
}
