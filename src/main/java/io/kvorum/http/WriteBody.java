package io.kvorum.http;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField.Place;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;

/**
 * What the body of a write says.
 *
 * @param value what to store; null in a delete or a patch
 * @param members of the JSON object, null when the body is none
 */
record WriteBody(Value value, JsonFields members) {
    private static final JsonShape PUT = shape(
            Operation.PUT,
            "{\"value\": \"text or any other JSON\"} or {\"valueBase64\": \"…\"}, with \"context\" if you have one");

    private static final JsonShape DELETE = shape(Operation.DELETE, "{\"context\": \"…\"}");

    private static final JsonShape PATCH = shape(Operation.PATCH, "{\"ttl\": \"10m\"}");

    private static final WriteBody NOTHING = new WriteBody(null, null);

    private static JsonShape shape(Operation operation, String example) {
        return JsonShape.ofRequest(
                "The body", example, RequestFields.members(field -> field.isOn(operation) && field.isIn(Place.BODY)));
    }

    /**
     * The JSON envelope around a value.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    static WriteBody put(byte[] body, RequestRules rules) {
        JsonFields members = PUT.read(body);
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
     * @param operation {@code DELETE} or {@code PATCH}
     * @throws KvorumException INVALID_REQUEST
     */
    static WriteBody withoutValue(Operation operation, byte[] body) {
        return body.length == 0
                ? NOTHING
                : new WriteBody(null, (operation == Operation.DELETE ? DELETE : PATCH).read(body));
    }
}
