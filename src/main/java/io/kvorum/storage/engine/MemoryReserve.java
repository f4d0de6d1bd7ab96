package io.kvorum.storage.engine;

import io.kvorum.storage.table.Store;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A little memory beyond a full store's limit, for the keys that a clustered Vert.x application writes in order to
 * start. Without it, the application that could delete entries would never come up. The reserve keeps its own account,
 * because a store may be far beyond a limit that was lowered. Used on the store's thread.
 */
final class MemoryReserve {
    private static final int PART_OF_LIMIT = 16;
    private static final long MAX_BYTES = 4 << 20;

    /** A key's entries in the store's table, and in {@link #charges}. */
    private static final int ENTRY_BYTES = 128;

    private static final Pattern MEMBERSHIP = Pattern.compile("vertx/[^/]+/members(/|$)");
    private static final Pattern DEPLOYMENT = Pattern.compile("vertx/[^/]+/subscriptions/|map:[^/]+/__vertx\\.haInfo");
    private static final Pattern LOCK = Pattern.compile("vertx/[^/]+/locks/|lock:");

    private final long bytes;
    private final Store store;

    /** The most that each key has taken, until it is purged. */
    private final Map<String, Long> charges = new HashMap<>();

    private long used;
    private long removedAtLastRefund;

    MemoryReserve(long limitBytes, Store store) {
        this.bytes = Math.min(MAX_BYTES, limitBytes / PART_OF_LIMIT);
        this.store = store;
    }

    /** Makes room for a record if its key is entitled to it. Locks cannot crowd out subscriptions, nor those the heartbeats. */
    boolean admit(Record record) {
        if (MEMBERSHIP.matcher(record.key()).lookingAt()) {
            return charge(record, bytes);
        }
        if (DEPLOYMENT.matcher(record.key()).lookingAt()) {
            return charge(record, bytes * 3 / 4);
        }
        return LOCK.matcher(record.key()).lookingAt() && charge(record, bytes / 2);
    }

    /** Makes room for the tombstone of a key that the store does not hold, such as one that only other replicas took. */
    boolean admitDelete(Record record) {
        return !record.versioned().siblings().isEmpty()
                && record.versioned().values().isEmpty()
                && charge(record, bytes / 4);
    }

    private boolean charge(Record record, long ceiling) {
        long size = (long) record.line().length + ENTRY_BYTES;
        if (used + size > ceiling) {
            refundPurgedKeys();
        }
        long more = size - charges.getOrDefault(record.key(), 0L);
        if (more <= 0) {
            return true;
        }
        if (used + more > ceiling) {
            return false;
        }
        charges.put(record.key(), size);
        used += more;
        return true;
    }

    private void refundPurgedKeys() {
        if (store.removedBytes() != removedAtLastRefund) {
            removedAtLastRefund = store.removedBytes();
            charges.keySet().removeIf(key -> store.find(key) == null);
            used = charges.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /** Call when the store has room, so that all its records are within the limit. */
    void refill() {
        if (used > 0) {
            charges.clear();
            used = 0;
        }
    }
}
