package io.kvorum.cli.warmup;

import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.MachineMemory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's class archive from a training run in another JVM. From JDK 25 on, the archive is an AOT cache. The launcher, the image
 * and the scripts in {@code deploy} all use this class.
 */
public final class ClassArchiver {

    /** The archive that a running node makes for its next start. */
    private static final String WANTED = "kvorum.classArchive";

    /** These decide whether an archive fits a JVM, and which methods it has profiles of. */
    private static final List<String> INHERITED_FLAGS = List.of(
            "UseCompressedOops", "UseCompactObjectHeaders", "FreqInlineSize", "InlineSmallCode", "MaxInlineLevel");

    /** JDK 25.0.3 runs cached machine code even on a processor that lacks its instructions, and dies of SIGILL. */
    private static final List<String> WITHOUT_MACHINE_CODE = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "-XX:-AOTStubCaching");

    private static final String JAR = System.getProperty("java.class.path");
    private static final String TRAINING = "io.kvorum.cli.NodeTraining";
    private static final long LIMIT_MINUTES = 10;
    private static final long DELAY_MINUTES = 1;

    /** With less in all, the node itself may claim the free memory while the training runs. */
    private static final long MIN_MEMORY_BYTES = 7L << 29;

    /** Training an AOT cache takes about three quarters of this. If memory ran out, the kernel would kill the larger process: the node. */
    private static final long MIN_FREE_BYTES = 1L << 30;

    private final Path archive;
    private final List<String> java = new ArrayList<>();
    private volatile Process child;

    ClassArchiver(Path archive, List<String> prefix) {
        this.archive = archive.toAbsolutePath();
        java.addAll(prefix);
        java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        INHERITED_FLAGS.forEach(name -> MachineMemory.flag(name)
                .ifPresent(flag -> java.add(
                        switch (flag.getValue()) {
                            case "true" -> "-XX:+" + name;
                            case "false" -> "-XX:-" + name;
                            default -> "-XX:" + name + "=" + flag.getValue();
                        })));

        if (hasAotCache()) {
            java.addAll(WITHOUT_MACHINE_CODE);
        } else {
            java.add("-XX:TieredStopAtLevel=1");
        }
        java.addAll(List.of("-XX:+UseG1GC", "-Xmx512m", "-XX:-UsePerfData", "-cp", JAR));
    }

    /**
     * Makes the archive, unless it exists and fits this jar and this JVM.
     *
     * @param args the archive's path
     */
    public static void main(String[] args) throws InterruptedException {
        try {
            // An explicit request always trains, or a small machine could not build the image.
            new ClassArchiver(Path.of(args[0]), List.of()).update(() -> Long.MAX_VALUE);
        } catch (IOException e) {
            System.err.println("kvorum: could not create the class archive: " + e);
            System.exit(Exit.ERROR);
        }
    }

    /** Makes the archive that {@code -Dkvorum.classArchive} names, at low priority, once the node is past its first minute. */
    public static void updateInBackground(Vertx vertx) {
        String wanted = System.getProperty(WANTED);
        if (wanted != null && MachineMemory.availableBytes() >= MIN_MEMORY_BYTES) {
            Thread thread = new Thread(
                    new ClassArchiver(Path.of(wanted), List.of("nice", "-n", "19"))::updateAndLog, "class-archive");
            thread.setDaemon(true);
            vertx.setTimer(TimeUnit.MINUTES.toMillis(DELAY_MINUTES), due -> thread.start());
        }
    }

    private void updateAndLog() {
        Logger log = LoggerFactory.getLogger(ClassArchiver.class);
        try {
            if (update(MachineMemory::freeBytes)) {
                log.info("Created the class archive {}, which speeds up the next start", archive);
            }
        } catch (IOException | InterruptedException e) {
            log.info("Could not update the class archive, so the next start will be no faster: {}", e.getMessage());
        }
    }

    /**
     * Returns whether it made an archive.
     *
     * @param freeBytes asked once the lock is held, because another node may have kept it for minutes
     */
    boolean update(LongSupplier freeBytes) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::killChild));
        try (FileChannel lock =
                FileChannel.open(beside(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            requireMemory(freeBytes.getAsLong());
            if (isNewerThanJar() && fits(archive)) {
                return false;
            }
            try (ScratchDirectory scratch = ScratchDirectory.create(beside(".tmp"))) {
                Path made = scratch.path().resolve("archive");
                String flag = hasAotCache() ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=";
                if (!run(flag + made, TRAINING, scratch.path().toString()) || !Files.exists(made)) {
                    throw new IOException("the training run failed; see " + beside(".log"));
                }
                Files.move(made, archive, StandardCopyOption.ATOMIC_MOVE);
                linkAotCache();
                return true;
            }
        }
    }

    private static void requireMemory(long freeBytes) throws IOException {
        if (freeBytes < MIN_FREE_BYTES) {
            throw new IOException("training needs " + (MIN_FREE_BYTES >> 20) + " MiB of free memory, but only "
                    + (freeBytes >> 20) + " MiB are free");
        }
    }

    /** The JVM uses the profiles only with {@code -XX:AOTCache}. A link with the ending {@code .aot} tells scripts that this flag applies. */
    private void linkAotCache() throws IOException {
        Path link = Path.of(archive.toString().replaceFirst("\\.jsa$", "") + ".aot");
        Files.deleteIfExists(link);
        if (hasAotCache()) {
            Files.createSymbolicLink(link, archive.getFileName());
        }
    }

    /** Whether an archive of this JVM also holds linked classes and the profiles of hot methods. */
    public static boolean hasAotCache() {
        return Runtime.version().feature() >= 25;
    }

    private boolean isNewerThanJar() throws IOException {
        return Files.exists(archive)
                && Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(Path.of(JAR))) > 0;
    }

    private boolean fits(Path file) throws IOException, InterruptedException {
        return run("-Xshare:on", "-XX:+VerifySharedSpaces", "-XX:SharedArchiveFile=" + file, "-version");
    }

    private boolean run(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(java.stream(), Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectOutput(beside(".log").toFile());
        // These may start agents that listen on the node's ports, or report the training's calls.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        child = builder.start();
        try {
            return child.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) && child.exitValue() == 0;
        } finally {
            killChild();
        }
    }

    /** The JVM assembles an AOT cache in a further process. */
    private void killChild() {
        if (child != null && child.isAlive()) {
            child.descendants().forEach(ProcessHandle::destroyForcibly);
            child.destroyForcibly();
        }
    }

    private Path beside(String suffix) {
        return Path.of(archive + suffix);
    }
}
