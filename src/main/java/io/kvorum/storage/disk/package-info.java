/**
 * The disk engine's store. Start at {@code DiskStore}. It reaches RocksDB only through the {@link io.kvorum.port.Table}
 * port.
 *
 * @see <a href="../../../../../../docs/internals/disk-engine.md">src/docs/internals/disk-engine.md</a>
 */
package io.kvorum.storage.disk;
