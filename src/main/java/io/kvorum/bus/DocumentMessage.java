package io.kvorum.bus;

import io.vertx.core.json.JsonObject;
import java.util.function.Function;

/**
 * A client's message whose value was JSON text to begin with. Interceptors see the usual members, but the node stores the text. In any
 * other message the value is an object of the application, which its mapper encodes.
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
