package io.kvorum.storage.wal;

import io.kvorum.version.FastLine;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;

/**
 * A reusable holder for a record read from a file. Most lines take the fast path and are parsed in place, because
 * creating objects for millions of records would take longer than the rest of recovery. The content is valid until the
 * next line is read. Not thread-safe.
 */
public final class RecordLine {
    private final FastLine plain = new FastLine();
    private Record record;

    /** Wraps a record that is already decoded. */
    static RecordLine of(Record record) {
        RecordLine line = new RecordLine();
        line.record = record;
        return line;
    }

    /**
     * Parses the reader's current line.
     *
     * @throws MalformedRecordException see {@link RecordCodec#decode}
     */
    public void read(LineReader lines) throws MalformedRecordException {
        record = plain.read(lines.bytes(), lines.from(), lines.to()) ? null : RecordCodec.decode(lines.line());
    }

    /**
     * Only verifies the reader's current line, which this node has just written; see {@link FastLine#skim}.
     *
     * @throws MalformedRecordException see {@link RecordCodec#decode}
     */
    public void skim(LineReader lines) throws MalformedRecordException {
        if (!plain.skim(lines.bytes(), lines.from(), lines.to())) {
            RecordCodec.decode(lines.line());
        }
    }

    /** Returns the line as the fast path parsed it, or null if the caller must use {@link #record}. */
    public FastLine plainOrNull() {
        return record == null ? plain : null;
    }

    public Record record() {
        return record == null ? plain.toRecord() : record;
    }
}
