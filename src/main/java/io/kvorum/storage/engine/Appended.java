package io.kvorum.storage.engine;

import io.kvorum.version.Record;

/**
 * The result of a write or merge, which may not be durable yet.
 *
 * @param record the key's state after the write
 * @param sequence the argument for {@link Appender#whenDurable}; 0 if the state was already durable
 */
public record Appended(Record record, long sequence) {}
