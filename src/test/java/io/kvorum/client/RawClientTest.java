package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(VertxExtension.class)
class RawClientTest {
    private final JsonObject answer = new JsonObject().put("ready", true);
    private static Vertx vertx;
    private FakeHttpNode node;
    private RawClient client;

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    @BeforeEach
    void start() {
        node = FakeHttpNode.start(vertx);
        client = RawClient.http(vertx, KvClientOptions.of(node.endpoint()));
    }

    @AfterEach
    void stop() {
        await(client.close());
    }

    @Test
    void each_question_goes_to_its_route() {
        asks("GET /cluster/nodes", RawClient::clusterNodes);
        asks("GET /cluster/ring", RawClient::ring);
        asks("GET /cluster/owners/%2E%2E%2Fa", raw -> raw.owners("../a"));
        asks("GET /health", RawClient::health);
        asks("GET /health/live", RawClient::live);
        asks("GET /health/ready", RawClient::ready);
        asks("POST /cluster/join", raw -> raw.join("node4", "localhost:8083"));
        assertThat(node.lastRequest())
                .isEqualTo(new JsonObject().put("id", "node4").put("address", "localhost:8083"));
        asks("POST /cluster/leave", raw -> raw.leave("node4"));
        assertThat(node.lastRequest()).isEqualTo(new JsonObject().put("id", "node4"));
    }

    private void asks(String route, Function<RawClient, Future<JsonObject>> question) {
        node.route(route, 200, answer);
        assertThat(await(question.apply(client))).as(route).isEqualTo(answer);
    }

    @Test
    void text_comes_as_it_is() {
        node.route("GET /metrics", "kvorum_keys 1\n");
        node.route("GET /internal/fetch/a%20b", "{\"key\":\"a b\"}");
        assertThat(await(client.metrics())).isEqualTo("kvorum_keys 1\n");
        assertThat(await(client.fetch("a b"))).isEqualTo("{\"key\":\"a b\"}");
    }

    @Test
    void lists_and_batches_keep_what_the_node_wrote() {
        String page = "{\"keys\":[{\"key\":\"a b\",\"value\":{\"a\": 1.10}}],\"next\":\"a b\"}";
        node.override(request -> request.response().end(page));
        assertThat(await(client.list("a ", "ü&", 7))).isEqualTo(page);
        assertThat(node.requests())
                .last()
                .asString()
                .startsWith("GET /kv?")
                .contains("prefix=a%20", "after=%C3%BC%26", "limit=7", "values=true");
        node.override(request -> request.response().end("{\"status\": 200}\n{\"status\":400}\n"));
        assertThat(await(client.batch(List.of("{}", "{}")))).containsExactly("{\"status\": 200}", "{\"status\":400}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"status\":200}\n",
                "{\"status\":200}\n{\"status\":2",
                "{\"status\":200}\n{\"error\":{\"status\":503}}\n"
            })
    void a_batch_whose_cut_answer_looks_whole_has_an_unknown_outcome(String cut) {
        node.override(request -> request.response().end(cut));
        assertThat(awaitFailure(client.batch(List.of("{}", "{}")), UnknownOutcomeException.class))
                .hasMessageContaining("truncated");
    }

    @Test
    void an_answer_that_breaks_off_or_has_no_end_is_none() {
        node.override(request -> request.response()
                .setChunked(true)
                .write("kvorum_keys 1\n")
                .onComplete(sent -> request.connection().close()));
        awaitFailure(client.metrics(), UnavailableException.class);

        RawClient modest =
                RawClient.http(vertx, KvClientOptions.of(node.endpoint()).maxAnswerBytes(2_000));
        node.override(request -> request.response().setChunked(true).write(Buffer.buffer(new byte[2_001])));
        assertThat(awaitFailure(modest.metrics(), UnavailableException.class))
                .hasMessageContaining("larger than 2000 bytes");
        await(modest.close());
    }

    @Test
    void a_redirect_is_not_followed() {
        FakeHttpNode other = FakeHttpNode.start(vertx);
        node.override(request -> request.response()
                .setStatusCode(302)
                .putHeader("Location", "http://" + other.endpoint() + "/health")
                .end());
        assertThat(awaitFailure(client.health(), UnavailableException.class).status())
                .isEqualTo(302);
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void a_change_of_members_that_reached_nobody_was_not_applied() {
        node.stop();
        awaitFailure(client.join("node4", "localhost:8083"), UnavailableException.class);
    }

    @Test
    void failures_are_the_same_types_as_those_of_keys() {
        node.failWith(FailureCode.MEMBER_CONFLICT);
        awaitFailure(client.join("node1", "other:1"), ConflictException.class);
        node.failWith(FailureCode.UNKNOWN_MEMBER);
        assertThat(awaitFailure(client.leave("nobody"), RejectedException.class).code())
                .contains(FailureCode.UNKNOWN_MEMBER);
        node.failWith(FailureCode.NOT_READY);
        awaitFailure(client.ready(), UnavailableException.class);
        awaitFailure(client.owners(""), RejectedException.class);
        awaitFailure(client.fetch("\uD800"), RejectedException.class);
    }

    @Test
    void the_next_endpoint_is_asked_when_one_is_away() {
        node.route("GET /health", 200, answer);
        FakeHttpNode away = FakeHttpNode.start(vertx);
        RawClient both = RawClient.http(vertx, KvClientOptions.of(away.endpoint(), node.endpoint()));
        away.stop();
        assertThat(await(both.health())).isEqualTo(answer);
        await(both.close());
    }

    @Test
    void a_change_of_members_is_sent_once_when_its_outcome_is_unknown() {
        FakeHttpNode other = FakeHttpNode.start(vertx);
        RawClient both = RawClient.http(vertx, KvClientOptions.of(node.endpoint(), other.endpoint()));
        node.override(request -> request.connection().close());
        awaitFailure(both.join("node4", "localhost:8083"), UnknownOutcomeException.class);
        assertThat(other.requests()).isEmpty();
        await(both.close());
    }

    @Test
    void a_success_of_somebody_else_is_neither_a_page_nor_a_ready_node() {
        node.override(request -> request.response().end("{\"status\":\"ok\"}"));
        assertThat(List.of(client.list("", null, 1), client.ready()))
                .allSatisfy(call -> assertThat(awaitFailure(call, UnavailableException.class))
                        .hasMessageContaining("not a Kvorum response"));
    }
}
