package io.kvorum.testing;

import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Map;

/** Builds versioned records with explicit actors and timestamps, without a storage engine. */
public final class Versions {
    private Versions() {}

    /** Returns the record after the first write of a key. A null text writes a tombstone. */
    public static Record first(String key, String actor, long millis, String textOrNull) {
        return after(Record.of(key, Versioned.empty()), actor, millis, textOrNull);
    }

    /** Returns the record after a write that causally follows, and so supersedes, the given one. A null text writes a tombstone. */
    public static Record after(Record previous, String actor, long millis, String textOrNull) {
        Versioned before = previous.versioned();
        Dot dot = new Dot(actor, before.context().get(actor) + 1);
        Value value = textOrNull == null ? null : Value.text(textOrNull);
        HybridTimestamp timestamp = HybridTimestamp.ofMillis(millis);
        return Record.of(
                previous.key(), before.write(dot, timestamp, before.context(), value, ConflictPolicy.SIBLINGS));
    }

    /** Returns the record after the first write of a key with a TTL. */
    public static Record expiring(String key, String actor, long millis, String text, long ttlMillis) {
        return Record.of(
                key,
                Versioned.empty()
                        .write(
                                new Dot(actor, 1),
                                HybridTimestamp.ofMillis(millis),
                                null,
                                Value.text(text),
                                Expiry.after(ttlMillis).beside(Attributes.NONE, millis),
                                ConflictPolicy.LWW));
    }

    /** Returns the record as a future build might write it, with an unknown attribute on the key and on each sibling. */
    public static Record withUnknownAttributes(Record record, String text) {
        Versioned original = record.versioned();
        Attributes unknown = Attributes.of(Map.of("unheardOf", text));
        List<Sibling> siblings = original.siblings().stream()
                .map(sibling -> new Sibling(sibling.dot(), sibling.timestamp(), sibling.value(), unknown))
                .toList();
        return Record.of(record.key(), Versioned.of(original.context(), siblings, unknown));
    }

    /** Returns the first value as text, or null if there is none. */
    public static String text(Versioned versioned) {
        return versioned.values().isEmpty()
                ? null
                : versioned.values().get(0).value().asText();
    }

    /** Merges two records, and keeps concurrent writes as siblings. */
    public static Record mergedAsSiblings(Record one, Record other) {
        return Record.of(one.key(), one.versioned().merge(other.versioned(), ConflictPolicy.SIBLINGS));
    }

    /** Merges two records under last write wins. */
    public static Record merged(Record one, Record other) {
        return Record.of(one.key(), one.versioned().merge(other.versioned(), ConflictPolicy.LWW));
    }
}
