package io.kvorum.storage.wal;

import io.kvorum.version.FastLine;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;

/**
 * A record as it is read back from a file: mostly a plain line that is looked at where it lies, because making objects of
 * millions of records takes longer than all else that a recovery does. Says something until the next line is read; used by
 * one thread.
 */
public final class RecordLine {
    private final FastLine plain = new FastLine();
    private Record record;

    /** A record that is an object already. */
    static RecordLine of(Record record) {
        RecordLine line = new RecordLine();
        line.record = record;
        return line;
    }

    /**
     * Reads the line that the reader is at.
     *
     * @throws MalformedRecordException see {@link RecordCodec#decode}
     */
    public void read(LineReader lines) throws MalformedRecordException {
        record = plain.read(lines.bytes(), lines.from(), lines.to()) ? null : RecordCodec.decode(lines.line());
    }

    /**
     * Only checks the line that the reader is at, which this node has just written; see {@link FastLine#skim}.
     *
     * @throws MalformedRecordException see {@link RecordCodec#decode}
     */
    public void skim(LineReader lines) throws MalformedRecordException {
        if (!plain.skim(lines.bytes(), lines.from(), lines.to())) {
            RecordCodec.decode(lines.line());
        }
    }

    /** The parts of the line, null when only {@link #record} can tell. */
    public FastLine plainOrNull() {
        return record == null ? plain : null;
    }

    public Record record() {
        return record == null ? plain.toRecord() : record;
    }
}
