package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.InsertQueue;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.QueuedInsert;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An insert that waits at one of two scripted nodes, on virtual time. The nodes answer only when a test tells them to. */
@ExtendWith(VertxExtension.class)
class WaitingInsertTest {
    private static final int CONNECTIONS = 2;

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private volatile boolean isFirstFrozen;
    private VirtualClientTime time;
    private KvClientOptions options;
    private KvClient client;

    private record Sent(int node, HttpServerRequest request) {
        long millis(String name) {
            return Long.parseLong(request.getHeader("X-Kvorum-" + name + "-Ms"));
        }

        void grant() {
            JsonObject result = JsonObject.of("key", "k", "timestamp", "1.00000", "queued", true);
            request.response().end(result.encode());
        }

        void refuse(FailureCode code, boolean isQueued) {
            JsonObject problem = FakeStore.problem(code);
            request.response()
                    .setStatusCode(code.status())
                    .end((isQueued ? problem.put("queued", true) : problem).encode());
        }
    }

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        time = new VirtualClientTime(vertx);
        List<String> endpoints =
                IntStream.range(0, 2).mapToObj(number -> node(vertx, number)).toList();
        options = KvClientOptions.of(endpoints).routeByKey(false).connections(CONNECTIONS);
        client = time.client(options);
    }

    private String node(Vertx vertx, int number) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.reportTime(time::wallMillis);
        node.override(request -> {
            if (request.path().startsWith("/kv")) {
                sent.add(new Sent(number, request));
            } else if (number > 0 || !isFirstFrozen) {
                request.response().end("{}");
            }
        });
        return node.endpoint();
    }

    private QueuedInsert queue() {
        int before = sent.size();
        PutOptions insert = PutOptions.DEFAULT.ifAbsent().timeout(Duration.ofSeconds(1));
        QueuedInsert queued = ((InsertQueue) client).queue("k", Value.text("v"), insert, 6_000, 700);
        awaitSent(before + 1);
        return queued;
    }

    private Sent awaitSent(int count) {
        Awaitility.await().pollInterval(Duration.ofMillis(2)).until(() -> sent.size() >= count);
        return sent.get(count - 1);
    }

    private static void awaitHangUp(Sent request) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> request.request().response().closed());
    }

    @Test
    void a_long_wait_is_neither_hedged_nor_held_against_its_node() {
        QueuedInsert insert = queue();
        Sent only = sent.get(0);
        assertThat(List.of(only.millis("Queue"), only.millis("Waited"))).containsExactly(2_000L, 700L);
        assertThat(Long.parseLong(only.request().getParam("timeoutMs"))).isBetween(500L, 1_000L);

        time.pass(1_900);
        only.grant();

        await(insert.result());
        assertThat(insert.wasQueued()).isTrue();
        queue();
        assertThat(sent).extracting(Sent::node).containsExactly(0, 0);
    }

    @Test
    void waiting_inserts_leave_the_pool_to_other_calls() {
        for (int i = 0; i < 2 * CONNECTIONS; i++) {
            queue();
        }

        client.get("other");

        assertThat(awaitSent(2 * CONNECTIONS + 1).node()).isZero();
    }

    @Test
    void a_refusal_without_the_mark_was_not_queued() {
        QueuedInsert insert = queue();

        sent.get(0).refuse(FailureCode.PRECONDITION_FAILED, false);

        awaitFailure(insert.result(), ConditionFailedException.class);
        assertThat(insert.wasQueued()).isFalse();
    }

    @Test
    void an_insert_that_a_node_refuses_waits_at_the_next_for_the_rest_of_its_time() {
        queue();
        time.pass(300);

        sent.get(0).refuse(FailureCode.NOT_READY, false);

        Sent next = awaitSent(2);
        assertThat(next.request().getParam("first")).isEqualTo("true");
        assertThat(List.of(next.millis("Queue"), next.millis("Waited"))).containsExactly(1_700L, 1_000L);
    }

    @Test
    void stopping_the_wait_hangs_up_and_still_learns_of_a_grant() {
        QueuedInsert insert = queue();

        insert.stopWaiting();

        Sent repeat = awaitSent(2);
        awaitHangUp(sent.get(0));
        assertThat(repeat.request().getParam("id"))
                .isEqualTo(sent.get(0).request().getParam("id"));
        assertThat(repeat.request().getParam("first")).isNull();
        repeat.grant();
        assertThat(await(insert.result()).timestamp()).isEqualTo("1.00000");
    }

    @Test
    void a_frozen_node_is_left_before_the_wait_ends_and_keeps_no_place() {
        QueuedInsert insert = queue();
        isFirstFrozen = true;

        time.pass(1_500);

        Sent repeat = awaitSent(2);
        awaitHangUp(sent.get(0));
        assertThat(repeat.node()).isOne();
        assertThat(repeat.request().getParam("first")).isNull();
        repeat.refuse(FailureCode.PRECONDITION_FAILED, true);
        awaitFailure(insert.result(), ConditionFailedException.class);
        assertThat(insert.wasQueued()).isTrue();
    }

    @Test
    void a_client_that_does_not_retry_writes_stays_to_hear_of_a_grant() {
        client = time.client(options.retryWrites(false));
        QueuedInsert insert = queue();

        insert.stopWaiting();
        time.pass(1_900);
        sent.get(0).grant();

        await(insert.result());
        assertThat(sent).singleElement().matches(only -> only.millis("Queue") == 2_000);
    }
}
