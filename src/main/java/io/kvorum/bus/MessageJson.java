package io.kvorum.bus;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestFields;
import io.kvorum.runtime.ApplicationJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;

/** Writes a client's event bus message as JSON, in which the HTTP API finds the same {@link JsonObjects#fields}. */
public final class MessageJson {
    private MessageJson() {}

    /** Encodes a message, or throws INVALID_REQUEST if the message holds an object that has no JSON form */
    public static byte[] write(Object message) {
        if (!(message instanceof JsonObject object)) {
            return ofApplication(message);
        }
        Buffer text = Buffer.buffer("{");
        object.getMap().forEach((name, field) -> {
            if (name.equals(RequestFields.VALUE.name()) && !(field instanceof String)) {
                appendValue(text, object, field instanceof Buffer buffer ? buffer.getBytes() : field);
            } else {
                boolean isPlain = field instanceof String || field instanceof Number || field instanceof Boolean;
                append(text, name, isPlain ? JsonObjects.write(field) : ofApplication(field));
            }
        });
        return text.appendString("}").getBytes();
    }

    private static void appendValue(Buffer text, JsonObject message, Object value) {
        if (value instanceof byte[] bytes) {
            append(
                    text,
                    RequestFields.VALUE_BASE64.name(),
                    JsonObjects.write(Base64.getEncoder().encodeToString(bytes)));
        } else {
            append(
                    text,
                    RequestFields.VALUE.name(),
                    message instanceof DocumentMessage own && own.isUnchanged()
                            ? own.document()
                            : ofApplication(value));
        }
    }

    private static void append(Buffer text, String name, byte[] json) {
        text.appendString(text.length() > 1 ? "," : "")
                .appendBytes(JsonObjects.write(name))
                .appendString(":")
                .appendBytes(json);
    }

    private static byte[] ofApplication(Object value) {
        try {
            return ApplicationJson.bytes(value);
        } catch (EncodeException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, "The message contains an unsupported value. " + e.getMessage());
        }
    }
}
