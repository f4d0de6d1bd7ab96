package io.kvorum.storage.wal;

import io.kvorum.storage.StorageSettings;
import io.kvorum.version.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The records of one group commit, and the callbacks that wait for it. */
public final class Batch {
    /** The sequence number of the first record. The others follow without gaps. */
    private final long firstSequence;

    private final List<Record> records = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private long bytes;
    private long memory;

    /** The callbacks of one {@link Wal#whenDurable} call. Exactly one of them runs. */
    record Waiter(Runnable onDurable, Consumer<Throwable> onFailure) {}

    Batch(long firstSequence) {
        this.firstSequence = firstSequence;
    }

    /** Whether the record fits within the batch limits. An empty batch accepts a record of any size. */
    boolean hasRoom(Record record, StorageSettings settings) {
        return records.size() < settings.batchRecords()
                && (records.isEmpty() || bytes + record.line().length + 1 <= settings.batchBytes());
    }

    /** Adds a record that uses {@code heapBytes} of heap. */
    void add(Record record, long heapBytes) {
        records.add(record);
        memory += heapBytes;
        bytes += record.line().length + 1L;
    }

    void await(Waiter waiter) {
        waiters.add(waiter);
    }

    public long firstSequence() {
        return firstSequence;
    }

    long lastSequence() {
        return firstSequence + records.size() - 1;
    }

    public List<Record> records() {
        return records;
    }

    List<Waiter> waiters() {
        return waiters;
    }

    /** Returns the total length of the record lines, including their newlines. */
    long bytes() {
        return bytes;
    }

    /** Returns the bytes of heap that the records use. */
    long memory() {
        return memory;
    }

    List<byte[]> lines() {
        List<byte[]> lines = new ArrayList<>(records.size());
        for (Record record : records) {
            lines.add(record.line());
        }
        return lines;
    }
}
