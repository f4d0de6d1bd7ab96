package io.kvorum.request;

import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.List;

/**
 * The result of a write that W replicas have on disk.
 *
 * @param versioned the resulting state, including siblings. For a take, it has the deleted value in place of the tombstone,
 *     and for a rate limit the remaining tokens in place of the value
 * @param timestamp the write's own timestamp
 * @param queued whether the write is an insert that has waited for its key
 */
public record WriteAnswer(
        String key, Versioned versioned, HybridTimestamp timestamp, QuorumResult quorumResult, boolean queued) {
    /** The result of a write that has not waited for its key. */
    public WriteAnswer(String key, Versioned versioned, HybridTimestamp timestamp, QuorumResult quorumResult) {
        this(key, versioned, timestamp, quorumResult, false);
    }

    public WriteAnswer asQueued() {
        return new WriteAnswer(key, versioned, timestamp, quorumResult, true);
    }

    /** The response for a write that a later one has already replaced. It shows its own value, with an ETag that never matches. */
    public static WriteAnswer superseded(
            String key,
            Value valueOrNull,
            Attributes attributes,
            HybridTimestamp timestamp,
            QuorumResult quorumResult) {
        Sibling own = new Sibling(Dot.NONE, timestamp, valueOrNull, attributes);
        return new WriteAnswer(key, Versioned.of(VectorClock.of(Dot.NONE), List.of(own)), timestamp, quorumResult);
    }

    /** This response as a client sees it at the given time; see {@link Versioned#shownAt}. */
    public WriteAnswer shownAt(long nowMillis) {
        return versioned.hasExpired(nowMillis)
                ? new WriteAnswer(key, versioned.shownAt(nowMillis), timestamp, quorumResult, queued)
                : this;
    }
}
