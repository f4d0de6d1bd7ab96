package io.kvorum.http;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.Leader;
import io.kvorum.recipe.LockOptions;
import io.kvorum.testing.Http;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.Program;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The manual's shell functions share a lock with the Java client. */
// An interrupt does not end a read from a shell that prints nothing.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("deploy")
class LocksOverHttpTest {
    private static final Pattern FUNCTIONS = Pattern.compile("(?s)\n(URL=.*?)\n(acquire &&.*?)\n");
    private static final String HAS_TOOLS =
            "[[ $(date +%3N) =~ ^[0-9]{3}$ ]] && (echo 7.84; curl -V | head -n 1 | cut -d ' ' -f 2) | sort -VC";
    private static final LockOptions PATIENT = LockOptions.DEFAULT.maxWait(Duration.ofMinutes(1));

    @TempDir
    static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private KvSharedData java;
    private Process shell;
    private BufferedReader output;
    private String lastLineOfManual;

    @BeforeEach
    void defineTheFunctions() throws IOException, InterruptedException {
        assumeTrue(
                Stream.of("bash", "curl", "openssl").allMatch(Program::isInstalled)
                        && Program.run("bash", "-c", HAS_TOOLS).status() == 0,
                "The functions need bash, curl 7.84, openssl and GNU date");
        java = KvSharedData.create(NODE.vertx(), NODE.client());
        // This waits until the new node takes conditional writes.
        await(await(java.lock("report", PATIENT)).unlock());
        Matcher manual = FUNCTIONS.matcher(Files.readString(Path.of("src/examples/shell/lock.sh")));
        assertThat(manual.find()).isTrue();
        lastLineOfManual = manual.group(2);
        shell = new ProcessBuilder("bash").redirectErrorStream(true).start();
        output = shell.inputReader(UTF_8);
        type("export no_proxy='*' HOSTNAME=script\n" + manual.group(1).replace("localhost:8080", NODE.address()));
    }

    @AfterEach
    void endTheShell() {
        if (shell != null) {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
            await(NODE.client().delete("lock:report"));
        }
    }

    private void type(String commands) throws IOException {
        shell.getOutputStream().write((commands + "\n").getBytes(UTF_8));
        shell.getOutputStream().flush();
    }

    private String run(String commands) throws IOException {
        type(commands);
        return output.readLine();
    }

    private static Http.Response stored() {
        return Http.get("http://" + NODE.address() + "/kv/lock:report");
    }

    private static long tokenOf(JsonObject stored) {
        return HybridTimestamp.parse(stored.getString("timestamp")).packed();
    }

    @Test
    void the_example_leaves_the_lock_free() throws IOException {
        assertThat(run(lastLineOfManual + "; echo $?")).matches("token \\d{18}");
        assertThat(output.readLine()).isEqualTo("0");
        assertThat(stored().status()).isEqualTo(404);
    }

    @Test
    void the_lock_passes_from_java_to_the_shell_and_back_with_growing_tokens() throws IOException {
        KvLock first = await(java.lock("report", PATIENT));
        JsonObject ofJava = stored().json();
        assertThat(first.token()).isEqualTo(tokenOf(ofJava));
        type("acquire; echo $TOKEN");
        Awaitility.await().until(() -> shell.descendants()
                .anyMatch(curl -> curl.info().commandLine().orElse("").contains("X-Kvorum-Queue-Ms")));

        await(first.unlock());
        long token = Long.parseLong(output.readLine());

        JsonObject ofShell = stored().json();
        assertThat(token).isGreaterThan(first.token()).isEqualTo(tokenOf(ofShell));
        assertThat(ofShell.getJsonObject("value").fieldNames())
                .isEqualTo(ofJava.getJsonObject("value").fieldNames());
        assertThat(run("renew; echo $?")).isEqualTo("0");
        assertThat(await(java.election("report").leader()).map(Leader::holder)).contains("script");
        assertThatThrownBy(() -> await(java.lock("report", LockOptions.DEFAULT.maxWait(Duration.ZERO))))
                .hasMessageContaining("is held by script");

        Future<KvLock> next = java.lock("report", PATIENT);
        assertThat(run("release; echo $?")).isEqualTo("0");
        assertThat(await(next).token()).isGreaterThan(token);
        await(next.result().unlock());
    }

    @Test
    void a_shell_whose_reservation_was_lost_reserves_again_for_longer() throws IOException {
        type("eval \"real_$(declare -f reserve)\"");
        type("reserve() { echo -n \"$1 \"; real_reserve $1; (($1 > 3)) || curl -s -o /dev/null -X DELETE $URL; }");

        assertThat(run("acquire; echo $?")).startsWith("3 6 ").endsWith(" 0");

        assertThat(Long.parseLong(run("echo $TOKEN"))).isEqualTo(tokenOf(stored().json()));
    }

    @Test
    void a_shell_that_has_lost_the_lock_cannot_renew_or_release_that_of_java() throws IOException {
        assertThat(run("acquire; echo $?")).isEqualTo("0");
        await(NODE.client().delete("lock:report"));
        KvLock lock = await(java.lock("report", PATIENT));

        assertThat(run("renew || renew || release; echo $STATUS")).isEqualTo("412");

        assertThat(await(lock.extend(Duration.ofMinutes(1), Duration.ZERO))).isTrue();
        await(lock.unlock());
    }
}
