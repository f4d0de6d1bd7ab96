package io.kvorum.client;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;

/** The members of a valid answer, which is parsed only when one is wanted beyond the two that results ask for. Thread-safe. */
final class LazyAnswer extends AbstractMap<String, Object> {
    private final HttpCall.Answer answer;
    private final String etag;
    private final String expires;

    /** Null until it is wanted. */
    private volatile Map<String, Object> parsed;

    /**
     * @param etag null when the answer has none
     * @param expires null when the answer has none
     */
    LazyAnswer(HttpCall.Answer answer, String etag, String expires) {
        this.answer = answer;
        this.etag = etag;
        this.expires = expires;
    }

    @Override
    public Object get(Object name) {
        return Answers.ETAG.equals(name) ? etag : Answers.EXPIRES.equals(name) ? expires : parsed().get(name);
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
        return parsed().entrySet();
    }

    private Map<String, Object> parsed() {
        Map<String, Object> members = parsed;
        if (members == null) {
            members = answer.tagged().getMap();
            parsed = members;
        }
        return members;
    }
}
