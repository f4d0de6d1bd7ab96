package io.kvorum.storage;

import io.kvorum.port.DiskFullException;
import java.io.IOException;

/**
 * A failed fsync. The content of the disk is unknown and stays unknown, because the kernel may have dropped the dirty
 * pages and would report success on a retry (PostgreSQL's "fsyncgate", 2018). The node must stop and recover from what
 * it can read.
 */
public final class FsyncFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param what the file or directory that was being synced
     */
    public FsyncFailedException(String what, IOException cause) {
        super("The fsync of " + what + " failed: " + cause.getMessage(), cause);
    }

    /**
     * Whether the cause was only a full disk. Most disks report that on the write, but network volumes may report it as
     * late as the fsync.
     */
    public boolean isForWantOfRoom() {
        return getCause() instanceof DiskFullException;
    }
}
