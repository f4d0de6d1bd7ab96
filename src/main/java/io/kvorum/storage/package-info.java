/**
 * The durable storage of one node: records in memory or on disk, a write-ahead log, and snapshots that keep the log
 * short. Start at {@code engine/StorageEngine}, which lists the parts.
 *
 * <p>Package rule: pure logic, with I/O through ports. Everything runs on the store's thread, except work handed to
 * {@link io.kvorum.port.Background}. That thread is an event loop for the memory engine, and a dedicated one for the
 * disk engine.
 *
 * @see <a href="../../../../../docs/internals/storage.md">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage;
