package io.kvorum.storage.disk;

import io.kvorum.storage.table.Expired;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;

/** Which index rows a table has. Version 0.4.0 would not keep the second format up to date, so that needs level 6. */
enum IndexFormat {
    /** Live rows are empty. Values with a TTL are indexed among the tombstones, and by their expiry only if the key is reserved. */
    FIRST,
    /** Records are written in the second format, but may still have rows of the first. */
    UPGRADING,
    /** As {@link Rows} describes. */
    SECOND;

    /** @param cursorOrNull the value of {@link Rows#UPGRADE} */
    static IndexFormat of(byte[] cursorOrNull) {
        if (cursorOrNull == null) {
            return FIRST;
        }
        return cursorOrNull.length == 0 ? SECOND : UPGRADING;
    }

    /** The time under which a record is indexed when it is written. */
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
