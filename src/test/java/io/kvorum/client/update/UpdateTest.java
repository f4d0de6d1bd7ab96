package io.kvorum.client.update;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.ConflictException;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When an update writes again, with two nodes that answer as the test says. */
@ExtendWith(VertxExtension.class)
class UpdateTest {
    private static Vertx vertx;

    /** The condition of each write that arrived at either node. */
    private final List<String> writes = new CopyOnWriteArrayList<>();

    private List<FakeHttpNode> nodes;
    private KvClient client;

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    @BeforeEach
    void start() {
        nodes = List.of(FakeHttpNode.start(vertx), FakeHttpNode.start(vertx));
        List<String> endpoints = nodes.stream().map(FakeHttpNode::endpoint).toList();
        client = KvClient.http(vertx, KvClientOptions.of(endpoints).timeout(Duration.ofSeconds(20)));
    }

    /** Reads find another ETag after each write, and find it weak, as behind a proxy. */
    private void answerWrites(Consumer<HttpServerRequest> answer) {
        nodes.forEach(node -> node.override(request -> {
            if (request.method().equals(HttpMethod.GET)) {
                succeed(request);
            } else {
                writes.add(request.getHeader("If-Match"));
                answer.accept(request);
            }
        }));
    }

    private static Value append(Value value) {
        return Value.text(value.asText() + "!");
    }

    private void succeed(HttpServerRequest request) {
        request.response().putHeader("ETag", "W/\"n:" + writes.size() + "\"").end("{\"key\":\"k\",\"value\":\"v\"}");
    }

    private static void refuse(HttpServerRequest request, FailureCode code) {
        request.response()
                .setStatusCode(code.status())
                .end(FakeStore.problem(code).encode());
    }

    @Test
    void it_reads_and_writes_again_after_whatever_was_not_applied() {
        answerWrites(request -> {
            switch (writes.size()) {
                case 1 -> refuse(request, FailureCode.PRECONDITION_FAILED);
                case 2, 3 -> refuse(request, FailureCode.MEMORY_FULL);
                default -> succeed(request);
            }
        });
        assertThat(await(client.update("k", UpdateTest::append)).asText()).isEqualTo("v!");
        assertThat(writes).containsExactly("\"n:0\"", "\"n:1\"", "\"n:1\"", "\"n:3\"");
        assertThat(nodes.get(0).requests()).startsWith("GET /kv/k?r=linearizable");
    }

    @Test
    void a_write_of_unknown_outcome_is_sent_once() {
        List<Consumer<HttpServerRequest>> unknown = List.of(
                request -> refuse(request, FailureCode.OUTCOME_UNKNOWN),
                request -> refuse(request, FailureCode.INTERNAL),
                request -> request.response().setStatusCode(503).end("<html>A proxy</html>"),
                request -> request.connection().close());
        for (Consumer<HttpServerRequest> answer : unknown) {
            writes.clear();
            answerWrites(answer);
            awaitFailure(client.update("k", UpdateTest::append), UnknownOutcomeException.class);
            awaitFailure(client.update("k", value -> null), UnknownOutcomeException.class);
            assertThat(writes).hasSize(2);
        }
    }

    @Test
    void a_refusal_that_would_come_again_ends_it() {
        answerWrites(request -> refuse(request, FailureCode.NEEDS_LWW));
        awaitFailure(client.update("k", UpdateTest::append), ConflictException.class);
        assertThat(writes).hasSize(1);
    }

    @Test
    void it_gives_up_with_the_last_failure_when_its_time_is_over() {
        answerWrites(request -> refuse(request, FailureCode.PRECONDITION_FAILED));
        Update brief = new Update(
                client,
                Update.Turns.NONE,
                Duration.ofMillis(50),
                "k",
                before -> Future.succeededFuture(append(before)),
                PutOptions.DEFAULT);
        assertThat(awaitFailure(brief.run(), ConditionFailedException.class).retryable())
                .isFalse();
    }

    @Test
    void nothing_is_written_when_the_function_throws_or_returns_its_argument() {
        answerWrites(this::succeed);
        assertThat(await(client.update("k", value -> value)).asText()).isEqualTo("v");
        awaitFailure(client.update("k", value -> Value.json(value.asText())), IllegalArgumentException.class);
        assertThat(writes).isEmpty();
    }

    @Test
    void a_missing_etag_never_makes_a_plain_write() {
        assertThatIllegalArgumentException().isThrownBy(() -> client.replace("k", null, "v"));
        assertThatIllegalArgumentException().isThrownBy(() -> client.remove("k", null));
        assertThatIllegalArgumentException().isThrownBy(() -> client.remove("k", ""));
        nodes.get(0).store("k", "v");
        assertThat(awaitFailure(client.update("k", UpdateTest::append), RejectedException.class))
                .hasMessageContaining("ETag");
        assertThat(nodes.get(0).requests()).hasSize(1);
    }
}
