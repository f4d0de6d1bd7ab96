package io.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.access.Rights;
import io.kvorum.client.KvClientOptions;
import io.kvorum.config.ConfigLoader;
import io.kvorum.node.Node;
import io.kvorum.node.settings.ConfigFile;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestAccounts;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands report to one node with accounts, whose configuration file changes. */
@Tag("long")
class CommandTasksNodeTest {
    private static final String AUTH = "Authorization";

    private static Vertx vertx;
    private static Node node;
    private static Path file;
    private static String reader;
    private static String other;
    private static String monitor;

    @BeforeAll
    static void start(@TempDir Path directory) {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        reader = accounts.bearer("backup", "read:shop/");
        other = accounts.bearer("other", null, new Rights(List.of("other/"), List.of("other/"), false, false));
        monitor = accounts.bearer("prometheus", "monitor");
        Map<String, String> flags = Map.of(
                "http.port", "0",
                "node.dataDir", directory.resolve("data").toString(),
                "access.accountsFile", directory.resolve("accounts.json").toString());
        file = TestAccounts.write(directory.resolve("node.json"), "{}");
        ConfigFile config = new ConfigFile(file, () -> ConfigLoader.load(Optional.of(file), Map.of(), flags));
        vertx = Vertx.vertx();
        node = Futures.await(Node.start(vertx, config.loader().get(), false, 1, NodeTimers.DEFAULT, config));
    }

    @AfterAll
    static void stop() {
        Futures.await(vertx.close());
    }

    private static String url(String path) {
        return "http://localhost:" + node.port() + path;
    }

    private static Http.Response report(String bearer, String body) {
        return Http.post(url("/cluster/tasks"), body.replace('\'', '"'), AUTH, bearer);
    }

    private static JsonObject status() {
        return Http.get(url("/cluster/status"), AUTH, monitor).json();
    }

    private static List<JsonObject> tasks() {
        return status().getJsonArray("nodes").getJsonObject(0).getJsonArray("tasks").stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private static String metrics() {
        return Http.get(url("/metrics"), AUTH, monitor).body();
    }

    @Test
    void command_is_shown_until_its_session_ends() {
        KvClientOptions options = KvClientOptions.of(url("")).token(reader.substring("Bearer ".length()));
        try (CommandSession session = new CommandSession()) {
            Task task = new ClusterCalls(session, options).begin(TaskKind.BACKUP);
            session.await(task.advanced(0.5, 1_000));

            assertThat(tasks()).map(shown -> shown.getString("kind")).containsExactly("backup");
        }
        assertThat(tasks()).isEmpty();
    }

    @Test
    void limit_follows_the_configuration_file() {
        String ended = "{'id':1,'kind':'backup','ended':true}";
        TestAccounts.write(file, "{\"tasks\": {\"maxBytesPerSecond\": 1000000}}");
        await().until(() -> report(reader, ended).body().contains("{\"maxBytesPerSecond\":1000000}"));
        assertThat(metrics()).contains("kvorum_task_limit_bytes_per_second 1000000");

        TestAccounts.write(file, "{}");
        await().until(() -> report(reader, ended).body().contains("{\"maxBytesPerSecond\":null}"));
    }

    @Test
    void stalled_backup_is_a_warning_and_a_metric_that_no_other_account_can_end_or_hide() {
        report(reader, "{'id':2,'kind':'backup','done':0.25,'bytesPerSecond':10,'secondsLeft':60,'idleSeconds':400}");
        report(other, "{'id':2,'kind':'backup','ended':true}");
        report(other, "{'id':2,'kind':'backup','done':1,'bytesPerSecond':5,'secondsLeft':null}");

        assertThat(status().getJsonArray("warnings").encode()).contains("backup task run from 127.0.0.1:", "6 minutes");
        assertThat(metrics())
                .contains(
                        "kvorum_task_running{kind=\"backup\"} 2",
                        "kvorum_task_done_ratio{kind=\"backup\"} 0.25",
                        "kvorum_task_bytes_per_second{kind=\"backup\"} 15",
                        "kvorum_task_left_seconds{kind=\"backup\"} 60",
                        "kvorum_task_idle_seconds{kind=\"backup\"} 400",
                        "kvorum_task_left_seconds{kind=\"restore\"} NaN");

        report(reader, "{'id':2,'kind':'backup','ended':true}");
        report(other, "{'id':2,'kind':'backup','ended':true}");
        assertThat(tasks()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'id':3,'kind':'restore'}                   | 403 | does not have write permission
            {'id':3,'kind':'rebuild'}                   | 400 | "backup" or "restore"
            {'id':3}                                    | 400 | "backup" or "restore"
            {'kind':'backup'}                           | 400 | "id" is missing
            {'id':'call me','kind':'backup'}            | 400 | a whole number
            {'id':3,'kind':'backup','done':1.5}         | 400 | between 0 and 1
            {'id':3,'kind':'backup','done':1e999}       | 400 | between 0 and 1
            {'id':3,'kind':'backup','done':'half'}      | 400 | between 0 and 1
            {'id':3,'kind':'backup','secondsLeft':-1}   | 400 | must not be negative
            {'id':3,'kind':'backup','address':'nobody'} | 400 | unknown field
            """)
    void bad_report_is_explained_and_not_shown(String body, int status, String explanation) {
        Http.Response answer = report(reader, body);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().getString("detail")).contains(explanation);
        assertThat(tasks()).isEmpty();
    }
}
