package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The packaged jar as a command: what only a process of its own can show. */
@ExtendWith(VertxExtension.class)
@NeedsPosix
@Tag("deploy")
class CliJarIT {
    @TempDir
    private Path directory;

    private FakeHttpNode node;

    @BeforeEach
    void start(Vertx vertx) {
        node = FakeHttpNode.start(vertx);
    }

    private record Ended(int exit, String out, String err) {}

    private Ended kvorum(String locale, String... args) throws IOException, InterruptedException {
        return kvorum(Map.of("LC_ALL", locale), args);
    }

    private Ended kvorum(Map<String, String> environment, String... args) throws IOException, InterruptedException {
        return shell(
                environment,
                "exec kvorum " + Stream.of(args).map(word -> "'" + word + "'").collect(Collectors.joining(" ")));
    }

    /** Runs lines of a shell that has the command {@code kvorum}. */
    private Ended shell(Map<String, String> environment, String lines) throws IOException, InterruptedException {
        Path command = directory.resolve("kvorum");
        Files.writeString(
                command,
                "#!/bin/sh\nexec '" + String.join("' '", Java.shortLived(ClassArchive.flag())) + "' -jar '"
                        + Java.kvorumJar() + "' \"$@\"\n");
        assertThat(command.toFile().setExecutable(true)).isTrue();
        // Through a file in UTF-8: this process could not pass on an argument that its own locale does not know.
        Path script = directory.resolve("script");
        Files.writeString(script, "PATH='" + directory + "':$PATH\n" + lines);
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder("sh", script.toString())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("KVORUM_SERVER", node.endpoint());
        Process process = Java.withoutUserOptions(builder).start();
        assertThat(process.waitFor(300, TimeUnit.SECONDS)).isTrue();
        return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    void a_value_survives_put_and_get_and_nothing_else_is_printed() throws Exception {
        assertThat(kvorum("C.UTF-8", "put", "hello", "wörld"))
                .isEqualTo(new Ended(0, "stored, acknowledged by 2 of 3: node1, node3\n", ""));
        assertThat(kvorum("C.UTF-8", "get", "hello")).isEqualTo(new Ended(0, "wörld\n", ""));
    }

    @Test
    void the_c_locale_damages_neither_keys_nor_values() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/cmdline")), "the arguments' bytes are only to be had on Linux");
        Ended put = kvorum("C", "put", "ключ/🙂", "wörld 🙂");
        assertThat(put.err()).isEmpty();
        assertThat(node.lastRequest().getString("key")).isEqualTo("ключ/🙂");
        assertThat(kvorum("C", "get", "ключ/🙂")).isEqualTo(new Ended(0, "wörld 🙂\n", ""));
    }

    /** Such a locale takes every byte for some character, so that nothing looks damaged. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "The locale is made for the C library of Linux")
    @Tag("long")
    void a_latin_1_locale_damages_neither_values_nor_names_of_files() throws Exception {
        Path script = directory.resolve("prepare");
        Files.writeString(script, "printf 'from a file' > 'wörld'; localedef -i en_US -f ISO-8859-1 ./latin1");
        Process prepared = new ProcessBuilder("sh", script.toString())
                .directory(directory.toFile())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
        assertThat(prepared.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assumeTrue(Files.exists(directory.resolve("latin1/LC_CTYPE")), "localedef and its sources are not installed");

        Map<String, String> latin1 = Map.of("LC_ALL", "latin1", "LOCPATH", directory.toString());
        assertThat(kvorum(latin1, "put", "k", "wörld").err()).isEmpty();
        assertThat(node.lastRequest().getString("value")).isEqualTo("wörld");
        assertThat(kvorum(latin1, "put", "k", "@" + directory + "/wörld").err()).isEmpty();
        assertThat(node.lastRequest().getString("value")).isEqualTo("from a file");
    }

    /** Neither quotes nor options of {@code xargs} and {@code read} are needed, and nothing is run or expanded. */
    @Test
    @Tag("long")
    void keys_with_any_characters_go_through_a_shell_and_back() throws Exception {
        List<String> odd = List.of("-n  $(touch oops)", "line\nend *", "\"'\\ \u001b]0;title\u0007");
        odd.forEach(key -> node.store(key, "value of " + key.codePointAt(0)));
        Ended read = shell(Map.of("LC_ALL", "C.UTF-8"), """
                cd '%s' || exit
                kvorum list | xargs -n 1 kvorum get
                kvorum list | while read key; do kvorum put "$key" new < /dev/null; done
                kvorum get $(kvorum list --limit 1)
                kvorum list | xargs kvorum delete
                kvorum count ""
                """.formatted(directory));
        assertThat(read.err()).isEmpty();
        assertThat(read.out().lines())
                .containsAll(odd.stream()
                        .map(key -> "value of " + key.codePointAt(0))
                        .toList())
                .endsWith("new", "deleted " + odd.size() + " keys", "0");
        assertThat(directory.resolve("oops")).doesNotExist();
    }

    @Test
    void a_reader_who_takes_only_the_head_ends_a_list_quietly() throws Exception {
        for (int i = 0; i < 30_000; i++) {
            node.store("a key of some length/" + i, "v");
        }
        Ended read = shell(Map.of("LC_ALL", "C.UTF-8"), """
                { kvorum list; echo "status $?" >&2; } | head -n 1
                """);
        assertThat(read).isEqualTo(new Ended(0, "--key=a%20key%20of%20some%20length/0\n", "status 0\n"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has /dev/full")
    void a_list_that_cannot_be_written_is_a_failure() throws Exception {
        node.store("k", "v");
        assertThat(shell(Map.of(), "kvorum list > /dev/full").exit()).isEqualTo(1);
    }

    @Test
    void a_terminal_gets_control_characters_as_text_and_a_pipe_gets_them_as_they_are() throws Exception {
        assumeTrue(shell(Map.of(), "script -qec true /dev/null < /dev/null").exit() == 0, "script makes a terminal");
        node.store("a", "\u001b[2J\u009b");
        Ended shown = shell(Map.of(), "script -qec 'kvorum get a; kvorum export /dev/tty' /dev/null < /dev/null");
        assertThat(shown.out())
                .startsWith("\\u001b[2J\\u009b\r\n")
                .contains("[2J\\u009b\"", "exported 1 key")
                .doesNotContain("\u001b", "\u009b");
        assertThat(shell(Map.of(), "kvorum get a -o raw | cat").out()).isEqualTo("\u001b[2J\u009b");
    }

    @Test
    void an_import_that_is_interrupted_says_how_far_it_came() throws Exception {
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(Java.shortLived(
                        ClassArchive.flag(), "-jar", Java.kvorumJar().toString(), "import", "-"))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(err.toFile());
        builder.environment().put("KVORUM_SERVER", node.endpoint());
        Process process = Java.withoutUserOptions(builder).start();
        try (OutputStream in = process.getOutputStream()) {
            for (int i = 0; i < 1200; i++) {
                String line = "{\"key\":\"k%d\",\"value\":\"%s\"}\n".formatted(i, "x".repeat(100));
                in.write(line.getBytes(StandardCharsets.UTF_8));
            }
            in.flush();
            // The second batch goes when the first one is counted.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> node.requests().stream()
                                    .filter(request -> request.startsWith("POST /kv"))
                                    .count()
                            >= 2);
            // Process.destroy would close the input too, and the import would send its last batch.
            process.toHandle().destroy();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(process.exitValue()).isNotZero();
        assertThat(err)
                .content()
                .matches("kvorum: stopped after (512|1,024) keys\\. It is safe to run the same command again\n");
    }

    @Test
    void a_failure_is_one_line() throws Exception {
        node.stop();
        Ended failed = kvorum("C.UTF-8", "get", "hello");
        assertThat(failed.exit()).isEqualTo(5);
        assertThat(failed.out()).isEmpty();
        assertThat(failed.err())
                .startsWith("kvorum: ")
                .endsWith(" (unavailable)\n")
                .hasLineCount(1);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has the bytes of the arguments")
    @Tag("long")
    void files_with_accents_are_written_and_read_without_a_locale() throws Exception {
        node.store("a", "v");
        Ended ended = shell(Map.of("LC_ALL", "C", "WORK", directory.toString()), """
                set -e
                trap 'rm -r "$WORK/Büro"' EXIT
                mkdir "$WORK/Büro"
                cd "$WORK/Büro"
                kvorum backup "$PWD//März 1%.backup"
                kvorum backups cat 'März 1%.backup' | cmp - 'März 1%.backup'
                : > keys
                kvorum export keys --resume
                test -s keys
                """);
        assertThat(ended).isEqualTo(new Ended(0, "backed up 1 key\nexported 1 key\n", ""));
    }
}
