package io.kvorum.version;

/**
 * A numbered version of the disk and wire formats. Each level adds something that builds of the previous level do not
 * understand. The cluster's level decides only what a node may write; a node always reads every format that its build
 * knows.
 *
 * <p>Levels are appended and never changed, because their numbers are stored in data directories and exchanged between
 * members.
 */
public enum Level {
    RELEASED(1, "nodes use the formats of the first release"),
    ATTRIBUTES(2, "stored data can carry metadata, and nodes preserve metadata that they do not recognize"),
    LISTS_AND_EXPIRY(3, "keys can be listed in order, values can expire, and JSON documents can be stored"),
    CONDITIONAL_WRITES(4, "conditional writes and linearizable reads are available"),
    PROMISE_FLOOR(5, "deleted and expired keys are purged sooner if they were used in conditional writes"),
    RETRYABLE_WRITES(6, "writes can have an ID, which makes them safe to retry"),
    INDEPENDENT_RANGES(7, "purges and membership changes do not wait for unrelated nodes that are down"),
    UNSYNCED_PROMISES(8, "repeated conditional writes to a key wait for one fsync instead of two");

    private final int number;
    private final String added;

    Level(int number, String added) {
        this.number = number;
        this.added = added;
    }

    /** The number used on disk and between nodes. Levels are numbered consecutively from 1. */
    public int number() {
        return number;
    }

    /** What the level added, as a clause for messages to operators. */
    public String added() {
        return added;
    }
}
