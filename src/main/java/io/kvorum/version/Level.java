package io.kvorum.version;

/**
 * What nodes may write to disk and to each other, in numbered steps: each level adds something that a build of the level before
 * does not understand. It says when a new form may be written. Reading does not depend on it: a node reads all that it knows.
 *
 * <p>Levels are added at the end, and never changed: directories and members tell their numbers.
 */
public enum Level {
    RELEASED(1, "nodes use the formats of the first release"),
    ATTRIBUTES(2, "stored data can carry metadata, and nodes preserve metadata that they do not recognize"),
    LISTS_AND_EXPIRY(3, "keys can be listed in order, values can expire, and JSON documents can be stored"),
    CONDITIONAL_WRITES(4, "conditional writes and linearizable reads are available"),
    PROMISE_FLOOR(5, "deleted and expired keys are purged sooner if they were used in conditional writes"),
    RETRYABLE_WRITES(6, "writes can have an ID, which makes them safe to retry");

    private final int number;
    private final String added;

    Level(int number, String added) {
        this.number = number;
        this.added = added;
    }

    /** What stands on disk and in calls: 1 for the first level, and one more for each that follows. */
    public int number() {
        return number;
    }

    /** What the level added, as a clause for people. */
    public String added() {
        return added;
    }
}
