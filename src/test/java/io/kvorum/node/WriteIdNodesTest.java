package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Rights;
import io.kvorum.testing.Http;
import io.kvorum.testing.Http.Response;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestNodes;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes with an id, as a program without a Kvorum client sends them. */
class WriteIdNodesTest {
    private static final String AUTH = "Authorization";

    private static TestNodes nodes;
    private static String shop;
    private static String billing;

    @BeforeAll
    static void start(@TempDir Path directory) {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        shop = accounts.bearer("shop", null, Rights.ALL);
        billing = accounts.bearer("billing", null, Rights.ALL);
        nodes = new TestNodes(directory.resolve("data")).withLongTimeouts();
        nodes.with(accounts.setting()).startWithoutAwaitingPeers("node1");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String id() {
        return "id=" + System.currentTimeMillis() + "-" + UUID.randomUUID();
    }

    private static Response send(String account, String method, String target) {
        String url = nodes.url("node1", target);
        return switch (method) {
            case "PATCH" -> Http.patch(url, AUTH, account);
            case "DELETE" -> Http.delete(url, AUTH, account);
            default -> Http.post(url, "[]", AUTH, account);
        };
    }

    @Test
    void a_repeat_gets_the_same_response_and_a_different_write_is_refused() {
        String id = id();
        Response first = send(shop, "PATCH", "/kv/visits?add=1&ttl=1h&" + id);

        assertThat(first.json().getInteger("value")).isOne();
        assertThat(send(shop, "PATCH", "/kv/visits?add=1&ttl=1h&" + id).body()).isEqualTo(first.body());
        assertThat(send(shop, "PATCH", "/kv/visits?add=2&ttl=1h&" + id).status())
                .isEqualTo(422);
    }

    @Test
    void another_account_with_the_same_id_makes_a_write_of_its_own() {
        String target = "/kv/shared?add=1&" + id();
        send(shop, "PATCH", target);

        assertThat(send(billing, "PATCH", target).json().getInteger("value")).isEqualTo(2);
    }

    @Test
    void the_repeat_of_a_take_gets_a_value_of_any_size() {
        String large = "x".repeat(1_000_000);
        Http.put(nodes.url("node1", "/kv/job"), large, AUTH, shop);
        String take = "/kv/job?take=true&" + id();

        assertThat(send(shop, "DELETE", take).json().getString("value")).isEqualTo(large);
        Http.put(nodes.url("node1", "/kv/job"), "next", AUTH, shop);

        assertThat(send(shop, "DELETE", take).json().getString("value")).isEqualTo(large);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DELETE | /kv/k?id=f81d4fae-7dec                   | 400 | Unix time in milliseconds
            DELETE | /kv/k?id=1763846033-seconds              | 400 | Unix time in milliseconds
            DELETE | /kv/k?id=17638460333N-macos              | 400 | Unix time in milliseconds
            DELETE | /kv/k?id=1763846033123-                  | 400 | random characters
            DELETE | /kv/k?id=9763846033123-fast              | 400 | ahead of the cluster
            DELETE | /kv/k?id=1463846033123-slow              | 504 | The write id has expired
            DELETE | /kv/k?id=1463846033123-slow&first=true   | 503 | with a new id
            DELETE | /kv/k?first=true                         | 400 | only be used with "id"
            DELETE | /kv/k?id=5-c&done=5                      | 400 | must be earlier
            DELETE | /kv/k?id=5-c&window=4-9                  | 400 | must start at or after
            DELETE | /kv/k?id=5-c&window=9-9                  | 400 | two Unix times in milliseconds
            DELETE | /kv/late?id=5-c&window=5-9               | 503 | time range given in "window" ended
            POST   | /kv?id=1763846033123-all                 | 400 | each item
            """)
    void an_unusable_id_is_explained(String method, String target, int status, String detail) {
        Response answer = send(shop, method, target);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().getString("detail")).contains(detail);
    }
}
