package io.kvorum.storage.wal;

import io.kvorum.json.fast.Checksum;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An intact record inside a damaged line. If the damage hit a newline, the records on either side of it are still
 * readable.
 *
 * @param start the record's offset in the line
 * @param end the offset at which the record ends, exclusive
 */
record IntactRecord(int start, int end, Record record) {
    /** Returns all intact records of a line, in order. */
    static List<IntactRecord> in(byte[] line) {
        List<IntactRecord> found = new ArrayList<>();
        int start = WalFormat.recordStart(line, 0);
        while (start >= 0) {
            int end = Checksum.endOfSealed(line, start);
            IntactRecord intact = end < 0 ? null : decode(line, start, end);
            if (intact != null) {
                found.add(intact);
            }
            start = WalFormat.recordStart(line, intact == null ? start + 1 : end);
        }
        return found;
    }

    private static IntactRecord decode(byte[] line, int start, int end) {
        try {
            return new IntactRecord(start, end, RecordCodec.decode(Arrays.copyOfRange(line, start, end)));
        } catch (MalformedRecordException e) {
            return null;
        }
    }
}
