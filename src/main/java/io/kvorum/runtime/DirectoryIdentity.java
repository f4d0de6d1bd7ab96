package io.kvorum.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Tells whether a path still leads to the same data directory. It compares the inodes of the directory and of its lock file, which
 * cannot be reused while a {@link FileDisk} has them open. Windows reports no inodes, but lets nobody move open files. Callable from any
 * thread.
 */
public final class DirectoryIdentity {
    private static final Object MISSING = new Object();

    private final Path directory;
    private final Path lock;
    private final Object directoryKey;
    private final Object lockKey;

    /** See {@link FileDisk#countAsReplacedWithout}; null until then. */
    private volatile Path essential;

    public DirectoryIdentity(Path directory) throws IOException {
        this.directory = directory;
        this.lock = directory.resolve(FileDisk.LOCK);
        this.directoryKey = fileKey(directory);
        this.lockKey = fileKey(lock);
    }

    private static Object fileKey(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            return MISSING;
        }
    }

    void countAsReplacedWithout(Path file) {
        essential = file;
    }

    /** The lock file also reveals a directory that was emptied and filled from a copy. Merely deleting it replaces nothing. */
    public boolean isReplaced() {
        try {
            Object now = fileKey(lock);
            if (now != MISSING) {
                return !Objects.equals(lockKey, now);
            }
            boolean isEmptied = essential != null && fileKey(essential) == MISSING;
            return isEmptied || !Objects.equals(directoryKey, fileKey(directory));
        } catch (IOException unreachable) {
            // Any change to the directory fails too, and reports the cause.
            return false;
        }
    }
}
