package io.kvorum.sim.watch;

import static io.kvorum.sim.cluster.CallPattern.calls;
import static io.kvorum.sim.watch.WatchScript.PREFIX;
import static io.kvorum.sim.watch.WatchScript.STEP_MILLIS;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.DELETE;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.SyncNow;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimSettings;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripted interleavings for the rules in {@code internals/watches.md} that random seeds exercise too rarely. */
@Tag("long")
class WatchSchedulesTest {
    private static final String KEY = "a/key";
    private static final WatchRequest WITH_STATE = new WatchRequest(PREFIX, false, true, false, null);

    @Test
    void write_at_a_member_that_is_still_receiving_keys_is_delivered_after_the_transfer() {
        WatchScript script = WatchScript.with("{}");
        SimFollower follower = script.follow(1);
        String key = joinWithoutTransfer(script);
        script.awaitSynced(follower);
        script.writeOnly(4, key, PUT);
        assertThat(script.changes(follower, STEP_MILLIS)).isEmpty();

        script.drop(calls("replicate").from(4));
        script.await("the transfer", () -> !script.node(4).process().isReceiving());
        assertThat(script.changes(follower, 5_000)).containsExactly("put " + key + "=1");
    }

    /** Adds node 4 but drops its transfers, and returns a key that nodes 3 and 4 replicate. */
    private static String joinWithoutTransfer(WatchScript script) {
        script.drop(calls("transfer").from(4));
        script.join(4);
        script.start(4);
        script.await("the join", () -> IntStream.rangeClosed(1, 4)
                .allMatch(at -> script.node(at).process().topology().isMember("node4")));
        script.advance(1_000);
        return keyOfNodes3And4(script);
    }

    private static String keyOfNodes3And4(WatchScript script) {
        Topology topology = script.node(4).process().topology();
        return IntStream.range(0, 100)
                .mapToObj(i -> PREFIX + i)
                .filter(key ->
                        script.cluster().replicas(topology, key).containsAll(List.of(script.node(3), script.node(4))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void write_on_one_replica_is_delivered() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.writeOnly(3, KEY, PUT);

        assertThat(script.changes(follower, 100)).containsExactly("put a/key=1");
    }

    @Test
    void put_and_delete_that_a_full_journal_dropped_are_found_by_a_sweep() {
        WatchScript script = WatchScript.shortOfMemory();
        script.writeAll(1, "a/deleted", PUT);
        SimFollower follower = script.follow(1);
        script.hold(calls("poll").from(1).to(3));
        script.writeAll(1, "a/0", PUT);
        script.writeOnly(3, KEY, PUT);
        script.writeOnly(3, "a/deleted", DELETE);
        IntStream.range(0, 8).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        assertThat(script.changes(follower, 0)).hasSize(9);

        script.release();
        assertThat(script.changes(follower, 100)).containsExactlyInAnyOrder("put a/key=1", "delete a/deleted");
    }

    @Test
    void sweep_finds_a_value_that_has_expired_only_by_the_members_clock() {
        WatchScript script = new WatchScript();
        script.writeOnly(3, KEY, PUT.ttl(1_000));
        script.node(3).clock().setOffset(2_000);

        assertThat(script.connect(script.newFollower(WITH_STATE), 1))
                .containsExactly("resync", "put a/key=1", "synced");
    }

    @Test
    void delivered_value_survives_the_only_replica_that_it_was_written_to() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        SimFollower follower = script.follow(1);
        script.drop(calls("fetch").from(1).to(3));
        script.writeOnly(2, KEY, PUT);

        script.awaitMirrored(follower, KEY, 2);
        script.node(1).kill();
        script.node(2).kill();
        script.heal();
        script.start(1);
        script.advance(2_000);
        script.connect(follower, 3);

        assertThat(follower.mirror().writeNumbers(KEY)).containsExactly(2);
    }

    @Test
    void partly_accepted_write_is_not_delivered() {
        WatchScript script = new WatchScript();
        script.write(1, KEY, PUT.conditionally());
        List<SimFollower> followers =
                IntStream.rangeClosed(1, 3).mapToObj(script::follow).toList();
        script.hold(calls("accept"));
        script.startWrite(1, KEY, PUT.conditionally());
        followers.forEach(
                follower -> assertThat(script.changes(follower, STEP_MILLIS)).isEmpty());

        script.release();
        followers.forEach(follower -> assertThat(script.changes(follower, 100)).containsExactly("put a/key=2"));
    }

    @Test
    void slow_read_is_not_overtaken_by_the_next_one() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.hold(calls("replicate").from(1));
        script.write(1, KEY, PUT.w(QuorumLevel.ONE));
        script.advance(STEP_MILLIS);
        script.writeAll(2, KEY, PUT);
        script.release();

        assertThat(script.changes(follower, 0)).containsExactly("put a/key=1", "put a/key=2");
    }

    @Test
    void own_record_is_sent_only_when_w_replicas_have_announced_it() {
        WatchScript script = WatchScript.with("{\"quorum\":{\"w\":3,\"r\":1}}");
        SimFollower follower = script.follow(1);
        script.hold(calls("replicate").from(1).to(3));
        script.write(1, KEY, PUT.w(QuorumLevel.ONE));
        assertThat(script.changes(follower, 50)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 0)).containsExactly("put a/key=1");
    }

    @Test
    void notices_that_a_read_has_overtaken_do_not_roll_the_view_back() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.hold(calls("fetch").from(1));
        script.writeOnly(3, KEY, PUT);
        script.advance(STEP_MILLIS);
        // While the read waits, nodes 1 and 2 announce the second write, and only node 3 the third.
        script.drop(calls("poll").from(1).to(2), calls("replicate").from(3).to(1));
        script.writeAll(2, KEY, PUT);
        script.write(3, KEY, PUT);
        script.node(1).slowDisk(TimeUnit.MILLISECONDS.toNanos(50));
        script.release();

        assertThat(script.changes(follower, 200)).containsExactly("put a/key=3");
    }

    @Test
    void notice_from_a_member_that_missed_the_last_barrier_still_requires_a_read() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.drop(calls("subscribe").from(1).to(3), calls("replicate").from(1).to(2));
        script.awaitSynced(follower);
        script.hold(calls("fetch").from(1));
        script.write(1, KEY, PUT);
        assertThat(script.changes(follower, 50)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 0)).containsExactly("put a/key=1");
    }

    @Test
    void later_tombstone_on_a_silent_replica_is_found_after_a_local_read() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.node(3).clock().setOffset(1_000);
        script.drop(calls("replicate").from(1).to(3));
        script.writeOnly(3, KEY, DELETE);
        script.advance(STEP_MILLIS);
        script.write(1, KEY, PUT.withoutContext());

        assertThat(script.changes(follower, 100)).containsExactly("put a/key=2", "delete a/key");
    }

    @Test
    void read_that_excludes_the_announcing_replica_is_retried() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.hold(calls("fetch").from(1).to(3));
        script.writeOnly(3, KEY, PUT);
        assertThat(script.changes(follower, 200)).isEmpty();

        // Deliver the late response, but keep read repair from making another replica announce the write.
        script.node(1).disk().setCapacity(0);
        script.drop(calls("replicate").from(1, 3));
        script.release();
        long reads = script.cluster().calls("fetch");
        script.advance(100);
        assertThat(script.cluster().calls("fetch"))
                .as("reads after the late answer")
                .isGreaterThan(reads);
        script.node(1).disk().setCapacity(Long.MAX_VALUE);
        script.heal();
        script.awaitMirrored(follower, KEY, 1);
    }

    @Test
    void replica_that_announced_nothing_does_not_count_before_it_responds_to_the_read() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        script.writeOnly(3, KEY, DELETE);
        SimFollower follower = script.newFollower(WITH_STATE);
        script.hold(calls("fetch").from(1).to(3));
        follower.connect(script.node(1));

        assertThat(script.changes(follower, 300))
                .as("events while the barrier waits for node 3")
                .isEmpty();
        script.release();
        script.awaitSynced(follower);
        assertThat(follower.mirror().writeNumbers(KEY)).isEmpty();
    }

    @Test
    void isolated_node_sends_stale_and_ends_the_stream_even_with_a_read_quorum_of_one() {
        WatchScript script = WatchScript.with("{\"quorum\":{\"r\":1}}");
        SimFollower follower = script.follow(1);
        script.isolate(1);
        script.write(2, KEY, PUT);
        script.await("the end of the stream", () -> !follower.isConnected());

        assertThat(follower.drainEvents()).containsExactly("stale");
        assertThat(follower.lastFailure()).contains(FailureCode.READ_QUORUM_UNAVAILABLE);
        assertThat(script.connect(follower, 2)).containsExactly("put a/key=1", "synced");
    }

    @Test
    void member_that_still_receives_its_keys_does_not_count() {
        WatchScript script = WatchScript.with("{}");
        joinWithoutTransfer(script);
        script.node(3).kill();
        SimFollower follower = script.newFollower(WITH_STATE);
        follower.connect(script.node(1));
        script.advance(5_000);

        assertThat(follower.drainEvents()).containsExactly("stale");
    }

    @Test
    void follower_at_a_node_that_learns_of_a_join_late_receives_the_new_members_write() {
        WatchScript script = WatchScript.with("{}");
        SimFollower follower = script.follow(2);
        script.node(2).pause();
        script.join(4);
        script.start(4);
        script.await("the join", () -> script.node(4).process().topology().isMember("node4"));
        script.advance(1_000);
        String key = keyOfNodes3And4(script);
        script.writeOnly(4, key, PUT);
        script.node(2).resume();

        script.awaitMirrored(follower, key, 1);
        assertThat(script.awaitSynced(follower)).doesNotContain("resync");
    }

    @Test
    void node_that_lags_sends_a_new_follower_nothing_until_it_has_caught_up() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        script.follow(3);
        SimFollower follower = script.follow(1);
        script.hold(calls("poll").from(3));
        script.writeAll(1, "a/other", PUT);
        script.drop(calls("replicate").to(3), calls("fetch").from(1).to(3));
        script.write(1, KEY, PUT);
        script.awaitMirrored(follower, KEY, 2);
        SimFollower fresh = script.newFollower(WITH_STATE);
        fresh.connect(script.node(3));

        assertThat(script.changes(fresh, 200)).isEmpty();
        script.release();
        assertThat(fresh.mirror().writeNumbers(KEY)).containsExactly(2);
    }

    @Test
    void paused_follower_that_missed_a_dropped_delete_gets_resync_and_again_after_reconnecting() {
        WatchScript script = WatchScript.shortOfMemory();
        script.writeAll(1, "a/stays", PUT);
        script.writeAll(1, KEY, PUT);
        SimFollower follower = script.follow(1);
        follower.pause();
        script.writeAll(1, "a/stays", PUT);
        script.writeAll(1, KEY, DELETE);
        for (int i = 0; i < 16; i++) {
            script.writeAll(1, PREFIX + i, PUT);
            script.writeAll(1, PREFIX + i, DELETE);
        }
        follower.drainEvents();
        follower.disconnectAfter(event -> event instanceof WatchEvent.Resync);
        follower.resume();
        assertThat(script.changes(follower, STEP_MILLIS)).containsExactly("resync");

        follower.disconnectAfter(event -> false);
        assertThat(script.connect(follower, 2)).containsExactly("resync", "put a/stays=2", "synced");
    }

    @Test
    void follower_that_disconnects_during_a_resync_starts_it_again() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        SimFollower follower = script.newFollower(WITH_STATE);
        follower.disconnectAfter(event -> event instanceof WatchEvent.Resync);
        follower.connect(script.node(1));
        assertThat(script.changes(follower, STEP_MILLIS)).containsExactly("resync");

        follower.disconnectAfter(event -> false);
        assertThat(script.connect(follower, 2)).containsExactly("resync", "put a/key=1", "synced");
    }

    @Test
    void follower_that_was_disconnected_while_the_journals_were_lost_gets_resync() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        follower.disconnect();
        script.writeAll(1, KEY, PUT);
        for (int at : List.of(2, 3)) {
            script.node(at).kill();
            script.start(at);
        }
        script.advance(2_000);

        assertThat(script.connect(follower, 1)).containsExactly("resync", "put a/key=1", "synced");
    }

    @Test
    void delete_after_the_journals_have_answered_reaches_the_resumed_follower() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        SimFollower follower = script.follow(1);
        script.drop(calls("replay").from(3).to(1));
        follower.connect(script.node(3));
        script.advance(STEP_MILLIS);
        script.writeAll(1, KEY, DELETE);

        assertThat(script.awaitSynced(follower)).containsExactly("delete a/key", "synced");
    }

    @Test
    void rolling_restart_under_writes_causes_no_resync() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        for (int at = 1; at <= 3; at++) {
            int next = at % 3 + 1;
            script.requestOrFail(at, new SyncNow());
            script.node(at).stop();
            script.await("the stop", () -> !follower.isConnected());
            script.write(next, KEY, PUT);
            assertThat(script.connect(follower, next)).containsExactly("put a/key=" + at, "synced");
            script.advance(500);
            script.start(at);
            script.advance(2_000);
        }
    }

    @Test
    void expired_value_does_not_return_at_a_node_whose_clock_is_behind() {
        WatchScript script = new WatchScript();
        script.node(1).clock().setOffset(500);
        SimFollower follower = script.follow(1);
        script.writeAll(2, KEY, PUT.ttl(600));
        assertThat(script.changes(follower, 200)).containsExactly("put a/key=1", "expire a/key");

        assertThat(script.connect(follower, 2)).containsExactly("expire a/key", "synced");
    }

    @Test
    void follower_receives_an_expiry_that_the_view_saw_before_its_clock_was_set_back() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT.ttl(400));
        SimFollower follower = script.follow(1);
        script.node(2).clock().setOffset(500);
        script.follow(2);
        script.node(2).clock().setOffset(0);
        script.connect(follower, 2);

        assertThat(script.changes(follower, 400)).containsExactly("expire a/key");
    }

    @Test
    void value_that_returned_when_the_clock_was_set_back_expires_again_at_the_next_node() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.writeAll(1, KEY, PUT.ttl(100));
        assertThat(script.changes(follower, 200)).containsExactly("put a/key=1", "expire a/key");
        assertThat(script.connect(follower, 1)).endsWith("synced");

        follower.disconnectAfter(event -> event instanceof WatchEvent.Put);
        script.node(1).clock().setOffset(-2_000);
        // The sweep after a member's restart finds the value.
        script.node(3).kill();
        script.start(3);
        script.awaitMirrored(follower, KEY, 1);
        script.connect(follower, 2);

        assertThat(follower.mirror().writeNumbers(KEY)).isEmpty();
    }

    @Test
    void resumed_follower_gets_resync_before_a_missed_value_whose_expiry_its_id_covers() {
        WatchScript script = new WatchScript();
        SimFollower follower = script.follow(1);
        script.hold(calls("replay").from(1));
        follower.connect(script.node(1));
        script.advance(STEP_MILLIS);
        script.node(1).clock().setOffset(-2_000);
        script.writeAll(1, KEY, PUT.ttl(500));
        script.release();

        assertThat(script.changes(follower, 0)).containsExactly("resync", "put a/key=1");
    }

    @Test
    void prefix_that_is_too_large_is_refused_and_a_smaller_watch_continues() {
        WatchScript script = WatchScript.shortOfMemory();
        IntStream.range(0, 20).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        SimFollower small = script.newFollower(new WatchRequest("b", true, true, false, null));
        script.connect(small, 1);
        SimFollower large = script.newFollower(WITH_STATE);
        // Memory is shed a millisecond after it is exceeded, and simulated reads can be faster than that.
        script.hold(calls("fetch").from(1));
        large.connect(script.node(1));

        assertThat(script.changes(large, STEP_MILLIS)).containsExactly("error");
        script.release();
        assertThat(large.lastFailure()).contains(FailureCode.PREFIX_TOO_LARGE);
        assertThat(large.isConnected()).isFalse();
        script.writeAll(1, "b", PUT);
        assertThat(script.changes(small, 0)).containsExactly("put b=1");
        assertThat(script.node(1).process().coordinator().watches().bytes()).isLessThan(3_000);
    }

    /** Follows eight keys at node 1, which fill most of its memory for watches, and writes a few more under "b/". */
    private static SimFollower followMostOfTheMemory(WatchScript script, int otherKeys) {
        IntStream.range(0, 8).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        IntStream.range(0, otherKeys).forEach(i -> script.writeAll(1, "b/" + i, PUT));
        return script.follow(1);
    }

    @Test
    void new_watch_never_ends_a_larger_running_one_and_gets_in_once_there_is_room() {
        WatchScript script = WatchScript.shortOfMemory();
        SimFollower running = followMostOfTheMemory(script, 6);
        SimFollower newcomer = script.newFollower(new WatchRequest("b/", false, true, false, null));

        newcomer.connect(script.node(1));
        script.await("the refusal", () -> !newcomer.isConnected());

        assertThat(newcomer.lastFailure()).contains(FailureCode.TOO_MANY_FOLLOWERS);
        script.writeAll(1, PREFIX + 0, PUT);
        assertThat(script.changes(running, 0)).singleElement().asString().startsWith("put a/0");

        long sweeps = script.cluster().calls("sweep");
        newcomer.connect(script.node(1));
        script.advance(STEP_MILLIS);
        assertThat(newcomer.isConnected()).isFalse();
        assertThat(script.cluster().calls("sweep")).as("no second load").isEqualTo(sweeps);

        running.disconnect();
        script.advance(STEP_MILLIS);
        assertThat(script.connect(newcomer, 1)).endsWith("synced");
    }

    @Test
    void cached_values_do_not_keep_a_refused_watch_out() {
        WatchScript script = WatchScript.shortOfMemory();
        SimFollower running = followMostOfTheMemory(script, 6);
        SimFollower newcomer = script.newFollower(new WatchRequest("b/", false, true, false, null));
        newcomer.connect(script.node(1));
        script.await("the refusal", () -> !newcomer.isConnected());
        running.disconnect();
        IntStream.range(0, 3).forEach(i -> script.writeAll(1, "c/" + i, PUT));
        script.connect(script.newFollower(new WatchRequest("c/", false, true, true, null)), 1);

        assertThat(script.connect(newcomer, 1)).endsWith("synced");
    }

    @Test
    void new_watch_never_ends_a_running_one_that_takes_nearly_all_memory() {
        WatchScript script = WatchScript.shortOfMemory();
        IntStream.range(0, 14).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        SimFollower running = script.follow(1);
        SimFollower newcomer = script.newFollower(new WatchRequest("b/", false, true, false, null));

        newcomer.connect(script.node(1));
        script.advance(STEP_MILLIS);

        assertThat(running.isConnected()).isTrue();
        assertThat(newcomer.lastFailure()).contains(FailureCode.TOO_MANY_FOLLOWERS);
    }

    @Test
    void watch_that_grows_outlasts_a_later_one() {
        WatchScript script = WatchScript.shortOfMemory();
        SimFollower older = followMostOfTheMemory(script, 1);
        SimFollower younger = script.newFollower(new WatchRequest("b/", false, true, false, null));
        script.connect(younger, 1);

        IntStream.range(8, 12).forEach(i -> script.writeAll(1, PREFIX + i, PUT));

        assertThat(script.changes(older, STEP_MILLIS)).hasSize(4);
        assertThat(older.isConnected()).isTrue();
        assertThat(younger.lastFailure()).contains(FailureCode.TOO_MANY_FOLLOWERS);
    }

    @Test
    void values_are_sent_although_there_is_no_room_to_keep_them() {
        WatchScript script = WatchScript.shortOfMemory();
        IntStream.range(0, 15).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));

        assertThat(script.connect(follower, 1)).hasSize(1 + 15 + 1);
        script.advance(STEP_MILLIS);
        assertThat(script.node(1).process().coordinator().watches().bytes()).isLessThanOrEqualTo(8_192);
    }

    @Test
    void lock_that_expired_and_was_purged_is_delivered_when_it_is_acquired_again() {
        WatchScript script = new WatchScript(SimSettings.of(3).purging(), new JsonObject());
        SimFollower follower = script.follow(1);
        script.write(2, KEY, PUT.conditionally().ttl(100));
        script.advance(SimSettings.SHORT_KEEP_SECONDS * 1_000L);
        script.await(
                "the purge", () -> script.cluster().nodes().stream().allMatch(node -> node.storedRecord(KEY) == null));
        script.write(3, KEY, PUT.conditionally());

        assertThat(script.changes(follower, STEP_MILLIS)).containsExactly("put a/key=1", "expire a/key", "put a/key=2");
    }
}
