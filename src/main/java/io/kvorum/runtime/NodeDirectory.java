package io.kvorum.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Where the data of a node are, and whose data lie unused beside them. */
public final class NodeDirectory {
    private static final Path HOME = Path.of("~");

    private NodeDirectory() {}

    /**
     * The directory of a node. A shell turns {@code ~} into the home directory, but not behind an equals sign, and nobody does so
     * in a file. What was stored in a directory of that name before stays in use.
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

    /** Directories beside a new one that hold a store which no process of this machine uses; none beside one that has a store. */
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
        try (Stream<Path> files = Files.list(directory)) {
            return Files.exists(directory.resolve(FileDisk.LOCK))
                    && files.anyMatch(file -> !file.endsWith(FileDisk.LOCK));
        } catch (IOException noDirectory) {
            return false;
        }
    }

    /** Judged by the pid alone: whoever tried the lock would be in the way of a node that is just starting. */
    private static boolean isLeft(Path directory) {
        try {
            return ProcessHandle.of(FileDisk.lastHolder(directory)).isEmpty();
        } catch (IOException | NumberFormatException unknown) {
            return false;
        }
    }
}
