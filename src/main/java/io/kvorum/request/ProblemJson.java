package io.kvorum.request;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A failure as an RFC 9457 problem document:
 *
 * <pre>{"type":"urn:kvorum:problem:outcome_unknown","title":"…","status":504,"code":"outcome_unknown","detail":"…",
 * "requestId":"…","retryable":false,"outcome":"unknown", facts…}</pre>
 */
public final class ProblemJson {
    /** The prefix of each document's {@code type}, which distinguishes it from a proxy's errors. */
    public static final String TYPE_PREFIX = "urn:kvorum:problem:";

    private static final Set<String> OWN =
            Set.of("type", "title", "status", "code", "detail", "requestId", "retryable", "outcome");

    private ProblemJson() {}

    /**
     * Encodes a failure.
     *
     * @param requestId null if the request had none
     * @param write whether the request may have changed something, so that its outcome matters
     */
    public static byte[] encode(KvorumException failure, String requestId, boolean write) {
        return JsonBytes.line(json -> {
            FailureCode code = failure.code();
            json.writeStringField("type", TYPE_PREFIX + code.code());
            json.writeStringField("title", code.title());
            json.writeNumberField("status", code.status());
            json.writeStringField("code", code.code());
            json.writeStringField("detail", failure.getMessage());
            if (requestId != null) {
                json.writeStringField("requestId", requestId);
            }
            json.writeBooleanField("retryable", code.retryable());
            if (write) {
                json.writeStringField("outcome", code.outcome().wireName());
            }
            for (Map.Entry<String, Object> fact : failure.facts().entrySet()) {
                if (!OWN.contains(fact.getKey())) {
                    json.writeFieldName(fact.getKey());
                    write(json, fact.getValue());
                }
            }
        });
    }

    /** Extracts the facts from a problem document, so that a node can relay another node's failure. */
    public static Map<String, Object> facts(Map<String, Object> document) {
        Map<String, Object> facts = new LinkedHashMap<>(document);
        facts.keySet().removeAll(OWN);
        facts.values().removeIf(Objects::isNull);
        return facts;
    }

    private static void write(JsonGenerator json, Object fact) throws IOException {
        if (fact instanceof Collection<?> list) {
            json.writeStartArray();
            for (Object element : list) {
                write(json, element);
            }
            json.writeEndArray();
        } else if (fact instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                json.writeFieldName(String.valueOf(entry.getKey()));
                write(json, entry.getValue());
            }
            json.writeEndObject();
        } else if (fact instanceof Number number) {
            json.writeNumber(number.toString());
        } else if (fact instanceof Boolean flag) {
            json.writeBoolean(flag);
        } else {
            json.writeString(String.valueOf(fact));
        }
    }
}
