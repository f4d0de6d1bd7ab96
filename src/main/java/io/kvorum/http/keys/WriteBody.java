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
 * What the body of a write says.
 *
 * @param value what to store; null in a delete or a patch
 * @param members of the JSON object, null when the body is none
 */
public record WriteBody(Value value, JsonFields members) {
    private static final Map<Operation, JsonShape> SHAPES = Operation.table(Operation::isWrite, WriteBody::shape);

    private static final WriteBody NOTHING = new WriteBody(null, null);

    private static JsonShape shape(Operation operation) {
        return JsonShape.ofRequest(
                "The body",
                operation.bodyExample(),
                RequestFields.members(field -> field.isOn(operation) && field.isIn(Place.BODY)));
    }

    /**
     * The JSON envelope around a value.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    public static WriteBody put(byte[] body, RequestRules rules) {
        JsonFields members = SHAPES.get(Operation.PUT).read(body);
        return new WriteBody(rules.value(members), members);
    }

    /**
     * JSON that is the value itself.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    static WriteBody raw(byte[] body, RequestRules rules) {
        return new WriteBody(rules.value(JsonShape.readAny("The body", RequestFields.VALUE.name(), body)), null);
    }

    /**
     * What a request without a value may say, nothing included.
     *
     * @throws KvorumException INVALID_REQUEST
     */
    public static WriteBody withoutValue(Operation operation, byte[] body) {
        return body.length == 0
                ? NOTHING
                : new WriteBody(null, SHAPES.get(operation).read(body));
    }
}
