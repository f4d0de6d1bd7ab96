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
 * Builds a class data sharing (CDS) archive for a jar, which halves the startup time of the hundreds of nodes that the tests run. Test
 * processes share the archive, and it is reused until the jar or the JDK changes.
 */
public final class ClassArchive {
    private static final long TRAINING_TIMEOUT_MINUTES = 3;

    private ClassArchive() {}

    /** Returns the JVM flag that selects the archive for {@link Java#kvorumJar()}. */
    public static String flag() {
        return flag(Java.kvorumJar());
    }

    /** Returns the JVM flag that selects the archive for the given jar, and builds the archive if it is missing. */
    public static synchronized String flag(Path jar) {
        if (!System.getProperty("java.vm.info", "").contains("sharing")) {
            // This JDK lacks the base archive that ours would extend.
            return "-Xshare:auto";
        }
        Path archives = Path.of("target", "class-archives").toAbsolutePath();
        Path directory = archives.resolve(jar.getFileName() + "-" + Runtime.version());
        try {
            Files.createDirectories(archives);
            // A JVM ignores an archive unless the jar still has the same path and modification time.
            Path archive = directory.resolve(Integer.toHexString(jar.hashCode()) + "-"
                    + Files.getLastModifiedTime(jar).toMillis() + ".jsa");
            try (FileChannel lockFile = FileChannel.open(
                    Path.of(directory + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lockFile.lock();
                if (!Files.exists(archive)) {
                    Files.move(build(jar, directory), archive);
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

    private static Path build(Path jar, Path directory) throws IOException, InterruptedException {
        Path archive = directory.resolve("unfinished.jsa");
        Path log = directory.resolve("node.log");
        Directories.deleteRecursively(directory);
        Files.createDirectories(directory);
        List<String> command = new ArrayList<>(Java.shortLived("-Xmx512m", "-XX:ArchiveClassesAtExit=" + archive));
        command.addAll(trainingArguments(jar, Files.createDirectory(directory.resolve("data"))));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (command.contains(NodeTraining.class.getName())) {
            // Training must ignore the settings of the node that starts it, and would fail on this one.
            builder.environment().put("KVORUM_HTTP_PORT", "ignored");
        }
        Process node = builder.start();
        if (!node.waitFor(TRAINING_TIMEOUT_MINUTES, TimeUnit.MINUTES) || node.exitValue() != 0) {
            node.destroyForcibly();
            throw new AssertionError("Could not build the class archive, see " + log);
        }
        // The JVM leaves the archive read-only, and Windows cannot delete read-only files.
        archive.toFile().setWritable(true);
        return archive;
    }

    /**
     * Prefers the jar's own training run, which also covers calls between nodes. Falls back to a plain server start for older jars,
     * which have none, and for JDKs with an AOT cache, where it takes too long.
     */
    private static List<String> trainingArguments(Path jar, Path data) throws IOException {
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
