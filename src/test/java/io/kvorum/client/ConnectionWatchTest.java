package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.FakeWatchNode.Call;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Watches and mirrors of programs without Vert.x. */
@ExtendWith(VertxExtension.class)
class ConnectionWatchTest {
    private static final WatchOptions ALL = WatchOptions.ofPrefix("");

    private static Vertx vertx;
    private final FakeWatchNode node = new FakeWatchNode(vertx);
    private final KvConnection kv =
            KvClient.connect(KvClientOptions.of(node.endpoint()).timeout(Duration.ofSeconds(30)));

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    @AfterEach
    void stop() {
        kv.close();
    }

    @Test
    void a_listener_may_block_gets_events_in_order_and_has_them_all_before_a_failure() {
        List<String> heard = new CopyOnWriteArrayList<>();
        Future<Watch> begun = Future.fromCompletionStage(kv.async().watch(ALL, event -> {
            kv.put("written", "by a blocking call");
            heard.add(event.key());
        }));
        Call call = node.next().synced("1");
        Watch watch = await(begun);
        for (int i = 0; i < 40; i++) {
            call.delete(Integer.toString(i));
        }
        call.error(FailureCode.FORBIDDEN);

        assertThat(watch.ended())
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(RejectedException.class);
        assertThat(heard.subList(1, heard.size()))
                .map(Integer::valueOf)
                .hasSize(40)
                .isSorted();
    }

    @Test
    void a_mirror_is_handed_out_complete_and_ends_with_its_connection() {
        Future<KvMirror> complete = Future.fromCompletionStage(kv.async().mirror("app/"));
        Call call = node.next().resync("0").put("app/a", "1", "x").synced("1");
        BlockingQueue<MirrorStatus> statuses = new LinkedBlockingQueue<>();
        KvMirror mirror = await(complete).onStatus(statuses::add);
        assertThat(mirror.text("app/a")).isEqualTo("x");

        kv.close();
        assertThat(FakeWatchNode.take(statuses).state()).isEqualTo(MirrorStatus.State.ENDED);
        call.awaitHangUp();
    }

    @Test
    void a_mirror_that_no_node_serves_is_refused() {
        Future<KvMirror> complete = Future.fromCompletionStage(kv.async().mirror(ALL.timeout(Duration.ofMillis(1))));
        node.next().refuse(FailureCode.TOO_MANY_FOLLOWERS);
        assertThat(awaitFailure(complete, UnavailableException.class).code()).contains(FailureCode.TOO_MANY_FOLLOWERS);
    }

    @Test
    void a_refused_mirror_throws_and_keeps_reconnecting() {
        Future<KvMirror> complete = Future.fromCompletionStage(kv.async().mirror("app/"));
        Call call = node.next().resync("0").put("app/a", "1", "x").synced("1");
        BlockingQueue<MirrorStatus> statuses = new LinkedBlockingQueue<>();
        KvMirror mirror = await(complete).onStatus(statuses::add);

        call.error(FailureCode.UNAUTHENTICATED);
        assertThat(FakeWatchNode.take(statuses).state()).isEqualTo(MirrorStatus.State.STALE);
        assertThatThrownBy(() -> mirror.text("app/a")).isInstanceOf(RejectedException.class);

        node.next().refuse(FailureCode.FORBIDDEN);
        node.next().put("app/a", "2", "y").synced("2");
        assertThat(FakeWatchNode.take(statuses).current()).isTrue();
        assertThat(mirror.text("app/a")).isEqualTo("y");
    }

    @Test
    void a_mirror_stays_readable_while_its_expired_token_is_renewed() {
        KvMirror mirror = KvClient.http(
                        kv.vertx(), KvClientOptions.of(node.endpoint()).tokenSupplier(() -> "token"))
                .mirror("app/");
        try (mirror) {
            node.next().resync("0").put("app/a", "1", "x").synced("1").error(FailureCode.UNAUTHENTICATED);
            Call renewed = node.next();
            assertThat(mirror.text("app/a")).isEqualTo("x");

            renewed.refuse(FailureCode.UNAUTHENTICATED);
            node.next();
            assertThatThrownBy(() -> mirror.text("app/a")).isInstanceOf(RejectedException.class);
        }
    }
}
