package io.kvorum.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.json.JsonBytes;
import io.kvorum.replication.explain.Excerpt;
import io.kvorum.replication.explain.Explanation;
import io.kvorum.replication.explain.Findings.Hint;
import io.kvorum.replication.explain.Findings.Silence;
import io.kvorum.replication.explain.RingWalk;
import io.kvorum.request.ETags;
import io.kvorum.ring.KeyHash;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;

/**
 * The JSON response of {@code /cluster/explain/:key}. Every field is always present, and is null where it does not
 * apply.
 */
final class ExplainJson {
    private static final int MAX_SIBLINGS = 16;

    private ExplainJson() {}

    /** @param writable whether the caller's rights allow writes to the key */
    static byte[] write(Explanation told, boolean writable) {
        return JsonBytes.line(json -> {
            json.writeStringField("key", told.key());
            json.writeNumberField("hash", KeyHash.hash(told.key()));
            json.writeStringField("at", ExpiryText.moment(told.atMillis()));
            json.writeStringField("summary", told.summary());
            name(json, "agreement", told.agreement());
            json.writeObjectFieldStart("read");
            name(json, "outcome", told.read().outcome());
            json.writeBooleanField("mayBeStale", told.read().mayBeStale());
            json.writeEndObject();
            walk(json, "present", told.present());
            walk(json, "next", told.next());
            replicas(json, told);
            record(json, "merged", told.merged(), told.atMillis());
            hints(json, told);
            json.writeBooleanField("writable", writable);
        });
    }

    private static void walk(JsonGenerator json, String name, RingWalk walk) throws IOException {
        if (walk == null) {
            json.writeNullField(name);
            return;
        }
        json.writeObjectFieldStart(name);
        json.writeNumberField("n", walk.spec().n());
        json.writeNumberField("w", walk.spec().w());
        json.writeNumberField("r", walk.spec().r());
        json.writeArrayFieldStart("replicas");
        for (String replica : walk.replicas()) {
            json.writeString(replica);
        }
        json.writeEndArray();
        json.writeArrayFieldStart("tokens");
        for (RingWalk.Stop stop : walk.stops()) {
            json.writeStartObject();
            json.writeNumberField("token", stop.token().position());
            json.writeStringField("node", stop.token().node());
            json.writeStringField("zone", stop.zone());
            name(json, "role", stop.role());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void replicas(JsonGenerator json, Explanation told) throws IOException {
        json.writeArrayFieldStart("replicas");
        for (Explanation.Replica replica : told.replicas()) {
            json.writeStartObject();
            json.writeStringField("node", replica.id());
            name(json, "state", replica.state());
            name(json, "mend", replica.mend());
            silence(json, replica.silence());
            record(json, "record", replica.held(), told.atMillis());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void record(JsonGenerator json, String name, Excerpt held, long nowMillis) throws IOException {
        if (held == null || held.state().isEmpty()) {
            json.writeNullField(name);
            return;
        }
        Versioned state = held.state();
        json.writeObjectFieldStart(name);
        json.writeObjectFieldStart("clock");
        for (Map.Entry<String, Long> entry : state.context().toMap().entrySet()) {
            json.writeNumberField(entry.getKey(), entry.getValue());
        }
        json.writeEndObject();
        json.writeStringField("promise", state.isReserved() ? state.promised().toString() : null);
        json.writeNumberField("siblingCount", state.siblings().size());
        json.writeArrayFieldStart("siblings");
        for (Sibling sibling : state.siblings().stream().limit(MAX_SIBLINGS).toList()) {
            sibling(json, sibling, held, nowMillis);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void sibling(JsonGenerator json, Sibling sibling, Excerpt held, long nowMillis) throws IOException {
        boolean expired = sibling.isOver(nowMillis);
        long expires = sibling.expiresMillis();
        json.writeStartObject();
        json.writeStringField("kind", expired ? "expired" : sibling.isTombstone() ? "tombstone" : "value");
        json.writeStringField("etag", ETags.of(sibling));
        json.writeStringField("timestamp", sibling.timestamp().toString());
        json.writeStringField("expires", expires == Expiry.NEVER_MILLIS ? null : ExpiryText.moment(expires));
        json.writeFieldName("value");
        if (expired || sibling.isTombstone()) {
            json.writeNull();
        } else {
            value(json, sibling.value(), held.size(sibling));
        }
        json.writeEndObject();
    }

    /** Writes the preview of a value. It is always a string, because a truncated JSON document is not valid JSON. */
    private static void value(JsonGenerator json, Value beginning, int size) throws IOException {
        String text = beginning.asText();
        json.writeStartObject();
        json.writeStringField("format", text == null ? "base64" : beginning.isJson() ? "json" : "text");
        json.writeStringField("preview", text == null ? Base64.getEncoder().encodeToString(beginning.bytes()) : text);
        json.writeBooleanField("truncated", beginning.bytes().length < size);
        json.writeNumberField("bytes", size);
        json.writeStringField("contentType", beginning.contentType());
        json.writeEndObject();
    }

    private static void hints(JsonGenerator json, Explanation told) throws IOException {
        json.writeArrayFieldStart("hints");
        for (Hint hint : told.hints()) {
            json.writeStartObject();
            json.writeStringField("keeper", hint.keeper());
            json.writeStringField("replica", hint.replica());
            json.writeStringField("timestamp", hint.timestamp().toString());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("hintsUnknown");
        for (Map.Entry<String, Silence> silent : told.hintsUnknown().entrySet()) {
            json.writeStartObject();
            json.writeStringField("node", silent.getKey());
            silence(json, silent.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void silence(JsonGenerator json, Silence silence) throws IOException {
        name(json, "reason", silence == null ? null : silence.reason());
        json.writeStringField("detail", silence == null ? null : silence.detail());
    }

    private static void name(JsonGenerator json, String member, Enum<?> constant) throws IOException {
        json.writeStringField(member, constant == null ? null : constant.name().toLowerCase(Locale.ROOT));
    }
}
