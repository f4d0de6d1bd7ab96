package io.kvorum.storage;

/** Where a node keeps its records. The log is the same for both, and a cluster may mix them. */
public enum EngineType {
    /** All in memory, with snapshots on disk. */
    MEMORY,
    /** In a table on disk, with a cache in memory. */
    DISK
}
