package io.kvorum.storage.wal;

import io.kvorum.port.Disk;
import java.io.IOException;

/** The log as the disk sees it. */
public final class LogFiles {
    private LogFiles() {}

    /**
     * Bytes that the log takes on the disk, with the space of batches to come. Blocks. A segment that goes meanwhile may count or
     * not.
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
