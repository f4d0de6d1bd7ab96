package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.terminal.Console;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class MainTest extends CliTest {
    private static CommandLine kvorum() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return Main.create(args -> 0)
                .commandLine(Console.of(InputStream.nullInputStream(), nowhere, nowhere, Map.of()));
    }

    private static Stream<CommandSpec> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(MainTest::withSubcommands));
    }

    @Test
    void every_command_explains_itself_with_examples_and_its_own_exit_statuses_within_80_columns() {
        assertThat(withSubcommands(kvorum()).filter(command -> !command.helpCommand()))
                .hasSizeGreaterThan(25)
                .allSatisfy(this::assertHelp);
    }

    private void assertHelp(CommandSpec command) {
        String name = command.qualifiedName();
        String[] words = (name + " --help").split(" ", -1);
        String help =
                run(Arrays.copyOfRange(words, 1, words.length)).succeeded().out();

        assertThat(help).startsWith("Usage: " + name).contains("Example", "Exit status:", "-h, --help");
        assertThat(command.usageMessage().exitCodeList())
                .as(name)
                .hasSizeGreaterThan(2)
                .containsKey("2");
        assertThat(help.lines()).as(name).allMatch(line -> line.length() <= 80);
        assertThat(help.lines())
                .as("examples and tables of " + name + " are not wrapped")
                .containsAll(Stream.of(command.usageMessage().footer())
                        .filter(line -> line.startsWith("  "))
                        .map(line -> line.replace("%%", "%"))
                        .toList());
    }

    @Test
    void a_command_names_no_exit_status_that_it_cannot_have() {
        assertThat(run("get", "--help").out()).contains("3   the key does not exist");
        assertThat(run("put", "--help").out()).doesNotContain("  3   ");
        assertThat(run("version", "--help").out()).doesNotContain("  3   ", "  4   ", "  5   ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--server NODE get -- get",
                "--server=NODE --timeout 20s get get",
                "--server NODE cluster nodes",
                "cluster --server NODE nodes",
                "--server NODE help get",
                "--server NODE --help"
            })
    void the_server_may_be_named_before_the_command(String typed) {
        node.store("get", "v");
        node.route("GET /cluster/nodes", 200, new JsonObject());
        FakeHttpNode empty = anotherNode();

        Outcome outcome = run(
                Map.of("KVORUM_SERVER", empty.endpoint()),
                typed.replace("NODE", node.endpoint()).split(" "));

        assertThat(outcome.succeeded().out()).isNotEmpty();
    }

    @Test
    void all_options_that_say_how_to_reach_a_node_may_stand_before_the_command() {
        CommandSpec target =
                kvorum().getSubcommands().get("get").getCommandSpec().mixins().get("target");

        assertThat(LeadingOptions.NAMES).isEqualTo(target.optionsMap().keySet());
    }

    @Test
    void a_command_that_asks_no_node_refuses_a_server() {
        assertThat(run("--server", node.endpoint(), "token", "list")
                        .failed(2, "usage")
                        .err())
                .contains("--server");
    }

    @Test
    void the_help_lists_every_command_in_exactly_one_group() {
        String help = run("--help").succeeded().out();

        Stream<String> listed = help.substring(help.indexOf("Key commands:"), help.indexOf("Exit status:"))
                .lines()
                .filter(line -> line.matches(" {2}\\S.*"))
                .map(line -> line.strip().split(" ", -1)[0]);

        assertThat(listed)
                .as("the commands in CommandGroups")
                .containsExactlyInAnyOrderElementsOf(kvorum().getSubcommands().keySet());
        assertThat(help).containsSubsequence("Key commands:", "  put ", "Administration commands:", "  server ");
    }

    @Test
    void the_help_command_explains_others() {
        assertThat(run("help", "put").succeeded().out())
                .isEqualTo(run("put", "--help").out());
        assertThat(run("help").succeeded().out()).isEqualTo(run("--help").out());
        assertThat(run("cluster", "help", "join").succeeded().out()).startsWith("Usage: kvorum cluster join");
    }

    @Test
    void nothing_and_nonsense_are_usage_errors_that_name_the_help() {
        assertThat(run().failed(2, "usage").err()).contains("kvorum --help");
        assertThat(run("nonsense").failed(2, "usage").err()).doesNotContain("did you mean");
        assertThat(run("cluster", "nodes", "--oops").failed(2, "usage").err()).contains("kvorum cluster nodes --help");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "set a b                     | did you mean \"put\"?",
                "set a b                     | kvorum: Unknown command \"set\";",
                "cluster wrong               | kvorum: Unknown command \"wrong\".",
                "put a two words             | kvorum: Unexpected argument \"words\".",
                "list a --prefix b           | Specify PREFIX or --prefix, not both",
                "watch --prefix a --key b    | Specify PREFIX or --key, not both",
                "del a                       | did you mean \"delete\"?",
                "ls                          | did you mean \"list\"?",
                "gett a                      | did you mean \"get\"?",
                "--server a:1 gett a         | did you mean \"get\"?",
                "status                      | did you mean \"cluster status\"?",
                "get a --server :8081        | has no host; write \"localhost:8081\"",
                "cluster node                | did you mean \"nodes\"?",
                "get a --port 8081           | did you mean \"--server localhost:8081\"?",
                "get a -p 8081               | did you mean \"--server localhost:8081\"?",
                "put a b --port=8081         | did you mean \"--server localhost:8081\"?",
                "server --port 8081          | did you mean \"--addr :8081\"?",
                "server -p 8081              | did you mean \"--addr :8081\"?",
                "server --dat-dir x          | did you mean \"--data-dir\"?"
            })
    void a_usual_slip_gets_a_hint(String typed, String hint) {
        assertThat(run(typed.split(" ")).failed(2, "usage").err()).contains(hint);
    }

    @Test
    void version_is_an_option_too() {
        assertThat(run("--version").succeeded().out())
                .isEqualTo(run("version").succeeded().out());
    }

    @Test
    void version_names_kvorum_and_java() {
        assertThat(run("version").succeeded().out())
                .matches("kvorum \\d+\\.\\d+\\.\\d+\\S* \\(Java "
                        + Pattern.quote(Runtime.version().toString())
                        + "\\)\n");
    }

    @Test
    @NeedsPosix
    void the_completion_script_is_valid_bash_and_knows_the_commands(@TempDir Path directory) throws Exception {
        Outcome completion = run("completion").succeeded();
        assertThat(completion.out()).contains("kvorum", "cluster", "owners", "--raw-value", "--check-config");
        assertThat(completion.out())
                .as("the shell goes on to complete file names")
                .contains("complete -F _complete_kvorum -o default")
                .doesNotContain("+o default");
        Path script = Files.write(directory.resolve("completion"), completion.bytes());
        Process bash = new ProcessBuilder("bash", "-n", script.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(bash.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(bash.exitValue()).isZero();
    }

    @Test
    void a_reader_that_went_away_is_an_error_and_no_trace() {
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(new ByteArrayInputStream(new byte[0]), closed, err, Map.of());
        assertThat(Main.create(args -> 0).run(console, "version")).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("kvorum: Writing to standard output failed: Broken pipe (error)\n");
    }
}
