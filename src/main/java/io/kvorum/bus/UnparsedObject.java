package io.kvorum.bus;

import io.vertx.core.json.JsonObject;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A response on the event bus that is parsed only when its members are used. Kvorum's client reads the JSON text
 * instead, which is several times faster. The recipient gets a copy, and that is a plain {@link JsonObject}.
 */
public final class UnparsedObject extends JsonObject {
    private static final class Members extends AbstractMap<String, Object> {
        private final byte[] text;

        /** Null until the members are first used. */
        private volatile Map<String, Object> parsed;

        Members(byte[] text) {
            this.text = text;
        }

        private synchronized Map<String, Object> parsed() {
            if (parsed == null) {
                parsed = JsonObjects.read("The response", text).getMap();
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
        super(new Members(text));
    }

    /** Returns the text of such a response or its copy. Null for any other object, and once its members may have changed. */
    public static byte[] textOrNull(JsonObject object) {
        return object.getMap() instanceof Members members && members.parsed == null ? members.text : null;
    }

    @Override
    public JsonObject copy(Function<Object, ?> cloner) {
        byte[] text = textOrNull(this);
        return text == null ? super.copy(cloner) : new JsonObject(new Members(text));
    }
}
