package io.kvorum.client.protocol;

import io.kvorum.client.KeyEntry;
import io.kvorum.request.RequestFields;
import io.vertx.core.json.JsonObject;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The members of a valid response, as a map that parses the response on demand. The members that results themselves
 * read are available without parsing. Thread-safe.
 */
public final class LazyAnswer extends AbstractMap<String, Object> {
    private final Supplier<JsonObject> parser;
    private final String etag;
    private final String expires;

    /** Null until the response is first parsed. */
    private volatile Map<String, Object> parsed;

    /** Creates the map. {@code etag} and {@code expires} are null if the response lacks them. */
    public LazyAnswer(Supplier<JsonObject> parser, String etag, String expires) {
        this.parser = parser;
        this.etag = etag;
        this.expires = expires;
    }

    @Override
    public Object get(Object name) {
        return AnswerMembers.ETAG.equals(name)
                ? etag
                : AnswerMembers.EXPIRES.equals(name) ? expires : parsed().get(name);
    }

    /** Avoids parsing when {@link KeyEntry#isPrefix} asks for {@code prefix}, which no response about a key has. */
    @Override
    public boolean containsKey(Object name) {
        return !RequestFields.PREFIX.name().equals(name) && parsed().containsKey(name);
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
        return parsed().entrySet();
    }

    private Map<String, Object> parsed() {
        Map<String, Object> members = parsed;
        if (members == null) {
            members = parser.get().getMap();
            parsed = members;
        }
        return members;
    }
}
