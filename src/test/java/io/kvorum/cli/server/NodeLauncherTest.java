package io.kvorum.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.config.BuildVersion;
import io.kvorum.config.LoadedConfig;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.failure.Invariant;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.testing.LoggedLines;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLauncherTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int check(String port) {
        return new NodeLauncher(new PrintWriter(out), new PrintWriter(err))
                .run(new ServerArgs(
                        Optional.empty(), new TreeMap<>(Map.of("http.port", port)), false, true, false, Map.of()));
    }

    @Test
    void a_process_that_nobody_could_ask_is_not_started() {
        assertThat(check("-1")).isEqualTo(Exit.USAGE);
        assertThat(err.toString())
                .contains("http.port must be between 0 and 65535, got -1; only an embedded node")
                .contains("the node was not started");
        assertThat(check("0")).isEqualTo(Exit.OK);
        assertThat(out.toString()).contains("The configuration is valid");
    }

    @ParameterizedTest
    @CsvSource({"http.port, 8080, false", "access.refuseOpen, false, true", "access.accountsFile, accounts.json, true"})
    void the_check_refuses_a_node_that_nobody_has_opened_to_the_network(String path, String value, boolean isValid) {
        ServerArgs args = new ServerArgs(
                Optional.empty(),
                new TreeMap<>(Map.of(path, value)),
                false,
                true,
                false,
                Map.of("KVORUM_HTTP_HOST", "0.0.0.0"));

        assertThat(new NodeLauncher(new PrintWriter(out), new PrintWriter(err)).run(args))
                .isEqualTo(isValid ? Exit.OK : Exit.USAGE);
        assertThat(err.toString().contains("set access.refuseOpen=false")).isEqualTo(!isValid);
    }

    @Test
    void a_value_that_a_variable_overrides_is_noted_at_first_and_warned_of_when_edited(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("node.json"), "{\"storage\": {\"quotas\": {\"a\": 1}}}");
        Map<String, String> variables = Map.of("KVORUM_STORAGE_QUOTAS", "a=5");
        ServerArgs args = new ServerArgs(Optional.of(file), new TreeMap<>(), false, true, false, variables);
        LoadedConfig atStart = LoadedConfig.of(args.conf(), variables, Map.of());

        new NodeLauncher(new PrintWriter(out), new PrintWriter(err)).run(args);

        assertThat(err.toString())
                .contains("note: Ignoring storage.quotas=", "node.json:1:", "KVORUM_STORAGE_QUOTAS overrides it");
        try (LoggedLines lines = LoggedLines.of(NodeLauncher.class.getName())) {
            Files.writeString(file, "\n" + Files.readString(file));
            NodeLauncher.reload(args, atStart);
            assertThat(lines.all()).isEmpty();

            Files.writeString(file, "{\"storage\": {\"quotas\": {\"a\": 2}}}");
            assertThat(NodeLauncher.reload(args, atStart)).isEqualTo(atStart.config());
            assertThat(lines.all()).singleElement().asString().contains("KVORUM_STORAGE_QUOTAS overrides it");
        }
    }

    @Test
    void the_log_begins_with_the_version_and_the_changed_settings() {
        try (LoggedLines lines = LoggedLines.of(NodeLauncher.class.getName())) {
            NodeLauncher.logStart(LoadedConfig.of(Optional.empty(), Map.of(), Map.of("wal.fsync", "never")));

            assertThat(lines.all().get(0)).contains("Starting Kvorum " + BuildVersion.read());
            assertThat(lines.all().get(1)).endsWith("Non-default settings: {\"wal.fsync\":\"never\"}");
        }
    }

    @Test
    void a_likely_typo_is_warned_of_by_the_check_at_the_start_and_when_edited_in(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("node.json"), "{\"limits\": {\"connections\": 20.000}}");
        ServerArgs args = new ServerArgs(Optional.of(file), new TreeMap<>(), false, true, false, Map.of());
        LoadedConfig atStart = LoadedConfig.of(args.conf(), Map.of(), Map.of());

        assertThat(new NodeLauncher(new PrintWriter(out), new PrintWriter(err)).run(args))
                .isEqualTo(Exit.OK);
        assertThat(err.toString()).contains("node.json:1:28: limits.connections has", "either 20 or 20000");
        try (LoggedLines lines = LoggedLines.of(NodeLauncher.class.getName())) {
            NodeLauncher.logStart(atStart);
            assertThat(lines.all()).last().asString().contains("either 20 or 20000");

            Files.writeString(file, "{\"storage\": {\"quotas\": {\"cache:*\": 2}}}");
            NodeLauncher.reload(args, atStart);
            assertThat(lines.all()).last().asString().contains("\"cache:*\" in storage.quotas looks like a pattern");
        }
    }

    @Test
    @ExtendWith(VertxExtension.class)
    void exception_in_the_listener_of_a_future_without_a_context_is_logged(Vertx vertx) {
        Promise<Void> step = Promise.promise();
        step.future().onSuccess(done -> Invariant.check(false, "a dot", 7));
        try (LoggedLines log = LoggedLines.of(NodeLauncher.class.getName())) {
            NodeLauncher.logListenerExceptions(vertx);

            CompletableFuture.runAsync(step::complete, VertxNetty.eventLoops(vertx))
                    .join();

            assertThat(log.all()).containsExactly("ERROR Unhandled exception");
        }
    }

    @Test
    void the_check_warns_of_a_missing_accounts_file(@TempDir Path directory) {
        Map<String, String> flags =
                Map.of("access.accountsFile", directory.resolve("absent.json").toString());
        ServerArgs args = new ServerArgs(Optional.empty(), new TreeMap<>(flags), false, true, false, Map.of());

        assertThat(new NodeLauncher(new PrintWriter(out), new PrintWriter(err)).run(args))
                .isEqualTo(Exit.OK);
        assertThat(err.toString()).contains("warning: access.accountsFile", "absent.json) does not exist");
    }
}
