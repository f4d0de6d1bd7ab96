package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What bin/kvorum asks of Java. A script stands in for the JVM; .ci/distribution runs a real one. */
@NeedsPosix
class LauncherTest {
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";

    /** Prints its arguments, one a line. As a training run it leaves an archive, unless it is told to fail. */
    private static final String JAVA = """
            #!/bin/sh
            for word do
                case $word in
                    *.TrainingRun)
                        echo >>"$JAVA_HOME/trainings"
                        [ -z "$TRAINING_HANGS" ] || exec /bin/sleep 100
                        exit "${TRAINING_FAILS:-0}" ;;
                    -version) exit "${CACHE_FAILS:-0}" ;;
                    */unfinished.jsa) : >"${word#*=}"; exit ;;
                esac
            done
            printf '%s\\n' "$@"
            [ -z "$PRINT_PID" ] || echo $$
            exit "${STATUS:-0}"
            """;

    private record Run(long pid, int status, List<String> lines) {
        /** The directory of the class archive. */
        Path archive() {
            return lines.stream()
                    .filter(line -> line.startsWith(ARCHIVE))
                    .map(line -> Path.of(line.substring(ARCHIVE.length())).getParent())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no class archive in " + lines));
        }
    }

    private final Map<String, String> environment = new HashMap<>();
    private Path directory;
    private Path installation;
    private Path launcher;

    @BeforeEach
    void install(@TempDir Path temporary) throws IOException {
        directory = temporary.toRealPath();
        installation = directory.resolve("my programs/kvorum");
        launcher = script(
                installation.resolve("bin/kvorum"), Files.readString(Path.of("src/main/distribution/bin/kvorum")));
        Files.writeString(installation.resolve("kvorum.jar"), "jar");
        script(directory.resolve("my jdk/bin/java"), JAVA);
        environment.put("JAVA_HOME", directory.resolve("my jdk").toString());
        environment.put("HOME", Files.createDirectory(directory.resolve("home")).toString());
        environment.put(
                "TMPDIR", Files.createDirectory(directory.resolve("tmp")).toString());
    }

    @Test
    void a_server_gets_jvm_options_and_then_the_flags_of_its_operator() throws Exception {
        environment.put("KVORUM_JAVA_OPTS", "-Xshare:auto *");

        assertThat(run("server", "--data-dir", "my data").lines())
                .containsExactly(
                        "@" + installation.resolve("jvm.options"),
                        "-Xshare:auto",
                        "*",
                        "-jar",
                        installation.resolve("kvorum.jar").toString(),
                        "server",
                        "--data-dir",
                        "my data");
    }

    @Test
    void a_server_starts_without_training_and_later_gets_the_archive_that_it_has_made() throws Exception {
        String wanted = "-Dkvorum.classArchive=";
        List<String> first = run("server").lines();
        assertThat(first).noneMatch(line -> line.startsWith(ARCHIVE));
        assertThat(first.get(1)).startsWith(wanted);
        Path archive = Files.createFile(Path.of(first.get(1).substring(wanted.length())));

        assertThat(run("server").lines()).contains(ARCHIVE + archive);
        Path cache = Files.createFile(archive.resolveSibling("kvorum.aot"));
        assertThat(run("server").lines()).contains("-XX:AOTCache=" + cache).doesNotContain(ARCHIVE + archive);

        Files.writeString(installation.resolve("kvorum.jar"), "an upgrade");
        assertThat(run("server").lines()).noneMatch(line -> line.contains(archive.toString()));
        assertThat(directory.resolve("my jdk/trainings")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"CACHE_FAILS,1", "KVORUM_JAVA_OPTS,-XX:+UseSerialGC"})
    void a_server_starts_without_an_aot_cache_that_could_stop_its_jvm(String variable, String value) throws Exception {
        Path archive = Files.createFile(Path.of(run("server").lines().get(1).split("=", 2)[1]));
        Files.createFile(archive.resolveSibling("kvorum.aot"));
        environment.put(variable, value);

        assertThat(run("server").lines())
                .contains("-Dkvorum.classArchive=" + archive, "server")
                .noneMatch(line -> line.startsWith("-XX:AOTCache") || line.startsWith(ARCHIVE));
    }

    @Test
    void the_launcher_becomes_the_jvm_and_leaves_the_arguments_as_they_are() throws Exception {
        environment.putAll(Map.of("STATUS", "4", "PRINT_PID", "yes"));

        Run run = run("put", "a b", "", "*", "$HOME", "@file");

        assertThat(run.lines()).endsWith("put", "a b", "", "*", "$HOME", "@file", Long.toString(run.pid()));
        assertThat(run.status()).isEqualTo(4);
    }

    @Test
    void a_chain_of_symbolic_links_leads_to_the_jar() throws Exception {
        Files.createSymbolicLink(directory.resolve("linked bin"), installation.resolve("bin"));
        Path relative = Files.createSymbolicLink(directory.resolve("tmp/relative"), Path.of("../linked bin/kvorum"));
        launcher = Files.createSymbolicLink(directory.resolve("absolute"), relative);

        assertThat(run("server").lines())
                .contains(installation.resolve("kvorum.jar").toString());
    }

    @Test
    void only_short_commands_do_without_the_optimizing_compiler() throws Exception {
        assertThat(run("--server", "import", "get", "export").lines()).contains("-XX:TieredStopAtLevel=1");
        assertThat(run("--server", "kv1", "--timeout=5s", "import", "file").lines())
                .contains("-XX:CompileThresholdScaling=8")
                .doesNotContain("-XX:TieredStopAtLevel=1");
        assertThat(run("delete", "--prefix=a", "--yes").lines()).contains("-XX:TieredStopAtLevel=1");
        assertThat(run().status()).isZero();
    }

    @Test
    void a_collector_that_the_environment_names_is_the_only_one() throws Exception {
        assertThat(run("version").lines()).contains("-XX:+UseSerialGC");

        environment.put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC");

        assertThat(run("version").lines()).doesNotContain("-XX:+UseSerialGC");
    }

    @Test
    void a_server_with_another_collector_goes_without_that_of_jvm_options() throws Exception {
        environment.put("KVORUM_JAVA_OPTS", "-XX:+UseZGC");

        assertThat(run("server").lines()).contains("-XX:-UseG1GC", "-XX:+UseZGC");
    }

    @Test
    void no_default_overrides_a_flag_that_the_jvm_reads_first() throws Exception {
        environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4 -XX:+UsePerfData -Xshare:off");

        assertThat(run("version").lines())
                .contains("-XX:CompileThresholdScaling=8", "-Xshare:off")
                .doesNotContain("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xshare:auto");
    }

    @Test
    void an_archive_is_made_once_for_each_jar_and_java_and_only_the_newest_are_kept() throws Exception {
        Path first = run("version").archive();
        assertThat(first).exists().hasParent(directory.resolve("home/.cache/kvorum"));
        assertThat(run("get", "a").archive()).isEqualTo(first);
        assertThat(trainings()).isOne();

        script(directory.resolve("my jdk/bin/java"), JAVA + "# an update\n");
        assertThat(run("version").archive()).isNotEqualTo(first);
        for (int size = 10; size < 14; size++) {
            Files.writeString(installation.resolve("kvorum.jar"), "j".repeat(size));
            assertThat(run("version").archive()).exists();
        }

        assertThat(trainings()).isEqualTo(6);
        assertThat(entries(first.getParent())).hasSize(4);
    }

    @Test
    void a_short_command_runs_the_jar_under_a_real_path_without_spaces() throws Exception {
        environment.put(
                "HOME", Files.createDirectory(directory.resolve("my home")).toString());

        Run run = run("version");

        Path jar = run.archive().resolve("kvorum.jar");
        assertThat(run.lines()).endsWith("-jar", jar.toString(), "version");
        assertThat(jar.toRealPath()).hasContent("jar").startsWith(directory.resolve("tmp"));
    }

    @Test
    void whoever_decides_about_class_sharing_gets_no_archive() throws Exception {
        environment.put("KVORUM_JAVA_OPTS", "-Xshare:auto");

        assertThat(run("version").lines()).endsWith("version").noneMatch(line -> line.startsWith(ARCHIVE));
        assertThat(directory.resolve("home")).isEmptyDirectory();
    }

    @Test
    void after_a_failed_training_commands_run_without_an_archive_for_an_hour() throws Exception {
        environment.put("TRAINING_FAILS", "1");
        assertThat(run("get", "a").lines()).endsWith("get", "a").noneMatch(line -> line.startsWith(ARCHIVE));
        environment.remove("TRAINING_FAILS");
        assertThat(run("get", "a").lines()).noneMatch(line -> line.startsWith(ARCHIVE));

        Path attempt = entries(directory.resolve("home/.cache/kvorum")).get(0);
        Files.setLastModifiedTime(attempt, FileTime.fromMillis(0));

        assertThat(run("get", "a").archive()).exists();
    }

    @Test
    void a_training_that_hangs_is_killed_and_the_command_runs_without_an_archive() throws Exception {
        Path instantSleep = script(directory.resolve("fast/sleep"), "#!/bin/sh\n");
        environment.put("PATH", instantSleep.getParent() + ":" + System.getenv("PATH"));
        environment.put("TRAINING_HANGS", "yes");

        assertThat(run("get", "a").lines()).endsWith("get", "a").noneMatch(line -> line.startsWith(ARCHIVE));
    }

    @Test
    void without_a_home_the_archive_is_in_a_private_temporary_directory_that_is_no_link() throws Exception {
        environment.remove("HOME");
        Path cache = run("version").archive().getParent();
        assertThat(cache).hasParent(directory.resolve("tmp"));
        assertThat(Files.getPosixFilePermissions(cache)).isEqualTo(PosixFilePermissions.fromString("rwx------"));

        Files.createSymbolicLink(cache, Files.move(cache, directory.resolve("elsewhere")));

        assertThat(run("version").lines()).endsWith("version").noneMatch(line -> line.startsWith(ARCHIVE));
    }

    @Test
    void what_is_missing_is_named() throws Exception {
        environment.put("JAVA_HOME", "/no/jdk");
        Run withoutJava = run("version");
        Files.delete(installation.resolve("kvorum.jar"));
        Run withoutJar = run("version");

        assertThat(withoutJava.lines()).singleElement().asString().contains("JAVA_HOME is /no/jdk");
        assertThat(withoutJar.lines()).singleElement().asString().contains("kvorum.jar", "symbolic link");
        assertThat(List.of(withoutJava.status(), withoutJar.status())).containsOnly(1);
    }

    /** With no other variables than those of this test, not even PATH. */
    private Run run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.pid(), process.waitFor(), output.lines().toList());
    }

    private int trainings() throws IOException {
        return Files.readAllLines(directory.resolve("my jdk/trainings")).size();
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static Path script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
