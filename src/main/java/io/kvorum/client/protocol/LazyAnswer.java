package io.kvorum.client.protocol;

import io.kvorum.client.KeyEntry;
import io.kvorum.request.RequestFields;
import io.vertx.core.json.JsonObject;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The members of a valid answer, which is parsed only when one is wanted beyond those that results ask for. Thread-safe. */
public final class LazyAnswer extends AbstractMap<String, Object> {
    private final Supplier<JsonObject> parser;
    private final String etag;
    private final String expires;

    /** Null until it is wanted. */
    private volatile Map<String, Object> parsed;

    /**
     * @param etag null when the answer has none
     * @param expires null when the answer has none
     */
    public LazyAnswer(Supplier<JsonObject> parser, String etag, String expires) {
        this.parser = parser;
        this.etag = etag;
        this.expires = expires;
    }

    @Override
    public Object get(Object name) {
        return Answers.ETAG.equals(name) ? etag : Answers.EXPIRES.equals(name) ? expires : parsed().get(name);
    }

    /** {@link KeyEntry#isPrefix} asks for {@code prefix}, which no answer about a key has. */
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
