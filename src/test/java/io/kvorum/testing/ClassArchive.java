package io.kvorum.testing;

import io.kvorum.cli.NodeTraining;
import io.kvorum.cli.warmup.ClassArchiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;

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
        if (!System.getProperty("java.vm.info", "").contains("sharing")) {
            // This JDK lacks the base archive that ours would extend.
            return "-Xshare:auto";
        }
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
        List<String> command = new ArrayList<>(Java.shortLived("-Xmx512m", "-XX:ArchiveClassesAtExit=" + archive));
        command.addAll(training(jar, Files.createDirectory(directory.resolve("data"))));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (command.contains(NodeTraining.class.getName())) {
            // Training must ignore the settings of the node that starts it, and would fail on this one.
            builder.environment().put("KVORUM_HTTP_PORT", "ignored");
        }
        Process node = builder.start();
        if (!node.waitFor(MINUTES, TimeUnit.MINUTES) || node.exitValue() != 0) {
            node.destroyForcibly();
            throw new AssertionError("No archive of classes was made, see " + log);
        }
        // The JVM leaves it read-only, and Windows deletes no such file.
        archive.toFile().setWritable(true);
        return archive;
    }

    /** A jar's own training also covers calls between nodes. Older jars lack it, and on JDKs with an AOT cache it runs too long. */
    private static List<String> training(Path jar, Path data) throws IOException {
        String main = NodeTraining.class.getName();
        try (JarFile classes = new JarFile(jar.toFile())) {
            if (classes.getEntry(main.replace('.', '/') + ".class") != null && !ClassArchiver.hasAotCache()) {
                return List.of("-cp", jar.toString(), main, data.toString());
            }
        }
        return List.of(
                "-jar", jar.toString(), "server", "--stop-when-ready", "--addr=127.0.0.1:0", "--data-dir=" + data);
    }
}
