package io.kvorum.cli.warmup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.stream.Stream;

/** A private directory that is removed after use. Its name is fixed, so the next use removes what a killed process has left. */
record ScratchDirectory(Path path) implements AutoCloseable {
    /** Creates it empty. The caller must hold a lock that keeps other processes from using it. */
    static ScratchDirectory create(Path path) throws IOException {
        ScratchDirectory directory = new ScratchDirectory(path);
        directory.close();
        Files.createDirectory(path);
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        }
        return directory;
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.walk(path)) {
                for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
