package io.kvorum.storage;

/** The place where a node keeps its records. Both engines use the same log, and a cluster may mix them. */
public enum EngineType {
    /** All records are in memory, with snapshots on disk. */
    MEMORY,
    /** The records are in a table on disk, with a cache in memory. */
    DISK
}
