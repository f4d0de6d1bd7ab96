package io.kvorum.cluster.status;

/**
 * A node's report of where it keeps its records.
 *
 * @param engine the node's {@code storage.engine}
 * @param reserveBytes the free disk space below which the node refuses writes
 * @param tableBytes the size of the node's table; 0 without one
 * @param recordBytes the uncompressed length of the records in that table
 */
public record StorageStatus(String engine, long reserveBytes, long tableBytes, long recordBytes) {}
