package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonShape;
import io.kvorum.request.RequestRules;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which hints a node keeps of one key, on the wire. The request is {@code {"key":"hello"}}. The answer has the timestamp of each hint by
 * the replica that it is for: {@code {"hints":{"node3":"1795387444489.00000"}}}.
 */
final class HintsCodec {
    /** The longest key, with every byte escaped. */
    static final int MAX_BYTES = 6 * RequestRules.LONGEST_KEY + 64;

    private static final JsonShape REQUEST =
            new JsonShape("The body", "{\"key\": \"…\"}", Map.of("key", JsonShape.Kind.TEXT));

    private HintsCodec() {}

    static Buffer encodeRequest(String key) {
        return Buffer.buffer(JsonBytes.object(json -> json.writeStringField("key", key)));
    }

    static String decodeRequest(byte[] body, RequestRules rules) {
        return rules.key(REQUEST.read(body).text("key"));
    }

    static byte[] encodeAnswer(Map<String, HybridTimestamp> hints) {
        return JsonBytes.object(json -> {
            json.writeObjectFieldStart("hints");
            for (Map.Entry<String, HybridTimestamp> hint : hints.entrySet()) {
                json.writeStringField(hint.getKey(), hint.getValue().toString());
            }
            json.writeEndObject();
        });
    }

    /** @throws KvorumException OUTCOME_UNKNOWN when the body is no such answer */
    static Map<String, HybridTimestamp> decodeAnswer(Buffer body) {
        try {
            if (body == null || !(new JsonObject(body).getValue("hints") instanceof JsonObject told)) {
                throw malformed();
            }
            Map<String, HybridTimestamp> hints = new TreeMap<>();
            told.forEach(hint -> hints.put(hint.getKey(), HybridTimestamp.parse(String.valueOf(hint.getValue()))));
            return hints;
        } catch (DecodeException | IllegalArgumentException e) {
            throw malformed();
        }
    }

    private static KvorumException malformed() {
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, "The node sent a malformed list of hints");
    }
}
