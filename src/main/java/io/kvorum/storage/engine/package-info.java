/**
 * A node's store as its owner sees it. {@code StorageEngine} connects the other packages of {@code storage}, and {@code Appender} is
 * the write path.
 */
package io.kvorum.storage.engine;
