package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KeyStream;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes, the first in trouble: what goes on to the second, and what must not while writes have no ids. */
@ExtendWith(VertxExtension.class)
class HttpFailoverTest {
    private Vertx vertx;
    private FakeHttpNode first;
    private FakeHttpNode second;
    private KvClient client;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        first = FakeHttpNode.start(vertx);
        second = FakeHttpNode.start(vertx);
        client = KvClient.http(
                vertx,
                KvClientOptions.of(first.endpoint(), second.endpoint())
                        .timeout(Duration.ofSeconds(10))
                        .retryWrites(false)
                        .backoff(Duration.ofMinutes(1)));
    }

    @AfterEach
    void stop() {
        await(client.close());
    }

    @Test
    void while_all_is_well_only_the_first_is_asked() {
        await(client.put("k", "v"));
        assertThat(await(client.get("k")).text()).isEqualTo("v");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void refused_connections_send_writes_and_reads_to_the_next() {
        first.stop();
        await(client.put("k", "v"));
        assertThat(await(client.get("k")).text()).isEqualTo("v");
        await(client.delete("k"));
        assertThat(second.requests()).hasSize(3);
    }

    @Test
    void a_503_that_was_not_applied_sends_writes_and_reads_to_the_next() {
        for (FailureCode code : List.of(FailureCode.WRITE_QUORUM_UNAVAILABLE, FailureCode.NOT_READY)) {
            first.failWith(code);
            await(client.put("k", "v"));
            assertThat(await(client.get("k")).text()).isEqualTo("v");
        }
        assertThat(first.requests())
                .as("calls avoid the node after its first refusal")
                .hasSize(1);
        assertThat(second.requests()).hasSize(4);
    }

    @Test
    void a_batch_goes_to_the_next_when_nothing_of_it_was_applied() {
        first.failWith(FailureCode.OVERLOADED);
        List<BatchOutcome> outcomes = await(client.batch(List.of(BatchRequest.put("a", "1"), BatchRequest.get("a"))));
        assertThat(outcomes.get(1).got().text()).isEqualTo("1");
        assertThat(second.requests()).containsExactly("POST /kv");
    }

    @Test
    void a_stream_of_keys_goes_on_at_the_next_node_when_one_dies() {
        for (int i = 0; i < 1500; i++) {
            first.store().put(new JsonObject().put("key", "k" + i).put("value", "v"));
            second.store().put(new JsonObject().put("key", "k" + i).put("value", "v"));
        }
        List<String> keys = new ArrayList<>();
        Promise<Void> end = Promise.promise();
        KeyStream stream = client.stream(ListOptions.of("k"));
        stream.exceptionHandler(end::fail).endHandler(end::complete).handler(entry -> {
            if (keys.isEmpty()) {
                first.failWith(FailureCode.NOT_READY);
            }
            keys.add(entry.key());
        });
        await(end.future());
        assertThat(keys).hasSize(1500).doesNotHaveDuplicates().isSorted();
        assertThat(second.requests()).hasSize(1);
    }

    @Test
    void a_list_that_no_node_can_tell_yet_is_asked_for_again() {
        // With one connection, a slow response is not hedged, and a node gets a request only after the client has read
        // the response to the one before.
        await(client.close());
        client = KvClient.http(
                vertx,
                KvClientOptions.of(first.endpoint(), second.endpoint())
                        .timeout(Duration.ofMinutes(1))
                        .connections(1));
        first.failWith(FailureCode.READ_QUORUM_UNAVAILABLE);
        AtomicInteger refusals = new AtomicInteger();
        second.override(request -> {
            boolean isRefused = request.path().equals("/kv") && refusals.incrementAndGet() < 3;
            request.response().setStatusCode(isRefused ? 503 : 200).end("{\"keys\":[]}");
        });
        assertThat(await(client.list(ListOptions.DEFAULT)).entries()).isEmpty();
        assertThat(refusals).hasValue(3);
        first.failWith(FailureCode.NOT_READY);
        second.failWith(FailureCode.NOT_READY);
        assertThat(failureOfRepeatedList().code()).contains(FailureCode.NOT_READY);
    }

    /** Lets lists time out until a node has been asked twice for one, which shows that the client has read a refusal. */
    private UnavailableException failureOfRepeatedList() {
        for (long millis = 600; millis < 10_000; millis *= 2) {
            String prefix = "within" + millis + "ms";
            ListOptions brief = ListOptions.of(prefix).timeout(Duration.ofMillis(millis));
            UnavailableException failure = awaitFailure(client.list(brief), UnavailableException.class);
            if (Stream.of(first, second)
                    .anyMatch(node -> node.requests().stream()
                                    .filter(request -> request.contains(prefix))
                                    .count()
                            > 1)) {
                return failure;
            }
        }
        throw new AssertionError("No list was repeated");
    }

    @Test
    void a_504_is_never_followed_by_a_second_write() {
        first.failWith(FailureCode.OUTCOME_UNKNOWN);
        assertThat(awaitFailure(client.put("k", "v"), UnknownOutcomeException.class)
                        .status())
                .isEqualTo(504);
        awaitFailure(client.delete("k"), UnknownOutcomeException.class);
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void an_internal_error_is_never_followed_by_a_second_write_but_by_a_second_read() {
        first.failWith(FailureCode.INTERNAL);
        awaitFailure(client.put("k", "v"), UnknownOutcomeException.class);
        assertThat(second.requests()).isEmpty();
        assertThat(await(client.get("k")).found()).isFalse();
        assertThat(second.requests()).hasSize(1);
    }

    @Test
    void a_connection_lost_after_sending_leaves_a_write_unknown_and_moves_a_read_on() {
        first.override(request -> request.connection().close());
        UnknownOutcomeException lost = awaitFailure(client.put("k", "v"), UnknownOutcomeException.class);
        assertThat(lost.code()).contains(FailureCode.OUTCOME_UNKNOWN);
        assertThat(lost.requestId()).isPresent();
        assertThat(second.requests()).isEmpty();

        KvClient fresh = KvClient.http(vertx, KvClientOptions.of(first.endpoint(), second.endpoint()));
        assertThat(await(fresh.get("k")).found()).isFalse();
        assertThat(second.requests()).hasSize(1);
        await(fresh.close());
    }

    @Test
    void an_answer_cut_in_its_middle_leaves_a_write_unknown_and_moves_a_read_on() {
        first.override(request -> {
            request.response().putHeader("Content-Length", "1000").write("{\"key\":");
            request.connection().close();
        });
        awaitFailure(client.put("k", "v"), UnknownOutcomeException.class);
        assertThat(second.requests()).isEmpty();

        KvClient fresh = KvClient.http(vertx, KvClientOptions.of(first.endpoint(), second.endpoint()));
        assertThat(await(fresh.get("k")).found()).isFalse();
        await(fresh.close());
    }

    @Test
    void a_read_gives_the_next_node_no_longer_deadline_than_the_first() {
        first.stop();
        await(client.get("k", GetOptions.DEFAULT.timeout(Duration.ofSeconds(60))));
        assertThat(second.requests()).containsExactly("GET /kv/k?timeoutMs=27000");
    }

    @Test
    void a_first_write_passes_over_a_proxy_whose_health_check_finds_no_node() {
        for (Consumer<HttpServerRequest> proxy : List.of(
                gateway(502), gateway(503), request -> request.connection().close())) {
            KvClient fresh = KvClient.http(vertx, KvClientOptions.of(first.endpoint(), second.endpoint()));
            first.override(proxy);
            first.healthAnswers(proxy);
            await(fresh.put("k", "v"));
            await(fresh.close());
        }
        assertThat(first.requests()).isEmpty();
    }

    @Test
    void an_upload_that_was_too_slow_may_be_repeated_and_is_not_by_itself() {
        first.failWith(FailureCode.REQUEST_TIMEOUT);
        UnavailableException slow = awaitFailure(client.put("k", "v"), UnavailableException.class);
        assertThat(slow.code()).contains(FailureCode.REQUEST_TIMEOUT);
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void requests_that_are_lost_together_are_one_failure_of_the_node() {
        int together = 20;
        List<HttpServerRequest> underWay = new ArrayList<>();
        first.override(request -> {
            underWay.add(request);
            if (underWay.size() == together) {
                first.override(null);
                underWay.forEach(lost -> lost.connection().close());
            }
        });
        KvClient busy = KvClient.http(
                vertx, KvClientOptions.of(first.endpoint(), second.endpoint()).backoff(Duration.ofMillis(50)));
        await(Future.all(Stream.generate(() -> busy.get("k")).limit(together).toList()));

        // After twenty failures in a row it would rest for half a minute.
        Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> {
            await(busy.get("k"));
            return first.requests().size() > together;
        });
        await(busy.close());
    }

    @Test
    void when_no_node_can_be_reached_the_failure_names_each() {
        first.stop();
        second.stop();
        UnavailableException failed = awaitFailure(client.put("k", "v"), UnavailableException.class);
        assertThat(failed.code()).contains(FailureCode.UNAVAILABLE);
        assertThat(failed.status()).isZero();
        assertThat(failed).hasMessageContaining(first.endpoint()).hasMessageContaining(second.endpoint());
    }

    @Test
    void what_a_node_said_is_told_rather_than_that_another_was_away() {
        first.failWith(FailureCode.WRITE_QUORUM_UNAVAILABLE);
        second.stop();
        UnavailableException failed = awaitFailure(client.put("k", "v"), UnavailableException.class);
        assertThat(failed.code()).contains(FailureCode.WRITE_QUORUM_UNAVAILABLE);
    }

    @Test
    void a_rejected_request_is_not_offered_to_another_node() {
        first.failWith(FailureCode.INVALID_QUORUM);
        awaitFailure(client.put("k", "v"), RejectedException.class);
        awaitFailure(client.get("k"), RejectedException.class);
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void a_host_that_is_no_kvorum_moves_a_read_on() {
        first.override(request -> request.response().end("<html>"));
        assertThat(await(client.get("k")).found()).isFalse();
        assertThat(second.requests()).hasSize(1);
    }

    @Test
    void futures_complete_on_the_caller_s_event_loop() {
        assertThat(await(Future.<Boolean>future(promise -> vertx.runOnContext(v -> {
                    Thread caller = Thread.currentThread();
                    client.get("k").onComplete(done -> promise.complete(Thread.currentThread() == caller));
                }))))
                .isTrue();
    }

    private static Consumer<HttpServerRequest> gateway(int status) {
        return request -> request.response().setStatusCode(status).end("{\"code\":\"not_found\"}");
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 401, 404, 412, 429})
    void a_refusal_that_no_node_wrote_is_an_outage_and_never_a_missing_key(int status) {
        first.override(gateway(status));
        await(client.put("k", "v"));
        assertThat(await(client.get("k")).text()).isEqualTo("v");
        assertThat(first.requests()).hasSize(1);

        second.override(gateway(status));
        for (Future<?> call : List.of(client.get("k"), client.take("k"), client.expire("k", Duration.ofDays(1)))) {
            UnavailableException outage = awaitFailure(call, UnavailableException.class);
            assertThat(outage.code()).isEmpty();
            assertThat(outage).hasMessageContaining(status + " from a server that is not a Kvorum node");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {202, 408, 503})
    void a_write_that_a_proxy_may_have_passed_on_is_not_sent_again(int status) {
        first.override(gateway(status));
        awaitFailure(client.put("k", "v"), UnknownOutcomeException.class);
        assertThat(second.requests()).isEmpty();
        await(client.put("k", "v"));
    }
}
