package io.kvorum.request;

import io.kvorum.version.ContextToken;
import io.kvorum.version.Versioned;

/**
 * The result of reading a key from R replicas.
 *
 * @param versioned the merge of their responses; empty if none has a record of the key
 */
public record ReadAnswer(String key, Versioned versioned, QuorumResult quorumResult) {
    /** The response's context token, or null if no write of the key is known. */
    public String contextOrNull() {
        return versioned.wasWritten() ? ContextToken.of(versioned).encode(key) : null;
    }

    /** This response as a client sees it at the given time; see {@link Versioned#shownAt}. */
    public ReadAnswer shownAt(long nowMillis) {
        return versioned.hasExpired(nowMillis) ? new ReadAnswer(key, versioned.shownAt(nowMillis), quorumResult) : this;
    }
}
