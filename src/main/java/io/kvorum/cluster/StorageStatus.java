package io.kvorum.cluster;

/**
 * Where a node keeps its records.
 *
 * @param engine its {@code storage.engine}
 * @param reserveBytes free disk space below which it refuses writes
 * @param tableBytes size of its table; 0 without one
 * @param recordBytes uncompressed length of the records in that table
 */
public record StorageStatus(String engine, long reserveBytes, long tableBytes, long recordBytes) {}
