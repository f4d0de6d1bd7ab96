package io.kvorum.runtime;

import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Creates and syncs directories. A file's name is durable only after its directory has been synced. */
final class Directories {
    private Directories() {}

    /**
     * Durably creates the directory and any missing parents. New directories are accessible only to their owner, and existing ones keep
     * their mode.
     *
     * @return the directory's real path
     * @throws StorageException IO if it cannot be created
     */
    static Path create(Path directory) {
        try {
            Path absolute = directory.toAbsolutePath().normalize();
            List<Path> created = new ArrayList<>();
            for (Path path = absolute; path != null && !Files.exists(path); path = path.getParent()) {
                created.add(path);
            }
            Files.createDirectories(absolute, OwnerOnly.directory(absolute));
            for (Path path : created) {
                FileChannel parent = open(path.getParent());
                if (parent != null) {
                    parent.close();
                }
            }
            return absolute.toRealPath();
        } catch (IOException e) {
            throw new StorageException(
                    Kind.IO,
                    "The data directory " + directory + " cannot be created (" + reason(e)
                            + "). Check the path and its permissions",
                    e);
        }
    }

    /** The cause of a failure, for a message. */
    static String reason(Exception e) {
        if (e instanceof AccessDeniedException denied) {
            return "permission denied for " + denied.getFile();
        }
        if (e instanceof FileAlreadyExistsException existing) {
            return existing.getFile() + " exists but is not a directory";
        }
        return e instanceof FileSystemException failed && failed.getReason() != null ? e.getMessage() : e.toString();
    }

    /**
     * Opens a directory for syncing, and syncs it once.
     *
     * @return null on Windows, where directories cannot be opened and NTFS journals its metadata
     * @throws StorageException IO if the sync fails or the file system does not support it
     */
    static FileChannel open(Path directory) throws IOException {
        if (OperatingSystem.isWindows()) {
            return null;
        }
        FileChannel opened = FileChannel.open(directory, StandardOpenOption.READ);
        try {
            opened.force(true);
            return opened;
        } catch (IOException e) {
            opened.close();
            throw new StorageException(
                    Kind.IO,
                    new DiskErrors().isUnsupported(e)
                            ? directory + " is on a file system (" + type(directory)
                                    + ") that cannot sync directories, so acknowledged writes could be lost in a power"
                                    + " failure. Move the data directory to another file system, such as ext4 or XFS"
                            : "The directory " + directory + " cannot be synced (" + e.getMessage()
                                    + "). Check the disk and the kernel log",
                    e);
        }
    }

    private static String type(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException notFound) {
            return "of unknown type";
        }
    }
}
