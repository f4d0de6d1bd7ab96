package io.kvorum.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of a node whose data end with it. */
final class TemporaryDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectory.class);

    private TemporaryDirectory() {}

    static Path create() {
        try {
            return Files.createTempDirectory("kvorum-");
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Cannot create a temporary data directory (" + e + "). Check java.io.tmpdir, or set dataDir", e);
        }
    }

    /** What cannot be deleted is only logged, so that it hides no failure of the node. */
    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("The temporary directory {} could not be deleted: {}", directory, e.toString());
        }
    }
}
