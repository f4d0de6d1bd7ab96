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
 * A write that W replicas hold on disk.
 *
 * @param versioned the state that the write made, siblings included. That of a take shows the deleted value in place of the tombstone
 * @param timestamp of the write itself
 */
public record WriteAnswer(String key, Versioned versioned, HybridTimestamp timestamp, QuorumResult quorumResult) {
    /** For a write that a later one has replaced already. It shows its own value, under an ETag that no value ever has. */
    public static WriteAnswer replacedAtOnce(
            String key,
            Value valueOrNull,
            Attributes attributes,
            HybridTimestamp timestamp,
            QuorumResult quorumResult) {
        Sibling own = new Sibling(Dot.NONE, timestamp, valueOrNull, attributes);
        return new WriteAnswer(key, Versioned.of(VectorClock.of(Dot.NONE), List.of(own)), timestamp, quorumResult);
    }

    /** The same as a client is shown it at this time, see {@link Versioned#shownAt}. */
    public WriteAnswer shownAt(long nowMillis) {
        return versioned.hasExpired(nowMillis)
                ? new WriteAnswer(key, versioned.shownAt(nowMillis), timestamp, quorumResult)
                : this;
    }
}
