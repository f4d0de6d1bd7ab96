package io.kvorum.cli;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest.Outcome;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvMirror;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RawClient;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Nginx;
import io.kvorum.testing.OneNode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Client and command line with a real node behind a real nginx. */
@Tag("deploy")
class BehindNginxTest {
    /** Each of them is another key, or another route, once its path is tidied. */
    private static final List<String> UNTIDY = List.of(
            "a/../b",
            "./b",
            "/b",
            "//b",
            "a//b",
            "a/./b",
            "b/.",
            "b//",
            "b/a/..",
            ".",
            "..",
            "/",
            "../health",
            "../kv/b");

    private static final List<String> TIDY = List.of("b", "a/b", "b/", "a%2Fb", "a?b#c", "a b+c", "...", "ü");

    @TempDir
    private static Path directory;

    @RegisterExtension
    private static final OneNode NODE = new OneNode(() -> directory);

    private Nginx nginx;
    private KvClientOptions options;
    private KvClient client;

    /** For a name nginx would try ::1 too. */
    private static String node() {
        return NODE.address().replace("localhost", "127.0.0.1");
    }

    private void behind(Nginx started) {
        nginx = started;
        options = KvClientOptions.of(nginx.address()).timeout(Duration.ofSeconds(30));
        client = KvClient.http(NODE.vertx(), options);
    }

    private void behindALimitOf16KiB() throws IOException {
        behind(Nginx.withDirectives(directory, "client_max_body_size 16k; proxy_pass http://" + node() + ";"));
    }

    @AfterEach
    void stop() {
        if (nginx != null) {
            await(client.close());
            nginx.close();
        }
    }

    private Outcome kvorum(String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(InputStream.nullInputStream(), out, err, Map.of("KVORUM_SERVER", nginx.address()));
        return new Outcome(Main.create(server -> 0).run(console, args), out.toByteArray(), err.toString(UTF_8));
    }

    private static String stored(String key) {
        return await(NODE.client().get(key)).text();
    }

    @Test
    void a_proxy_that_tidies_paths_hits_no_other_key() throws IOException {
        behind(Nginx.withDirectives(directory, "proxy_pass http://" + node() + "/;"));
        TIDY.forEach(key -> await(client.put(key, key)));
        RawClient raw = RawClient.http(NODE.vertx(), options);

        for (String key : UNTIDY) {
            for (Future<?> call : List.of(
                    client.put(key, "other"),
                    client.get(key),
                    client.delete(key),
                    client.expire(key, PutOptions.DEFAULT),
                    raw.owners(key),
                    raw.fetch(key))) {
                RejectedException refusal = awaitFailure(call, RejectedException.class);
                assertThat(refusal.code()).as(key).contains(FailureCode.INVALID_KEY);
                assertThat(refusal.detail()).contains("proxy_pass");
            }
        }
        TIDY.forEach(key -> assertThat(stored(key)).isEqualTo(key));
        await(raw.close());
    }

    @Test
    void the_deployed_configuration_passes_untidy_keys_on() throws IOException {
        behind(Nginx.withShippedConfig(directory, node(), node(), node()));
        for (String key : UNTIDY) {
            await(client.put(key, key));
            assertThat(stored(key)).isEqualTo(key);
        }
    }

    @Test
    void a_mirror_and_a_waiting_read_work_behind_the_deployed_configuration() throws IOException {
        behind(Nginx.withShippedConfig(directory, node(), node(), node()));
        await(client.put("mirrored/old", "1"));
        KvMirror mirror = await(client.mirror("mirrored/").ready());
        assertThat(mirror.text("mirrored/old")).isEqualTo("1");
        Future<GetResult> waiting =
                client.get("mirrored/../new", GetOptions.DEFAULT.waitForValue(Duration.ofSeconds(30)));

        await(client.put("mirrored/../new", "2"));
        await(client.delete("mirrored/old"));
        assertThat(await(waiting).text()).isEqualTo("2");
        Awaitility.await().untilAsserted(() -> assertThat(mirror.asMap()).containsOnlyKeys("mirrored/../new"));
    }

    @Test
    void a_batch_is_halved_for_the_proxy_and_a_value_that_is_too_large_fails_alone() throws IOException {
        behindALimitOf16KiB();
        List<BatchRequest> requests = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            requests.add(BatchRequest.put("batch:" + i, "x".repeat(i == 7 ? 20_000 : 3_000)));
        }
        // Too long only in base64.
        requests.add(BatchRequest.put("batch:bytes", new Value(new byte[15_000], "image/png"), PutOptions.DEFAULT));

        List<BatchOutcome> outcomes = await(client.batch(requests));

        assertThat(await(NODE.client().count("batch:"))).isEqualTo(20);
        // It could not be restored through this proxy by another test.
        await(NODE.client().delete("batch:bytes"));
        assertThat(outcomes.get(7).failure()).hasMessageContainingAll("proxy", "client_max_body_size");
        assertThat(kvorum("put", "large", "x".repeat(20_000))
                        .failed(1, "too_large")
                        .err())
                .contains("proxy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"return 403", "return 404", "return 302 /login"})
    void backup_and_restore_need_only_the_routes_of_keys(String refusal) throws IOException {
        behind(Nginx.withDirectives(
                directory, "if ($uri !~ ^/kv) { " + refusal + "; } proxy_pass http://" + node() + ";"));
        await(NODE.client().put("narrow:1", "saved"));
        String backup = directory.resolve("narrow.backup").toString();
        kvorum("backup", backup, "--prefix", "narrow:").succeeded();
        await(NODE.client().delete("narrow:1"));

        kvorum("restore", backup).succeeded();

        assertThat(stored("narrow:1")).isEqualTo("saved");
    }

    @Test
    void import_and_restore_write_all_that_can_pass_the_proxy() throws IOException {
        behindALimitOf16KiB();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lines.add(JsonObject.of("key", "file:" + i, "value", "x".repeat(i == 7 ? 20_000 : 3_000))
                    .encode());
        }
        Outcome imported = kvorum(
                "import", Files.write(directory.resolve("keys.ndjson"), lines).toString());
        assertThat(imported.exit()).isNotZero();
        assertThat(imported.err()).contains("line 8", "proxy", "client_max_body_size");
        assertThat(await(NODE.client().count("file:"))).isEqualTo(19);

        String backup = directory.resolve("keys.backup").toString();
        assertThat(kvorum("backup", backup).exit()).isZero();
        for (int i = 0; i < 20; i++) {
            await(NODE.client().delete("file:" + i));
        }
        Outcome restored = kvorum("restore", backup, "--overwrite");
        assertThat(restored.exit()).as(restored.err()).isZero();
        assertThat(await(NODE.client().count("file:"))).isEqualTo(19);
    }
}
