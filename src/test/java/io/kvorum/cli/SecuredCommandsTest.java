package io.kvorum.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Rights;
import io.kvorum.cli.cluster.DownMembers;
import io.kvorum.cli.cluster.WaitOption;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.Outcome;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import io.kvorum.text.Sha256;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** The commands against a whole node that requires TLS and has accounts. */
@NeedsPosix
@Tag("medium")
class SecuredCommandsTest extends CliTest {
    @TempDir
    private static Path directory;

    private static TestAuthority authority;
    private static TestNodes nodes;

    @BeforeAll
    static void startSecured() throws IOException {
        authority = new TestAuthority(directory.resolve("certs"));
        Accounts accounts = new Accounts(List.of(
                account("root", Rights.ALL),
                account("shop", Rights.of(List.of("read:shop/", "write:shop/"))),
                account("half", Rights.of(List.of("read:half/mine/", "write:half/"))),
                account("blind", Rights.of(List.of("read:none/", "write:"))),
                new Account("ops", null, "ops", Rights.ALL, null, false, null)));
        List<String> settings = new ArrayList<>(authority.settings("required", authority.node("node1")));
        settings.add("access.accountsFile="
                + Files.writeString(directory.resolve("accounts.json"), AccountsCodec.encode(accounts)));
        settings.add("quorum.timeoutMs=20000");
        nodes = new TestNodes(directory).with(settings.toArray(String[]::new));
        nodes.startWithoutAwaitingPeers("node1");
    }

    @AfterAll
    static void stopSecured() {
        nodes.close();
    }

    private static Account account(String name, Rights rights) {
        return new Account(name, Sha256.hex(name), null, rights, null, false, null);
    }

    private static Map<String, String> environment(String token) {
        return Map.of(
                "KVORUM_SERVER",
                nodes.address("node1"),
                "KVORUM_CACERT",
                authority.file().toString(),
                "KVORUM_TOKEN",
                token);
    }

    private Outcome as(String token, String... words) {
        return run(environment(token), words);
    }

    @Test
    void a_token_file_wins_over_the_variable_and_warns_once_when_others_may_read_it() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "shop\r\n", StandardCharsets.UTF_16);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        Outcome put = as("wrong", "put", "shop/a", "1", "--raw-value", "--token-file", file.toString());
        assertThat(put.exit()).isZero();
        assertThat(put.err()).containsOnlyOnce("chmod 600");
    }

    @Test
    void a_certificate_is_an_account() {
        TestAuthority.Issued ops = authority.client("ops");
        as(
                        "",
                        "cluster",
                        "nodes",
                        "--cert",
                        ops.certificate().toString(),
                        "--cert-key",
                        ops.key().toString())
                .succeeded();
        String cert = "--cert=" + ops.certificate();
        as("", "put", cert, "--key", ops.key().toString(), "--key=a%20b", "1", "--raw-value")
                .succeeded();
        as("", "get", "--key=a%20b", cert, "--cert-key", ops.key().toString()).succeeded();
        as("", "count", "--key=" + ops.key(), cert).succeeded();
        as("", "count", cert).failed(2, "usage");
    }

    @Test
    void a_certificate_of_another_authority_is_explained() {
        TestAuthority.Issued ops = new TestAuthority(directory.resolve("other")).client("ops");
        assertThat(as("", "get", "a", "--cert=" + ops.certificate(), "--key=" + ops.key())
                        .failed(1, "unauthenticated")
                        .err())
                .contains("tls.clientAuthoritiesFile");
    }

    @Test
    @Tag("long")
    void a_write_with_an_expired_certificate_is_known_to_have_failed() {
        TestAuthority.Issued old = authority.issue(
                "old", "ops", client -> client.notAfter(Instant.now().minusSeconds(60)));
        for (int i = 0; i < 10; i++) {
            stdin = new byte[i % 2 == 0 ? 1 : 1_000_000];
            assertThat(as("", "put", "a", "-", "--cert=" + old.certificate(), "--key=" + old.key())
                            .failed(5, "unavailable")
                            .err())
                    .contains("client certificate");
        }
    }

    @Test
    void a_refusal_ends_the_command_and_tells_what_to_do() {
        assertThat(as("", "get", "a").failed(1, "unauthenticated").err()).contains("--token-file");
        assertThat(as("", "get", "a", "--server", nodes.url("node1", ""))
                        .failed(1, "tls_required")
                        .err())
                .contains("--cacert");
        as("shop", "lock", "a", "--", "true").failed(1, "forbidden");
        stdin = "{\"shop/a\":1,\"bank/a\":2}".getBytes(UTF_8);
        assertThat(as("shop", "import", "-").err()).contains("(forbidden)", "Wrote 1 key.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get a --token s3cr3t",
                "put a --token=s3cr3t",
                "--TOKEN s3cr3t list",
                "health --tok s3cr3t",
                "health --token-f=s3cr3t",
                "list --token-file s3cr3t",
                "list --server ann:s3cr3t,x@localhost"
            })
    void a_secret_on_the_command_line_is_refused_and_not_repeated(String words) {
        assertThat(run(words.split(" ", -1)).failed(2, "usage").err())
                .contains("--token-file")
                .doesNotContain("s3cr3t");
    }

    @Test
    void health_is_a_probe_for_everybody_but_a_wrong_token() {
        assertThat(List.of(
                        as("", "health"),
                        as("shop", "health"),
                        as("", "health", "--server", nodes.url("node1", "")),
                        as("", "health", "--ready").succeeded()))
                .allSatisfy(probe -> {
                    assertThat(probe.exit()).isZero();
                    assertThat(probe.out()).contains("ready").doesNotContain("keys");
                });
        as("wrong", "health").failed(1, "unauthenticated");
    }

    @Test
    void a_part_of_the_keys_does_not_pass_for_all() {
        Path backup = directory.resolve("backup");
        as("root", "put", "bank/b", "1", "--raw-value").succeeded();
        assertThat(as("shop", "backup", backup.toString()).err()).contains("can read only some");
        assertThat(backup).doesNotExist();
        assertThat(as("shop", "backup", "--prefix", "shop/").exit()).isZero();
        as("root", "backup", backup.toString()).succeeded();
        as("blind", "restore", backup.toString()).failed(1, "forbidden");
    }

    @Test
    void with_narrow_rights_a_command_fails_unless_it_accepts_a_part() throws IOException {
        as("root", "put", "half/theirs", "1", "--raw-value").succeeded();
        as("root", "put", "half/mine/a", "1", "--raw-value").succeeded();
        Path earlier = Files.writeString(directory.resolve("earlier"), "an earlier export");
        for (String command : List.of(
                "list half/",
                "list --partial",
                "count",
                "export",
                "export " + earlier,
                "delete --prefix half/ --yes")) {
            Outcome refused = as("half", command.split(" ", -1)).failed(1, "forbidden");
            assertThat(refused.err()).contains("--readable-only");
            assertThat(refused.out()).isEmpty();
        }
        assertThat(earlier).hasContent("an earlier export");

        assertThat(as("half", "count", "half/mine/").succeeded().out()).isEqualTo("1\n");
        assertThat(as("half", "count", "--readable-only").succeeded().out()).isEqualTo("1\n");
        assertThat(as("half", "list", "--readable-only").succeeded().out()).isEqualTo("half/mine/a\n");
        assertThat(as("half", "export", "--readable-only").succeeded().lines()).hasSize(1);
        assertThat(as("half", "usage").succeeded().out()).contains("half/");
        as("half", "delete", "--prefix", "half/", "--yes", "--readable-only").succeeded();
        assertThat(as("root", "list", "half/").out()).isEqualTo("half/theirs\n");
    }

    @Test
    void with_narrow_rights_the_clients_listings_fail_unless_they_accept_a_part() {
        as("root", "put", "shop/listed", "1", "--raw-value").succeeded();
        try (CommandSession session = new CommandSession()) {
            KvClient client = KvClient.http(
                    session.vertx(),
                    KvClientOptions.of(nodes.address("node1"))
                            .authorities(authority.file())
                            .token("shop"));
            ListOptions wide = ListOptions.of("sh");

            for (Future<?> listing : List.of(
                    client.list(wide),
                    client.list(wide.partial(true)),
                    client.count("sh"),
                    client.stream(wide).collect(Collectors.counting()))) {
                RejectedException refusal = Futures.awaitFailure(listing, RejectedException.class);
                assertThat(refusal.codeText()).isEqualTo("forbidden");
                assertThat(refusal).hasMessageContaining("readableOnly");
            }

            assertThat(session.await(client.listReadable(wide.limit(1))).partial())
                    .isTrue();
            assertThat(session.await(client.streamReadable(wide).collect(Collectors.counting())))
                    .isPositive();
            assertThat(session.await(client.count("shop/"))).isPositive();
            assertThat(session.await(client.list(ListOptions.of("shop/"))).partial())
                    .isFalse();
        }
    }

    /** Waits for a member that is none of the servers. */
    private void awaitMember(String address, String token) {
        node.stop();
        JsonObject members = JsonObject.of("nodes", JsonArray.of(JsonObject.of("id", "node1", "address", address)));
        Console console = Console.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                Map.of());
        CommandLine.populateCommand(new Waiting(), "--wait-seconds", "30")
                .option
                .await(
                        console,
                        KvClientOptions.of(node.endpoint())
                                .authorities(authority.file())
                                .token(token),
                        members,
                        DownMembers.NEEDED,
                        "");
    }

    static final class Waiting {
        @Mixin
        WaitOption option;
    }

    @Test
    void a_wait_asks_members_with_scheme_and_credentials() {
        awaitMember(nodes.address("node1"), "root");
    }

    @Test
    void a_wait_ends_when_a_member_refuses() {
        assertThatThrownBy(() -> awaitMember(nodes.address("node1"), "shop"))
                .hasMessageContaining("its progress could not be checked because")
                .hasMessageMatching("(?s).* because (authentication failed on node1|the request to node1 failed)\\..*");
    }

    @Test
    @Tag("long")
    void the_command_under_a_lock_does_not_get_the_token() throws Exception {
        List<String> words = new ArrayList<>(Java.shortLived("--enable-native-access=ALL-UNNAMED"));
        words.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "lock",
                "b",
                "--timeout",
                "20000",
                "--",
                "sh",
                "-c",
                "echo \"[$KVORUM_TOKEN]\""));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().putAll(environment("root"));
        assertThat(builder.start().getInputStream()).hasContent("[]");
    }
}
