package io.kvorum.bus;

import io.kvorum.json.fast.FastDocument;
import io.kvorum.request.RequestFields;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;

/**
 * A client's message whose value was JSON text to begin with. Interceptors see the usual members, and the node stores the text unless
 * they have changed the value. Any other value is an object of the application, which its mapper encodes.
 */
public final class DocumentMessage extends JsonObject {
    /** Transient for serializers that use reflection. */
    private final transient byte[] document;

    public DocumentMessage(byte[] document) {
        this.document = document;
    }

    byte[] document() {
        return document;
    }

    /** Returns an object whose only member is the document, as the value of a request. Most are parsed only if an interceptor reads them. */
    public static JsonObject parse(byte[] document) {
        return FastDocument.end(document, 0) == document.length && document[0] == '{'
                ? JsonObject.of(RequestFields.VALUE.name(), UnparsedObject.withScale(document))
                : parseNow(document);
    }

    private static JsonObject parseNow(byte[] document) {
        String member = "{\"value\":" + new String(document, StandardCharsets.UTF_8) + "}";
        return JsonObjects.readWithScale("The document", member.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the value still equals the text. An interceptor may have replaced it, or edited any part of it. */
    boolean isUnchanged() {
        String name = RequestFields.VALUE.name();
        Object value = getValue(name);
        if (value instanceof JsonObject object) {
            // JsonObject.equals() would also compare the classes of the two objects.
            return Arrays.equals(UnparsedObject.textOrNull(object), document)
                    || parseNow(document).equals(JsonObject.of(name, object.getMap()));
        }
        return parseNow(document).equals(JsonObject.of(name, value));
    }

    public boolean isOneLine() {
        for (byte each : document) {
            if (each == '\n' || each == '\r') {
                return false;
            }
        }
        return true;
    }

    /** The event bus delivers a copy. */
    @Override
    public JsonObject copy(Function<Object, ?> cloner) {
        return new DocumentMessage(document.clone()).mergeIn(super.copy(cloner));
    }
}
