package io.kvorum.runtime;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files and directories for user data that only their owner can read, whatever the umask. The mode is set at creation, because
 * anyone who opened the file before a later {@code chmod} could keep reading it.
 */
public final class OwnerOnly {
    private OwnerOnly() {}

    /** Opens a file. A new file gets mode 600, and an existing one keeps its mode. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
    }

    /** The attributes of a new directory: mode 700. */
    public static FileAttribute<?>[] directory(Path directory) {
        return mode(directory, "rwx------");
    }

    /** Whether the file system has POSIX modes. On Windows, files inherit the permissions of their folder. */
    public static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
