package io.kvorum.version;

import java.util.Locale;

/** How concurrent writes to one key are reconciled. */
public enum ConflictPolicy {
    /** Last write wins: only the write with the highest (timestamp, actor, counter) is kept. */
    LWW,
    /**
     * All concurrent writes are kept as siblings. Reads return them all until a client reconciles them with a write
     * whose context covers them.
     */
    SIBLINGS;

    /** The name used in configuration: {@code lww} or {@code siblings}. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
