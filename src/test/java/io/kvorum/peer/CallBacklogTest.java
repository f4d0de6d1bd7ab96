package io.kvorum.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.testing.ManualClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallBacklogTest {
    private static final int ITEM_BYTES = 100_000;
    /** The tenth item passes it. */
    private static final long LIMIT = 1_000_000;

    private final ManualClock clock = new ManualClock();
    private final Queue<Promise<List<Future<Void>>>> calls = new ArrayDeque<>();
    private boolean isAnyPeerResponsive = true;
    private final CallBacklog backlog = new CallBacklog(() -> LIMIT, () -> isAnyPeerResponsive);

    private PeerBatcher<String, Void> peer(boolean isResponsive) {
        return new PeerBatcher<>(
                (items, timeout) -> Future.future(calls::add),
                item -> ITEM_BYTES,
                item -> false,
                backlog.of(() -> isResponsive),
                backlog.newPermits(),
                clock,
                Runnable::run,
                1_000,
                8 << 20);
    }

    private Future<Void> submit(PeerBatcher<String, Void> peer) {
        return peer.submit("item", clock.nanoTime() + 1_000_000);
    }

    /** Submits items until one is refused, and returns how many were taken. */
    private long fill(PeerBatcher<String, Void> peer) {
        return Stream.generate(() -> submit(peer))
                .takeWhile(item -> !item.failed())
                .count();
    }

    @Test
    void any_number_of_frozen_peers_hold_twice_the_limit_and_leave_room_for_those_that_respond() {
        assertThat(Stream.generate(() -> peer(false))
                        .limit(48)
                        .mapToLong(this::fill)
                        .sum())
                .isEqualTo(20);
        assertThat(fill(peer(true))).isEqualTo(20);
    }

    @Test
    void sick_peer_that_holds_little_is_called_although_others_fill_the_backlog() {
        fill(peer(false));
        calls.clear();
        PeerBatcher<String, Void> sick = peer(false);

        for (int i = 0; i < 20; i++) {
            Future<Void> item = submit(sick);
            assertThat(item.failed()).isFalse();
            calls.remove().complete(List.of(Future.succeededFuture()));
            assertThat(item.succeeded()).isTrue();
        }
    }

    @Test
    void refused_write_becomes_a_hint() {
        PeerBatcher<String, Void> frozen = peer(false);
        fill(frozen);

        assertThat(ReplicaFailures.needsHint(submit(frozen).cause())).isTrue();
    }

    @Test
    void frozen_peer_leaves_room_for_those_that_respond_up_to_a_hard_limit() {
        fill(peer(false));

        assertThat(fill(peer(true))).isEqualTo(30);
        assertThat(fill(peer(true)))
                .as("two calls in flight, and the next item")
                .isEqualTo(3);
    }

    @Test
    void node_to_which_all_peers_seem_silent_refuses_only_at_the_hard_limit() {
        isAnyPeerResponsive = false;

        assertThat(fill(peer(false))).isEqualTo(40);
    }

    @Test
    void items_give_their_memory_back_however_they_end() {
        PeerBatcher<String, Void> frozen = peer(false);
        fill(frozen);
        calls.remove().complete(List.of(Future.succeededFuture()));
        calls.remove().fail("timed out");
        calls.remove().fail("timed out");
        assertThat(fill(frozen)).as("after responses and failures").isEqualTo(10);

        frozen.failWaiting(new KvorumException(FailureCode.UNAVAILABLE, "down"));
        assertThat(fill(frozen)).as("beside two calls in flight").isEqualTo(8);

        clock.advanceMillis(10);
        calls.remove().fail("timed out");
        calls.remove().fail("timed out");
        assertThat(fill(frozen)).as("after their deadlines").isEqualTo(10);
    }
}
