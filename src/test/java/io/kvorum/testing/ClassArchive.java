package io.kvorum.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/**
 * An archive of a jar's classes, which halves the start of each of the hundreds of nodes that the tests run. Test processes share
 * it, and it is kept until the jar or the JDK changes.
 */
public final class ClassArchive {
    private static final long MINUTES = 3;

    private ClassArchive() {}

    /** The flag of a JVM that runs {@link Java#kvorumJar()}. */
    public static String flag() {
        return flag(Java.kvorumJar());
    }

    /** The flag of a JVM that runs the jar of any build. */
    public static synchronized String flag(Path jar) {
        Path archives = Path.of("target", "class-archives").toAbsolutePath();
        Path directory = archives.resolve(jar.getFileName() + "-" + Runtime.version());
        try {
            Files.createDirectories(archives);
            // A JVM ignores an archive unless the jar still has the same path and time.
            Path archive = directory.resolve(Integer.toHexString(jar.hashCode()) + "-"
                    + Files.getLastModifiedTime(jar).toMillis() + ".jsa");
            try (FileChannel lockFile = FileChannel.open(
                    Path.of(directory + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lockFile.lock();
                if (!Files.exists(archive)) {
                    Files.move(make(jar, directory), archive);
                }
            }
            return "-XX:SharedArchiveFile=" + archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static Path make(Path jar, Path directory) throws IOException, InterruptedException {
        Path archive = directory.resolve("unfinished.jsa");
        Path log = directory.resolve("node.log");
        Directories.remove(directory);
        Files.createDirectories(directory);
        Process node = new ProcessBuilder(Java.shortLived(
                        "-XX:ArchiveClassesAtExit=" + archive,
                        "-jar",
                        jar.toString(),
                        "server",
                        "--stop-when-ready",
                        "--addr=127.0.0.1:0",
                        "--data-dir=" + directory.resolve("data")))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!node.waitFor(MINUTES, TimeUnit.MINUTES) || node.exitValue() != 0) {
            node.destroyForcibly();
            throw new AssertionError("No archive of classes was made, see " + log);
        }
        return archive;
    }
}
