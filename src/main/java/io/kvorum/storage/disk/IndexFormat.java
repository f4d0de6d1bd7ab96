package io.kvorum.storage.disk;

import io.kvorum.storage.table.Expired;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;

/**
 * The format of a table's index rows. Version 0.4.0 would not keep the second format up to date, so that format needs
 * level 6.
 */
enum IndexFormat {
    /** Live rows are empty. Values with a TTL are indexed among the tombstones, and by their expiry only if the key is reserved. */
    FIRST,
    /** Writes use the second format, but records may still have index rows in the first. */
    UPGRADING,
    /** The format that {@link Rows} describes. */
    SECOND;

    /** Returns the format that this value of the {@link Rows#UPGRADE} row indicates. */
    static IndexFormat of(byte[] cursorOrNull) {
        if (cursorOrNull == null) {
            return FIRST;
        }
        return cursorOrNull.length == 0 ? SECOND : UPGRADING;
    }

    /** Returns the time under which a write in this format indexes the record. */
    long indexedMillis(Expired kind, Versioned state) {
        long due = kind.dueMillis(state);
        if (this != FIRST) {
            return due;
        }
        return switch (kind) {
            case RECORDS, RESERVED_KEYS -> due;
            case TOMBSTONES -> kind.dueMillis(state.shownAt(Expiry.NEVER_MILLIS - 1));
            case RESERVED_VALUES ->
                due == Expiry.NEVER_MILLIS
                        ? due
                        : state.siblings().stream()
                                .mapToLong(Sibling::expiresMillis)
                                .max()
                                .orElseThrow();
            case PLAIN_VALUES, RECEIPTS -> Expiry.NEVER_MILLIS;
        };
    }
}
