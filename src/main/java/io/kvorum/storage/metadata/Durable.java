package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.FsyncFailedException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The disk operations that make data durable. A failed fsync is reported as a {@link FsyncFailedException}, which means
 * more than one failed operation. Runs only in the background.
 */
public final class Durable {
    /** The suffix of files that are still being written, and that recovery deletes. */
    public static final String TEMPORARY = ".tmp";

    private Durable() {}

    /**
     * Replaces a small file atomically: a crash leaves either the old content or the new.
     *
     * @throws IOException if the replacement failed. The old content is then still in place, unless the last step
     *     failed, which is the fsync of the directory
     */
    public static void replace(Disk disk, String name, byte[] content) throws IOException {
        String temporary = name + TEMPORARY;
        disk.delete(temporary);
        try (DiskFile file = disk.open(temporary)) {
            file.write(0, ByteBuffer.wrap(content));
            sync(file, temporary);
        } catch (DiskFullException e) {
            disk.delete(temporary);
            throw e;
        }
        disk.rename(temporary, name);
        syncDirectory(disk);
    }

    /** Overwrites a small file in place, which takes one fsync and no free space. A crash may tear the content. */
    static void overwrite(Disk disk, String name, byte[] content) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.write(0, ByteBuffer.wrap(content));
            if (file.size() > content.length) {
                file.truncate(content.length);
            }
            sync(file, name);
        }
    }

    public static void sync(DiskFile file, String name) throws IOException {
        try {
            file.sync();
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw new FsyncFailedException(name, e);
        }
    }

    public static void syncDirectory(Disk disk) throws IOException {
        try {
            disk.syncDirectory();
        } catch (IOException e) {
            throw new FsyncFailedException("the data directory", e);
        }
    }
}
