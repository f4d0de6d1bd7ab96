package io.kvorum.storage.wal;

import io.kvorum.port.Disk;
import java.io.IOException;

/** Measures the disk usage of the write-ahead log. */
public final class LogFiles {
    private LogFiles() {}

    /**
     * Returns the total size of the segments, including preallocated space. Blocks. A segment that is deleted meanwhile
     * may or may not count.
     */
    public static long bytes(Disk disk) throws IOException {
        long bytes = 0;
        for (String name : disk.list()) {
            if (WalFormat.segmentNumber(name) >= 0) {
                bytes += sizeOrNothing(disk, name);
            }
        }
        return bytes;
    }

    private static long sizeOrNothing(Disk disk, String name) {
        try {
            return disk.size(name);
        } catch (IOException gone) {
            return 0;
        }
    }
}
