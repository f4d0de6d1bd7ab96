package io.kvorum.replication.repair;

import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.function.Predicate;

/** The hints for one node, oldest first, with at most one for each key. Used on one loop, except for {@link #size}. */
final class HintQueue {
    /** An estimate of the heap for a hint's objects and its place in the queue, which outweigh a small value. */
    private static final int OBJECT_BYTES = 512;

    private final LinkedHashMap<String, Hint> hints = new LinkedHashMap<>();

    /** The sum of the hints' estimated sizes. */
    private long bytes;
    /** The number of hints, published for metrics scrapes. */
    private volatile int publishedSize;

    /**
     * A record that a node missed. A hint lacks the record's encoded line, which would hold the values a second time.
     *
     * @param bytes an estimate of the heap that the hint takes
     */
    record Hint(String key, Versioned versioned, int bytes) {
        static Hint of(Record record) {
            return new Hint(record.key(), record.versioned(), record.line().length + OBJECT_BYTES);
        }

        Record record() {
            return Record.of(key, versioned);
        }
    }

    /** The hint for a key; null if there is none. */
    Hint find(String key) {
        return hints.get(key);
    }

    /** Appends a hint, and removes an earlier one for its key. */
    void put(Hint hint) {
        Hint earlier = hints.remove(hint.key());
        hints.put(hint.key(), hint);
        bytes += hint.bytes() - (earlier == null ? 0 : earlier.bytes());
        publishedSize = hints.size();
    }

    /** Removes a hint unless another hint for its key has replaced it, and returns whether it did. */
    boolean remove(Hint hint) {
        boolean removed = hints.remove(hint.key(), hint);
        bytes -= removed ? hint.bytes() : 0;
        publishedSize = hints.size();
        return removed;
    }

    void clear() {
        hints.clear();
        bytes = 0;
        publishedSize = 0;
    }

    Hint oldest() {
        return hints.values().iterator().next();
    }

    /** A live view of the hints, oldest first. */
    Collection<Hint> all() {
        return hints.values();
    }

    boolean isEmpty() {
        return hints.isEmpty();
    }

    /** The number of hints. Callable from any thread. */
    int size() {
        return publishedSize;
    }

    long bytes() {
        return bytes;
    }

    boolean hasKey(Predicate<String> wanted) {
        return hints.keySet().stream().anyMatch(wanted);
    }
}
