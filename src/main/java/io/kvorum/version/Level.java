package io.kvorum.version;

/**
 * What nodes may write to disk and to each other, in numbered steps: each level adds something that a build of the level before
 * does not understand. It says when a new form may be written. Reading does not depend on it: a node reads all that it knows.
 *
 * <p>Levels are added at the end, and never changed: directories and members tell their numbers.
 */
public enum Level {
    RELEASED(1, "The formats of the first release"),
    ATTRIBUTES(2, "Stored data can carry metadata, and nodes preserve metadata that they do not recognize"),
    LISTS_AND_EXPIRY(3, "Keys can be listed in order, values can expire, and a value can be a JSON document"),
    CONDITIONAL_WRITES(4, "Replicas run Paxos rounds for conditional writes and linearizable reads"),
    PROMISE_FLOOR(5, "Keys used in conditional writes are now purged sooner after expiry or deletion"),
    RETRYABLE_WRITES(6, "Writes can have an ID, which makes them safe to retry");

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

    /** What the level added, in a sentence for people. */
    public String added() {
        return added;
    }
}
