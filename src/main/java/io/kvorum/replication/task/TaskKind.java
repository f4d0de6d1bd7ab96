package io.kvorum.replication.task;

import java.util.Locale;

/** The kinds of work whose duration grows with the data. */
public enum TaskKind {
    /** A node that has lost data fetches its key ranges again. */
    REBUILD,
    /** A node receives the key ranges that it gained in an immediate change of members. */
    TRANSFER,
    /** A node copies the keys that a move assigns to it. */
    MOVE,
    /** A node removes the records of key ranges that it has lost. */
    CLEANUP,
    /** A node compares its records with other replicas, and repairs those that differ. */
    ANTI_ENTROPY,
    /** A node that started on old files looks for values that the other replicas have purged. */
    OLD_FILES_CHECK,
    BACKUP,
    RESTORE;

    /** The name used in JSON and metrics, for example {@code anti_entropy}. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
