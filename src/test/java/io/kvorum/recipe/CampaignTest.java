package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.recipe.WatchedCluster.Program;
import io.kvorum.recipe.WatchedCluster.Watching;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections in virtual time. */
class CampaignTest {
    private static final long LEASE = 3000;
    private static final long MARGIN = 1000;

    private final WatchedCluster cluster = new WatchedCluster();
    private final VirtualTime time = cluster.time;
    private final List<String> told = new ArrayList<>();
    private final List<Long> tokens = new ArrayList<>();

    private static Future<Void> atOnce(Runnable call) {
        call.run();
        return Future.succeededFuture();
    }

    private Campaign candidate(String holder) {
        return candidate(holder, cluster.program(), CampaignTest::atOnce);
    }

    private Campaign candidate(String holder, Program program, Function<Runnable, Future<Void>> callbacks) {
        LockOptions options =
                LockOptions.DEFAULT.lease(Duration.ofMillis(LEASE)).margin(Duration.ofMillis(MARGIN));
        LeaderListener listener = new LeaderListener() {
            @Override
            public void elected(long token) {
                told.add("+" + holder);
                tokens.add(token);
            }

            @Override
            public void revoked(String reason) {
                told.add("-" + holder);
            }
        };
        Campaign campaign = new Campaign(
                program.loop, "job", () -> program.queue("job"), options.holder(holder), listener, callbacks);
        campaign.start();
        time.advance(100);
        return campaign;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_who_resigns_is_followed_by_another_and_campaigns_again(boolean hasRoom) {
        cluster.hasRoom = hasRoom;
        Campaign ada = candidate("Ada");
        Campaign bob = candidate("Bob");
        time.advance(35_000);
        assertThat(ada.token()).hasValue(tokens.get(0));
        assertThat(bob.token()).isEmpty();

        ada.resign("enough");
        time.advance(2000);
        cluster.await(bob.close());
        time.advance(2000);
        cluster.await(ada.close());
        assertThat(told).containsExactly("+Ada", "-Ada", "+Bob", "-Bob", "+Ada", "-Ada");
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        time.advance(LockWatch.LINGER_MILLIS);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_leader_that_is_cut_off_is_told_while_its_key_still_keeps_others_out_and_campaigns_again() {
        Campaign ada = candidate("Ada");
        cluster.key("lock:job").otherwise(() -> Fault.REFUSED);
        time.runUntil(() -> told.contains("-Ada"), LEASE);
        assertThat(ada.token()).isEmpty();
        time.advance(MARGIN - 1);
        assertThat(cluster.key("lock:job").value()).isNotNull();

        time.advance(40_000);
        cluster.key("lock:job").otherwise(() -> Fault.NONE);
        time.advance(2000);
        assertThat(told).containsExactly("+Ada", "-Ada", "+Ada");
    }

    @Test
    void nobody_follows_until_the_listener_of_the_last_leader_has_returned() {
        Promise<Void> returned = Promise.promise();
        Campaign ada = candidate("Ada", cluster.program(), call -> atOnce(call).compose(any -> returned.future()));
        candidate("Bob");
        Future<Void> closed = ada.close();
        time.advance(LEASE);
        assertThat(told).containsExactly("+Ada", "-Ada");
        assertThat(ada.close().isComplete()).isFalse();
        returned.complete();
        cluster.await(closed);
        time.advance(100);
        assertThat(told).endsWith("+Bob");
    }

    @Test
    void a_leader_whose_listener_throws_makes_way() {
        candidate("Ada", cluster.program(), call -> atOnce(call).compose(any -> Future.failedFuture("A bug")));
        candidate("Bob");
        time.advance(LEASE);
        assertThat(told).containsExactly("+Ada", "-Ada", "+Bob");
    }

    @Test
    void candidates_that_are_closed_while_they_wait_never_lead() {
        Campaign ada = candidate("Ada");
        Program shared = cluster.program();
        Campaign first = candidate("Bob", shared, CampaignTest::atOnce);
        Campaign behind = candidate("Cy", shared, CampaignTest::atOnce);
        assertThat(behind.close().succeeded()).isTrue();
        assertThat(time.runUntil(first.close()::succeeded, 2 * WatchedCluster.HOP_MILLIS))
                .isTrue();
        assertThat(cluster.queued).isEmpty();
        ada.close();
        time.advance(LockWatch.LINGER_MILLIS);
        assertThat(told).containsExactly("+Ada", "-Ada");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_candidate_that_is_closed_while_it_takes_the_lock_leaves_it_free() {
        cluster.key("lock:job").plan(Fault.ANSWER_LATE);
        Future<Void> closed = candidate("Ada").close();
        cluster.key("lock:job").deliver();
        cluster.await(closed);
        assertThat(told).isEmpty();
        assertThat(cluster.key("lock:job").value()).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void an_observer_hears_each_change_once(Watching watching) {
        cluster.watching = watching;
        long patience = watching == Watching.WORKS ? 20 : 600;
        List<String> leaders = new ArrayList<>();
        Program program = cluster.program();
        LeaderWatcher observation = new LeaderWatcher(
                program.loop,
                "job",
                leader -> leaders.add(leader.map(Leader::holder).orElse("nobody")));
        observation.start(program.watches.of("job"));
        time.advance(100);
        Campaign ada = candidate("Ada");
        time.advance(LEASE);
        cluster.await(ada.close());
        time.advance(patience);
        assertThat(leaders).containsExactly("nobody", "Ada", "nobody");

        observation.close();
        time.advance(LockWatch.LINGER_MILLIS);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_listener_that_never_returns_keeps_neither_the_lead_nor_its_close_waiting() {
        Campaign ada = candidate("Ada", cluster.program(), call -> atOnce(call)
                .compose(any -> Promise.<Void>promise().future()));
        candidate("Bob");
        Future<Void> closed = ada.close();
        time.advance(Campaign.LISTENER_MILLIS);

        assertThat(closed.succeeded()).isTrue();
        // This cluster sends no event for an expiry, so Bob notices it only when he asks again.
        time.advance(WatchedCluster.HOLD_MILLIS);
        assertThat(told).containsExactly("+Ada", "-Ada", "+Bob");
    }
}
