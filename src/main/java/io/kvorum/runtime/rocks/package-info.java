/**
 * The disk engine's tables in RocksDB. Start at {@code RocksTables}, which loads that optional library only when a
 * table is opened.
 */
package io.kvorum.runtime.rocks;
