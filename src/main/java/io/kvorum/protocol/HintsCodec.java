package io.kvorum.protocol;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonShape;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;

/**
 * The wire format of a query for the hints that a node keeps for one key. The request is {@code {"key":"hello"}}. The
 * response maps each target replica to the timestamp of its hint: {@code {"hints":{"node3":"1795387444489.00000"}}}.
 */
final class HintsCodec {
    /** The maximum size of a request: enough for the longest key, with every byte escaped. */
    static final int MAX_BYTES = 6 * RequestRules.MAX_KEY_BYTES + 64;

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

    /** @throws KvorumException OUTCOME_UNKNOWN if the body is not such a response */
    static Map<String, HybridTimestamp> decodeAnswer(Buffer body) {
        try {
            if (body == null || !(PlainJson.object(body).getValue("hints") instanceof JsonObject told)) {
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
