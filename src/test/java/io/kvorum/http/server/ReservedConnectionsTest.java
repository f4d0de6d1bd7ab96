package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.http.ApiFixture;
import io.kvorum.runtime.Descriptors;
import io.kvorum.testing.RawHttp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whom a node serves that has as many connections as it takes. */
class ReservedConnectionsTest {
    private static final int LONG = 20_000;
    private static final int SHORT = 50;

    private ApiFixture api;
    private RawHttp only;

    /** A node that takes one connection, which is there. */
    private void full(int timeoutMillis) {
        api = ApiFixture.serving("limits.connections=1", "quorum.timeoutMs=" + timeoutMillis);
        only = api.connect();
        assertThat(status(only, "GET", "/health/live")).isEqualTo(200);
    }

    @AfterEach
    void close() {
        only.close();
        api.close();
    }

    private static int status(RawHttp connection, String method, String target) {
        connection.write(RawHttp.request(method, target, null));
        return connection.read().status();
    }

    private void awaitConnections(int expected) {
        await().until(() -> api.meters.scrape().contains("kvorum_http_connections " + expected + ".0"));
    }

    @Test
    void a_client_beyond_the_limit_is_told_so_and_hung_up_on() {
        full(LONG);
        for (String target : List.of("/kv/a", "/cluster/nodes")) {
            try (RawHttp client = api.connect()) {
                client.write(RawHttp.request("GET", target, null));
                RawHttp.Response refused = client.read();
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.json().getString("code")).isEqualTo("overloaded");
                assertThat(refused.json().getString("detail")).contains("limits.connections");
                assertThat(refused.header("Retry-After")).isEqualTo("1");
                assertThat(refused.header("Connection")).isEqualTo("close");
                awaitConnections(1);
            }
        }
        assertThat(api.sendBytes("PUT", "/kv/a", new byte[5_000_000]).status()).isEqualTo(503);
        assertThat(api.asked).isEmpty();
        assertThat(status(only, "GET", "/health/live")).isEqualTo(200);
    }

    @Test
    void another_node_is_served_and_keeps_its_connection() {
        full(LONG);
        try (RawHttp node = api.connect()) {
            assertThat(status(node, "GET", "/internal/ping")).isEqualTo(200);
            assertThat(status(node, "GET", "/internal/ping")).isEqualTo(200);
            assertThat(status(node, "GET", "/kv/a")).isEqualTo(503);
            awaitConnections(1);
        }
    }

    @Test
    void a_probe_gets_its_answer_and_leaves() {
        full(LONG);
        for (String target : List.of("/health/live", "/health/ready", "/health", "/metrics")) {
            try (RawHttp probe = api.connect()) {
                probe.write(RawHttp.request("GET", target, null));
                RawHttp.Response answer = probe.read();
                assertThat(answer.status()).as(target).isEqualTo(200);
                assertThat(answer.header("Connection")).isEqualTo("close");
                awaitConnections(1);
            }
        }
    }

    @Test
    void what_was_sent_behind_a_refused_request_is_not_carried_out() {
        full(LONG);
        try (RawHttp client = api.connect()) {
            String both = "GET /kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n"
                    + "POST /internal/topology HTTP/1.1\r\nHost: localhost\r\nX-Kvorum-Cluster: kvorum\r\nContent-Length: 2\r\n\r\n{}";
            client.write(both);
            assertThat(client.read().status()).isEqualTo(503);
            assertThat(client.isClosedByServer()).isTrue();
        }
        assertThat(api.meters.scrape()).doesNotContain("route=\"/internal/topology\"");
    }

    @Test
    void whoever_asks_for_nothing_or_does_not_come_to_an_end_is_hung_up_on_soon() {
        full(SHORT);
        String half = "PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\n{";
        for (String sent : List.of("", "GET /inter", half)) {
            api.clock.pause();
            try (RawHttp slow = api.connect()) {
                slow.write(sent);
                // The timeout must not end the connection before the node has seen the request.
                if (!sent.equals(half)) {
                    api.clock.resume();
                }
                await().until(() -> api.meters.scrape().contains("kvorum_http_connections 1.0"));
                assertThat(slow.isClosedByServer()).isEqualTo(!sent.equals(half));
            }
        }
        assertThat(status(only, "GET", "/health/live")).isEqualTo(200);
    }

    @Test
    void reserved_connections_are_bounded_too() {
        full(LONG);
        int reserved = ConnectionLimits.within(1, Descriptors.max(), false).reserved();
        List<RawHttp> silent = new ArrayList<>();
        for (int i = 0; i < reserved; i++) {
            silent.add(api.connect());
        }
        awaitConnections(1 + reserved);
        try (RawHttp oneMore = api.connect()) {
            assertThat(oneMore.isClosedByServer()).isTrue();
        }
        awaitConnections(1 + reserved);
        silent.forEach(RawHttp::close);
    }
}
