/**
 * The storage engine as the rest of a node sees it. {@code StorageEngine} connects the other packages of
 * {@code storage} and lists its parts, and {@code Appender} is the write path.
 */
package io.kvorum.storage.engine;
