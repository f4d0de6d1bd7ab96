package io.kvorum.storage;

import io.kvorum.port.DiskFullException;
import java.io.IOException;

/**
 * An fsync failed: what is on disk is unknown and stays so, because the kernel may have dropped the pages and would report
 * success the next time (PostgreSQL's "fsyncgate", 2018). The node has to stop and recover from what it can read.
 */
public final class FsyncFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param what was to be on disk */
    public FsyncFailedException(String what, IOException cause) {
        super("The fsync of " + what + " failed: " + cause.getMessage(), cause);
    }

    /** Whether the disk only lacked room. Most say so when they are written to; volumes over a network may do it as late as this. */
    public boolean isForWantOfRoom() {
        return getCause() instanceof DiskFullException;
    }
}
