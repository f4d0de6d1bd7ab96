package io.kvorum.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Nginx;
import io.kvorum.testing.RawHttp;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code deploy/nginx.conf} does when nodes fail. nginx begins with the first of them. */
@ExtendWith(VertxExtension.class)
@Tag("deploy")
class NginxConfTest {
    private Vertx vertx;
    private List<FakeHttpNode> nodes;
    private Nginx nginx;

    @BeforeEach
    void start(Vertx provided, @TempDir Path directory) throws IOException {
        vertx = provided;
        nodes = Stream.generate(() -> FakeHttpNode.start(vertx)).limit(3).toList();
        nginx = Nginx.withShippedConfig(
                directory,
                nodes.get(0).endpoint(),
                nodes.get(1).endpoint(),
                nodes.get(2).endpoint());
    }

    @AfterEach
    void stop() {
        if (nginx != null) {
            nginx.close();
        }
    }

    private RawHttp.Response send(String method, String target, String body, String... headers) {
        return RawHttp.send(nginx.port(), method, target, body.getBytes(UTF_8), headers);
    }

    private List<String> arrived() {
        return nodes.stream().flatMap(node -> node.requests().stream()).toList();
    }

    @Test
    void a_write_that_reached_nobody_goes_to_the_next_node_as_it_is() {
        nodes.get(0).stop();
        nodes.get(1).stop();
        String value = "v".repeat(2 << 20);
        String target = "/kv/%2Fa%2F%2E%2E%2F%2Fb?w=all";

        RawHttp.Response answer =
                send("PUT", target, "{\"value\":\"" + value + "\"}", "Content-Type", "application/json");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(arrived()).containsExactly("PUT " + target);
        assertThat(nodes.get(2).lastRequest().getString("value").length()).isEqualTo(value.length());
    }

    @ParameterizedTest
    @CsvSource({"PUT, 1", "DELETE, 1", "PATCH, 1", "POST, 1", "GET, 3"})
    void only_a_read_is_repeated_when_its_answer_is_lost(String method, int tries) {
        nodes.forEach(node -> node.override(request -> request.response().end()));
        // From here on nginx has a connection to each node. It is keener to repeat what fails on such a one.
        nodes.forEach(node -> send("GET", "/health/live", ""));
        nodes.forEach(node -> node.override(request -> request.connection().close()));

        assertThat(send(method, "/kv/k", "").status()).isEqualTo(502);
        assertThat(arrived()).hasSize(tries);
    }

    @Test
    void without_any_node_the_answer_is_502() {
        nodes.forEach(FakeHttpNode::stop);
        assertThat(send("PUT", "/kv/k", "").status()).isEqualTo(502);
        assertThat(send("GET", "/kv/k", "").status()).isEqualTo(502);
    }

    @Test
    void connections_are_kept_and_the_longest_context_passes_both_ways() {
        String header = "X-Kvorum-Context";
        String context = "c".repeat(8 * 1024);
        Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
        nodes.forEach(node -> node.override(request -> {
            connections.add(request.connection());
            request.response().putHeader(header, request.getHeader(header)).end();
        }));
        for (int i = 0; i < 9; i++) {
            assertThat(send("DELETE", "/kv/k", "", header, context).header(header))
                    .isEqualTo(context);
        }
        assertThat(connections).hasSize(3);
    }
}
