package io.kvorum.storage.table;

/** Kinds of records that become removable as time passes. A store finds each kind without a look at all other records. */
public enum Ended {
    /** Records that nobody has to know of any more; see {@link io.kvorum.version.Versioned#neededUntilMillis}. */
    RECORDS,
    /** Reserved keys that still hold a value which has expired. */
    RESERVED_VALUES,
    /** Reserved keys without a value; see {@link io.kvorum.version.ReservedKeys#unusedSinceMillis}. */
    RESERVED_KEYS
}
