package io.kvorum.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The jar's classes as a node has them in memory, for the starts of all the nodes that follow: these tests start hundreds,
 * and reading classes is most of a start. Made once for each jar, by a node that is started and stopped for it.
 */
public final class ClassArchive {
    private static final long MINUTES = 3;

    private static final Map<Path, Path> BY_JAR = new HashMap<>();

    private ClassArchive() {}

    /** The flag of a JVM that runs {@link Java#kvorumJar()}. */
    public static String flag() {
        return flag(Java.kvorumJar());
    }

    /** The flag of a JVM that runs the jar of any build. */
    public static synchronized String flag(Path jar) {
        return "-XX:SharedArchiveFile=" + BY_JAR.computeIfAbsent(jar, ClassArchive::make);
    }

    private static Path make(Path jar) {
        // Test processes run side by side, so each makes its own.
        Path directory =
                jar.resolveSibling("class-archive-" + ProcessHandle.current().pid() + "-" + jar.getFileName());
        Path archive = directory.resolve("classes.jsa");
        Path log = directory.resolve("node.log");
        Directories.remove(directory);
        try {
            Files.createDirectories(directory);
            Process node = new ProcessBuilder(
                            Java.executable(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:ArchiveClassesAtExit=" + archive,
                            "-jar",
                            jar.toString(),
                            "server",
                            "--stop-when-ready",
                            "--addr=127.0.0.1:0",
                            "--data-dir=" + directory.resolve("data"))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            if (!node.waitFor(MINUTES, TimeUnit.MINUTES) || node.exitValue() != 0) {
                node.destroyForcibly();
                throw new AssertionError("No archive of classes was made, see " + log);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Directories.remove(directory)));
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
