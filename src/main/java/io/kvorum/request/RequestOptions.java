package io.kvorum.request;

import io.kvorum.version.Level;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What a request says beside its key and value: options of {@link RequestFields} with their values. Immutable. */
public final class RequestOptions {
    public static final RequestOptions NONE = new RequestOptions();

    /** As many as an attempt of a write has. */
    private static final int USUAL_FIELDS = 4;

    /** Fields and their values in turns. There are few: looking through them costs less than making a map. */
    private final Object[] said;

    /** An option as its sender spelt it. */
    private record Text(String text) {}

    private RequestOptions(Object... said) {
        this.said = said;
    }

    /**
     * Reads options from where they stand.
     *
     * @param fields those that may stand there; one that says nothing about the operation is checked and left out
     * @param said what was found in a field, null when it is not there
     * @throws io.kvorum.failure.KvorumException when one breaks a rule
     */
    public static RequestOptions read(
            Operation operation, String key, List<RequestField<?>> fields, Function<RequestField<?>, Object> said) {
        Object[] all = NONE.said;
        int length = 0;
        for (RequestField<?> field : fields) {
            Object found = said.apply(field);
            if (found != null) {
                field.requireAllowedOn(operation);
                Object value = field.read(key, found);
                if (field.isOn(operation)) {
                    all = length < all.length ? all : Arrays.copyOf(all, length + 2 * USUAL_FIELDS);
                    all[length++] = field;
                    all[length++] = value;
                }
            }
        }
        return length == 0 ? NONE : new RequestOptions(length == all.length ? all : Arrays.copyOf(all, length));
    }

    /** What the request says here, null when it says nothing. */
    @SuppressWarnings("unchecked") // a value is put in with the field that made it
    public <T> T get(RequestField<T> field) {
        for (int i = 0; i < said.length; i += 2) {
            if (said[i] == field) {
                return (T) said[i + 1];
            }
        }
        return null;
    }

    /** Whether the option is there, be it as a text. */
    public boolean says(RequestField<?> field) {
        return get(field) != null;
    }

    /** Whether the request says nothing. */
    public boolean isEmpty() {
        return said.length == 0;
    }

    /** Whether the flag is there and set. */
    public boolean has(RequestField<Boolean> flag) {
        return Boolean.TRUE.equals(get(flag));
    }

    /** The level that all members must have reached before a request may say all of this. */
    public Level level() {
        Level level = Level.RELEASED;
        for (int i = 0; i < said.length; i += 2) {
            Level since = ((RequestField<?>) said[i]).since();
            level = since.compareTo(level) > 0 ? since : level;
        }
        return level;
    }

    /** These and this one, instead of what was said there before; these alone when the value is null. */
    public <T> RequestOptions with(RequestField<T> field, T value) {
        return value == null ? this : put(field, value);
    }

    /**
     * As {@link #with}, for a client: the option is sent unchecked, as its {@code toString} spells it. Only {@link #written} can tell
     * such an option, {@link #get} cannot.
     */
    public RequestOptions withText(RequestField<?> field, Object value) {
        return value == null ? this : put(field, new Text(value.toString()));
    }

    /** Each option as a node is to read it in a request for this key, in the order in which they were added. */
    public Map<RequestField<?>, Object> written(String key) {
        Map<RequestField<?>, Object> written = new LinkedHashMap<>();
        for (int i = 0; i < said.length; i += 2) {
            RequestField<?> field = (RequestField<?>) said[i];
            written.put(field, said[i + 1] instanceof Text spelt ? spelt.text() : field.write(key, this));
        }
        return written;
    }

    /** These without what they say here. */
    public RequestOptions without(RequestField<?> field) {
        RequestOptions left = NONE;
        for (int i = 0; i < said.length; i += 2) {
            left = said[i] == field ? left : left.put(said[i], said[i + 1]);
        }
        return left;
    }

    /** These and the others. */
    public RequestOptions and(RequestOptions others) {
        if (isEmpty()) {
            return others;
        }
        RequestOptions all = this;
        for (int i = 0; i < others.said.length; i += 2) {
            all = all.put(others.said[i], others.said[i + 1]);
        }
        return all;
    }

    private RequestOptions put(Object field, Object value) {
        int at = 0;
        while (at < said.length && said[at] != field) {
            at += 2;
        }
        Object[] all = Arrays.copyOf(said, Math.max(said.length, at + 2));
        all[at] = field;
        all[at + 1] = value;
        return new RequestOptions(all);
    }

    private Map<Object, Object> asMap() {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < said.length; i += 2) {
            map.put(said[i], said[i + 1]);
        }
        return map;
    }

    @Override
    public boolean equals(Object o) {
        if (!(o instanceof RequestOptions other) || said.length != other.said.length) {
            return false;
        }
        for (int i = 0; i < said.length; i += 2) {
            if (!said[i + 1].equals(other.get((RequestField<?>) said[i]))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return asMap().hashCode();
    }

    @Override
    public String toString() {
        return asMap().toString();
    }
}
