package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code deploy/class-archive} makes on the newest JDK of this machine. {@code ImageIT} has that of the JDK that builds. */
@NeedsPosix
@Tag("long")
@Tag("deploy")
class ClassArchiveIT {
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");
    private static final String ARCHIVED = "io.kvorum.cli.Main source: shared objects file";
    private static final String TRAINING_CLASS = "io/kvorum/cli/NodeTraining.class";

    /** The real training takes a minute from JDK 25 on. The JVM checks a small archive in the same way. */
    private static final String SHORT_TRAINING = """
            package io.kvorum.cli;

            public class NodeTraining {
                public static void main(String[] args) {
                    Main.main(new String[] {"version"});
                }
            }
            """;

    @TempDir
    private Path directory;

    private Path jar;

    @BeforeEach
    void copyJar() throws IOException {
        jar = Files.copy(Java.kvorumJar(), directory.resolve("kvorum.jar"));
    }

    @Test
    void a_node_uses_its_archive_and_the_jar_runs_without_one_that_is_stale_damaged_or_missing() throws Exception {
        Path source = Files.writeString(directory.resolve("NodeTraining.java"), SHORT_TRAINING);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", jar.toString(), source.toString()))
                .isZero();
        try (FileSystem classes = FileSystems.newFileSystem(jar)) {
            Files.write(classes.getPath(TRAINING_CLASS), Files.readAllBytes(directory.resolve("NodeTraining.class")));
        }

        checkArchive(List.of("version"));
    }

    @Test
    @Tag("full")
    void a_node_uses_a_fully_trained_archive_and_starts_without_one_that_is_stale_damaged_or_missing()
            throws Exception {
        checkArchive(server());
    }

    /** Makes an archive, and starts a node with it. Then it spoils the archive in each way, and runs the jar with these arguments. */
    private void checkArchive(List<String> arguments) throws IOException, InterruptedException {
        Path home = newestJdk();
        Path archive = directory.resolve("kvorum.jsa");
        String[] make = {
            "env",
            "CLUSTER_JAVA=" + home.resolve("bin/java"),
            "KVORUM_HTTP_PORT=ignored",
            "deploy/class-archive",
            jar.toString()
        };
        run(make);
        FileTime made = Files.getLastModifiedTime(archive);
        run(make);
        assertThat(Files.getLastModifiedTime(archive)).isEqualTo(made);
        List<String> java = List.of(
                home.resolve("bin/java").toString(),
                "@deploy/jvm.options",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                version(home) >= 25 ? "-Xlog:class+load,aot+codecache+init" : "-Xlog:class+load",
                version(home) >= 25
                        ? "-XX:AOTCache=" + directory.resolve("kvorum.aot")
                        : "-XX:SharedArchiveFile=" + archive,
                "-jar",
                jar.toString());
        // Cached machine code would crash the JVM on an older processor.
        assertThat(run(java, server())).contains(ARCHIVED).doesNotContain("AOT code entries");

        byte[] whole = Files.readAllBytes(archive);
        byte[] damaged = whole.clone();
        Arrays.fill(damaged, whole.length / 4, whole.length / 2, (byte) 7);
        for (byte[] bytes : List.of(damaged, Arrays.copyOf(whole, whole.length / 2))) {
            Files.delete(archive);
            Files.write(archive, bytes);
            assertThat(run(java, arguments)).doesNotContain(ARCHIVED);
        }
        Files.write(archive, whole);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(made.toMillis() + 60_000));
        assertThat(run(java, arguments)).doesNotContain(ARCHIVED);
        Files.delete(archive);
        assertThat(run(java, arguments)).doesNotContain(ARCHIVED);
    }

    @Test
    void a_failed_training_names_its_log_and_leaves_no_archive() throws Exception {
        try (FileSystem classes = FileSystems.newFileSystem(jar)) {
            Files.delete(classes.getPath(TRAINING_CLASS));
        }
        Path log = directory.resolve("kvorum.jsa.log");

        assertThat(run(Exit.ERROR, "deploy/class-archive", jar.toString()))
                .contains("the training run failed; see " + log);

        assertThat(log).content().contains("NodeTraining");
        assertThat(directory).isDirectoryNotContaining("glob:**.{jsa,aot,tmp}");
    }

    private List<String> server() {
        return List.of("server", "--stop-when-ready", "--addr=:0", "--data-dir=" + directory.resolve("data"));
    }

    private String run(List<String> java, List<String> arguments) throws IOException, InterruptedException {
        return run(Stream.concat(java.stream(), arguments.stream()).toArray(String[]::new));
    }

    private String run(String... command) throws IOException, InterruptedException {
        return run(Exit.OK, command);
    }

    /** The output of a command that must exit with this status, without the lines of other classes. */
    private String run(int status, String... command) throws IOException, InterruptedException {
        Path log = directory.resolve("output");
        Process process = Java.withoutUserOptions(new ProcessBuilder(command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroy();
        }
        String output = Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.contains(ARCHIVED) || !line.contains(" source: "))
                .collect(Collectors.joining("\n"));
        assertThat(process.exitValue()).as(output).isEqualTo(status);
        return output;
    }

    private static Path newestJdk() throws IOException {
        try (Stream<Path> homes = Files.list(Java.home().getParent())) {
            return homes.max(Comparator.comparingInt(ClassArchiveIT::version)).orElseThrow();
        }
    }

    private static int version(Path home) {
        try {
            Matcher found = VERSION.matcher(Files.readString(home.resolve("release")));
            return found.find() ? Integer.parseInt(found.group(1)) : 0;
        } catch (IOException noJdk) {
            return 0;
        }
    }
}
