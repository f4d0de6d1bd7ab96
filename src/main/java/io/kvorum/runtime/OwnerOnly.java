package io.kvorum.runtime;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates what holds users' data so that its owner alone can read it, whatever the umask is. The mode is set by the call that
 * creates, for whoever opened a file before a later {@code chmod} could go on reading it.
 */
public final class OwnerOnly {
    private OwnerOnly() {}

    /** Opens a file. If that creates it, it has mode 600; one that is there keeps its mode. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
    }

    /** The attributes of a new directory: mode 700. */
    static FileAttribute<?>[] directory(Path directory) {
        return mode(directory, "rwx------");
    }

    /** Whether files have modes there. On Windows they inherit the rights of their folder. */
    public static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
