package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.terminal.Console;
import io.kvorum.released.LwwKeys;
import io.kvorum.released.Release;
import io.kvorum.released.ReleasedFiles;
import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The backup, the export and the accounts that the command lines of the releases wrote are read whole. */
class ReleasedFilesTest {
    @TempDir
    private Path directory;

    /** The first release had none of these commands. */
    private static Stream<Release> releases() {
        return Stream.of(Release.values()).filter(release -> release != Release.VERSION_0_1);
    }

    private static Stream<Arguments> savedKeys() {
        return releases()
                .flatMap(release -> Stream.of(
                        Arguments.of(release, "restore", ReleasedFiles.BACKUP),
                        Arguments.of(release, "import", ReleasedFiles.EXPORT)));
    }

    private static Stream<Arguments> scheduledBackups() {
        return releases()
                .filter(Release::knowsLevel7)
                .map(release -> Arguments.of(release, "restore", ReleasedFiles.SCHEDULED));
    }

    @BeforeAll
    static void writeWhenAsked(@TempDir Path scratch) throws IOException {
        for (Release release : releases().filter(Release::isToWrite).toList()) {
            ReleasedFiles.write(release, scratch);
        }
    }

    private static String pinned(Release release, String name) throws IOException {
        return Files.readString(release.files().resolve(name));
    }

    /** Yields the standard output of a command that succeeds. */
    private static String kvorum(String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit = Main.create(server -> 0).run(Console.of(InputStream.nullInputStream(), out, err, Map.of()), args);
        assertThat(exit).as(err.toString(StandardCharsets.UTF_8)).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @MethodSource({"savedKeys", "scheduledBackups"})
    @Tag("medium")
    void every_key_comes_back_with_its_type_and_its_end(Release release, String command, String file) {
        try (TestNodes nodes = new TestNodes(directory)) {
            nodes.start(1);

            kvorum(command, release.files().resolve(file).toString(), "--server", nodes.address("node1"));

            NodeApi node = new NodeApi(URI.create(nodes.url("node1", "/")));
            new LwwKeys().assertFound(ReleasedFiles.SET, node);
            JsonObject image = Http.get(nodes.url("node1", "/kv/image")).json();
            assertThat(image.getString("valueBase64")).isEqualTo("/9gABw==");
            assertThat(image.getString("contentType")).isEqualTo("image/jpeg");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void every_account_has_the_rights_that_it_was_given_also_after_a_change_of_the_file(Release release)
            throws IOException {
        Path file = TestAccounts.write(directory.resolve("accounts.json"), pinned(release, ReleasedFiles.ACCOUNTS));
        kvorum("token", "create", "another", "--monitor", "--file", file.toString());
        JsonObject tokens = new JsonObject(pinned(release, ReleasedFiles.TOKENS));
        try (TestNodes nodes = new TestNodes(directory).with("access.accountsFile=" + file)) {
            nodes.startWithoutAwaitingPeers("node1");
            NodeApi nobody = new NodeApi(URI.create(nodes.url("node1", "/")));
            NodeApi shop = nobody.withToken(tokens.getString("shop"));
            NodeApi root = nobody.withToken(tokens.getString("root"));

            assertThat(shop.put("shop/cart", "apples").status()).isEqualTo(200);
            assertThat(shop.get("shop/cart").value()).isEqualTo("apples");
            assertThat(shop.get("other").status()).isEqualTo(403);
            assertThat(shop.getPath("/metrics").status()).isEqualTo(403);
            assertThat(root.get("shop/cart").value()).isEqualTo("apples");
            assertThat(root.getPath("/metrics").status()).isEqualTo(200);
            assertThat(nobody.withToken(tokens.getString("gone")).get("a").status())
                    .isEqualTo(401);
            assertThat(nobody.get("a").status()).isEqualTo(401);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void the_list_of_accounts_has_every_member_that_it_had(Release release) throws IOException {
        Path file = TestAccounts.write(directory.resolve("accounts.json"), pinned(release, ReleasedFiles.ACCOUNTS));

        String listed = kvorum("token", "list", "-o", "json", "--file", file.toString());

        assertThat(members(listed)).containsAll(members(pinned(release, ReleasedFiles.LISTED)));
        assertThat(listed).contains("\"till\"", "till.example.com");
    }

    private static Collection<String> members(String json) {
        return ApiBaseline.members(new JsonObject().put("list", Json.decodeValue(json)));
    }
}
