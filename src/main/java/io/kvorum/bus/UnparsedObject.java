package io.kvorum.bus;

import io.vertx.core.json.JsonObject;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A response or document on the event bus that is parsed only when its members are used. Kvorum reads the JSON text
 * instead, which is several times faster. The recipient gets a copy, and that is a plain {@link JsonObject}.
 */
public final class UnparsedObject extends JsonObject {
    private static final class Members extends AbstractMap<String, Object> {
        private final byte[] text;
        private final boolean keepsScale;

        /** Null until the members are first used. */
        private volatile Map<String, Object> parsed;

        Members(byte[] text, boolean keepsScale) {
            this.text = text;
            this.keepsScale = keepsScale;
        }

        private synchronized Map<String, Object> parsed() {
            if (parsed == null) {
                JsonObject object = keepsScale
                        ? JsonObjects.readWithScale("The document", text)
                        : JsonObjects.read("The response", text);
                parsed = object.getMap();
            }
            return parsed;
        }

        @Override
        public Object get(Object name) {
            return parsed().get(name);
        }

        @Override
        public Object put(String name, Object value) {
            return parsed().put(name, value);
        }

        @Override
        public Set<Entry<String, Object>> entrySet() {
            return parsed().entrySet();
        }
    }

    /** Wraps a valid JSON object, whose bytes must not change. */
    public UnparsedObject(byte[] text) {
        this(new Members(text, false));
    }

    private UnparsedObject(Members members) {
        super(members);
    }

    /** Like the constructor, for an object that may be written as JSON again; see {@link JsonObjects#readWithScale}. */
    static UnparsedObject withScale(byte[] text) {
        return new UnparsedObject(new Members(text, true));
    }

    /** Returns the text of such an object or its copy. Null for any other object, and once its members may have changed. */
    public static byte[] textOrNull(JsonObject object) {
        return object.getMap() instanceof Members members && members.parsed == null ? members.text : null;
    }

    @Override
    public JsonObject copy(Function<Object, ?> cloner) {
        return getMap() instanceof Members members && members.parsed == null
                ? new JsonObject(new Members(members.text, members.keepsScale))
                : super.copy(cloner);
    }
}
