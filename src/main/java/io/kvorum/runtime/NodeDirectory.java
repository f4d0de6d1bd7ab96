package io.kvorum.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds a node's data directory, and unused data directories next to it. */
public final class NodeDirectory {
    private static final Path HOME = Path.of("~");

    private NodeDirectory() {}

    /**
     * Resolves a node's directory. Expands {@code ~}, because no shell does so after an equals sign or in a file. An existing directory
     * that is literally named {@code ~} stays in use.
     *
     * @param working the directory in which the process was started
     * @param home the user's home directory
     */
    public static Path find(String dataDir, String id, Path working, Path home) {
        Path written = Path.of(dataDir);
        if (!written.startsWith(HOME) || !home.isAbsolute() || Files.exists(working.resolve(written))) {
            return written.resolve(id);
        }
        return home.resolve(HOME.relativize(written)).resolve(id);
    }

    /** The neighbouring directories with a store that no local process uses. Empty if the given directory already has a store. */
    public static List<Path> unusedBeside(Path directory) {
        if (hasStore(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory.toAbsolutePath().getParent())) {
            return all.filter(NodeDirectory::hasStore)
                    .filter(NodeDirectory::isLeft)
                    .sorted()
                    .toList();
        } catch (IOException notThere) {
            return List.of();
        }
    }

    private static boolean hasStore(Path directory) {
        // Listing a named pipe would wait for its writer.
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return Files.exists(directory.resolve(FileDisk.LOCK))
                    && files.anyMatch(file -> !file.endsWith(FileDisk.LOCK));
        } catch (IOException noDirectory) {
            return false;
        }
    }

    /**
     * Whether the directory's process is gone. Checks only the pid, because trying the lock could obstruct a node that is just starting.
     */
    private static boolean isLeft(Path directory) {
        try {
            return ProcessHandle.of(FileDisk.lastHolder(directory)).isEmpty();
        } catch (IOException | NumberFormatException unknown) {
            return false;
        }
    }
}
