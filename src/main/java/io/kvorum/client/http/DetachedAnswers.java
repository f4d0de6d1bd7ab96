package io.kvorum.client.http;

import io.kvorum.bus.JsonObjects;
import io.kvorum.client.GetResult;
import io.kvorum.client.SiblingView;
import io.kvorum.client.protocol.AnswerMembers;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Conditions;
import io.kvorum.client.protocol.LazyAnswer;
import io.kvorum.json.fast.FastJson;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.ValueJson;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/** The parser for responses in the {@link DetachedForm}. Its results equal those of the same responses in JSON. */
public final class DetachedAnswers {
    private static final String WHAT = "The response";

    /** The size in bytes of a typical key and content type, with their member names. */
    private static final int ENVELOPE = 256;

    private DetachedAnswers() {}

    /** Reads the response to a get. Throws as {@link Answers} does if the response is malformed. */
    public static GetResult get(String key, HttpCall.Answer answer) {
        Buffer body = answer.body();
        int newline = 0;
        while (body.getByte(newline) != '\n') {
            newline++;
        }
        JsonObject line = answer.about(key, JsonObjects.read(WHAT, body.getBytes(0, newline)), false);
        Value value = value(line, body.getBytes(newline + 1, body.length()));
        String timestamp = Answers.text(line, "timestamp");
        String etag = Conditions.etagOf(answer.etag());
        LazyAnswer whole =
                new LazyAnswer(() -> inJson(line, value, etag), etag, Answers.text(line, AnswerMembers.EXPIRES));
        return new GetResult(
                Answers.required(line, "key"),
                List.of(new SiblingView(value, timestamp, Optional.empty())),
                Answers.clock(line),
                timestamp,
                Answers.text(line, "context"),
                Answers.replicas(line),
                new JsonObject(whole));
    }

    private static Value value(JsonObject line, byte[] bytes) {
        // A proxy that ends a body by closing the connection can truncate it unnoticed.
        long announced = line.getLong(DetachedForm.BYTES);
        if (announced != bytes.length) {
            throw new IllegalArgumentException(
                    WHAT + " declares a value of " + announced + " bytes, but the actual length is " + bytes.length);
        }
        return new Value(bytes, Answers.text(line, "contentType"), line.getBoolean(DetachedForm.JSON, false));
    }

    /** Rebuilds the response as a node would send it in JSON. */
    private static JsonObject inJson(JsonObject line, Value value, String etag) {
        FastJson json = new FastJson(ENVELOPE + ValueJson.estimateSize(value));
        json.put('{');
        json.putMember("key", line.getString("key"));
        ValueJson.putInAnswer(json, value);
        json.put('}');
        JsonObject whole = JsonObjects.read(WHAT, json.toBytes()).mergeIn(line);
        whole.remove(DetachedForm.BYTES);
        whole.remove(DetachedForm.JSON);
        return etag == null ? whole : whole.put(AnswerMembers.ETAG, etag);
    }
}
