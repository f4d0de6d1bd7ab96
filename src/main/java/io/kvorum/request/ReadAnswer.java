package io.kvorum.request;

import io.kvorum.version.ContextToken;
import io.kvorum.version.Versioned;

/**
 * What R replicas together know of a key.
 *
 * @param versioned the merge of their answers; empty when none of them ever heard of the key
 */
public record ReadAnswer(String key, Versioned versioned, QuorumResult quorumResult) {
    /** The context that goes with it; null when nothing was ever seen of the key. */
    public String contextOrNull() {
        return versioned.wasWritten() ? ContextToken.of(versioned).encode(key) : null;
    }

    /** The same as a client is shown it at this time, see {@link Versioned#shownAt}. */
    public ReadAnswer shownAt(long nowMillis) {
        return versioned.hasExpired(nowMillis) ? new ReadAnswer(key, versioned.shownAt(nowMillis), quorumResult) : this;
    }
}
