package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A counter of the records in a directory's {@link SetAsideFiles}. The files are the only state, so the count survives
 * restarts, and falls when an operator deletes a file. Calls block. Used by one thread at a time.
 */
public final class SetAsideCount {
    /** The same thread writes the log, so a large file is counted over several calls. */
    private static final int MAX_BYTES_AT_ONCE = 8 << 20;

    private final Disk disk;
    private final int bytesAtOnce;
    private Map<String, Counted> counted = Map.of();

    /** The number of complete lines in the first {@code bytes} of a file. */
    private record Counted(long bytes, long lines) {
        static final Counted NOTHING = new Counted(0, 0);
    }

    public SetAsideCount(Disk disk) {
        this(disk, MAX_BYTES_AT_ONCE);
    }

    SetAsideCount(Disk disk, int bytesAtOnce) {
        this.disk = disk;
        this.bytesAtOnce = bytesAtOnce;
    }

    /** Reads the bytes that have not been counted yet, and returns the number of records in each file that has any. */
    public SortedMap<String, Long> update() throws IOException {
        Map<String, Counted> next = new TreeMap<>();
        SortedMap<String, Long> records = new TreeMap<>();
        long budget = bytesAtOnce;
        for (String name : disk.list()) {
            if (SetAsideFiles.isName(name)) {
                Counted known = counted.getOrDefault(name, Counted.NOTHING);
                try {
                    long size = disk.size(name);
                    known = size < known.bytes ? Counted.NOTHING : known;
                    long more = Math.min(size - known.bytes, budget);
                    budget -= more;
                    known = more == 0 ? known : read(name, known, more);
                } catch (IOException goneOrUnreadable) {
                    // The other files are still counted, and the next call tries this file again.
                }
                next.put(name, known);
                if (known.lines > 0) {
                    records.put(name, known.lines);
                }
            }
        }
        counted = next;
        return records;
    }

    private Counted read(String name, Counted known, long bytes) throws IOException {
        try (InputStream in = disk.read(name)) {
            in.skipNBytes(known.bytes);
            byte[] buffer = new byte[64 << 10];
            long lines = known.lines;
            long left = bytes;
            while (left > 0) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    break;
                }
                left -= read;
                for (int i = 0; i < read; i++) {
                    lines += buffer[i] == '\n' ? 1 : 0;
                }
            }
            return new Counted(known.bytes + bytes - left, lines);
        }
    }
}
