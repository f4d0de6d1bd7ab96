package io.kvorum.api;

import io.kvorum.client.AddResult;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.PutResult;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A key and its value, as returned by a read, write or list. Instances are immutable. */
public final class Entry {
    private final String key;
    private final List<Value> siblings;
    private final String etag;
    private final Instant expires;
    private final String context;

    private Entry(String key, List<Value> siblings, String etag, Instant expires, String context) {
        this.key = key;
        this.siblings = siblings;
        this.etag = etag;
        this.expires = expires;
        this.context = context;
    }

    static Optional<Entry> of(GetResult read, Conversion conversion) {
        List<Value> values = conversion.of(read.key()).values(read.siblings());
        return read.found()
                ? Optional.of(new Entry(read.key(), values, read.etag(), read.expires(), read.context()))
                : Optional.empty();
    }

    static Entry of(PutResult write, io.kvorum.version.Value sent, Conversion conversion) {
        List<Value> told = conversion.of(write.key()).values(write.siblings());
        List<Value> values = told.isEmpty() ? List.of(new Value(sent, conversion)) : told;
        return new Entry(write.key(), values, write.etag(), write.expires(), write.context());
    }

    static Entry of(AddResult add, Conversion conversion) {
        Value sum = new Value(conversion.encode(add.value()), conversion.of(add.key()));
        return new Entry(add.key(), List.of(sum), add.etag(), add.expires(), null);
    }

    static Entry of(KeyEntry listed, Conversion conversion) {
        return new Entry(
                listed.key(),
                conversion.of(listed.key()).values(listed.siblings()),
                listed.etag(),
                listed.expires(),
                null);
    }

    /** Returns the key. */
    public String key() {
        return key;
    }

    /**
     * Returns the value.
     *
     * @throws IllegalStateException if there are several {@link #siblings()}, or values were not requested
     */
    public Value value() {
        if (siblings.isEmpty()) {
            throw new IllegalStateException(
                    "This entry has no value because the list or watch call did not request values");
        }
        if (siblings.size() > 1) {
            throw new IllegalStateException("The key has " + siblings.size()
                    + " siblings (conflicting values). Read them with getEntry(key).siblings(), merge them, and write"
                    + " the result with the entry's context()");
        }
        return siblings.get(0);
    }

    /** Shorthand for {@code value().text()}. */
    public String text() {
        return value().text();
    }

    /** Shorthand for {@code value().as(type)}. */
    public <T> T as(Class<T> type) {
        return value().as(type);
    }

    /**
     * Returns the ETag that identifies this version for a conditional write. It is null in a list, and if there are
     * several siblings.
     */
    public String etag() {
        return etag;
    }

    /** Returns when the value expires, or empty if it has no expiry. */
    public Optional<Instant> expires() {
        return Optional.ofNullable(expires);
    }

    /**
     * Returns all values of the key. There are several only after concurrent writes in a cluster with {@code conflicts:
     * siblings}.
     */
    public List<Value> siblings() {
        return siblings;
    }

    /**
     * Returns the context, which makes a write replace all {@link #siblings()} when passed to
     * {@link WriteOptions#context}. It is null for entries from a list, watch or add.
     */
    public String context() {
        return context;
    }

    /** Returns a description that omits the value, which may be large or secret. */
    @Override
    public String toString() {
        return "Entry[key=" + key + ", etag=" + etag + (expires == null ? "" : ", expires=" + expires) + "]";
    }
}
