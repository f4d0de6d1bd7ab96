package io.kvorum.sim.watch;

import static io.kvorum.sim.cluster.CallPattern.calls;
import static io.kvorum.sim.watch.WatchScript.PREFIX;
import static io.kvorum.sim.watch.WatchScript.STEP_MILLIS;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.DELETE;
import static io.kvorum.sim.watch.WatchedWrites.WriteSpec.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.node.storage.ScanLimits;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.table.ListedPage;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a new view may take its keys from the members' sweeps, and what its followers hear meanwhile. */
@Tag("medium")
class LoadSchedulesTest {
    private static final String KEY = "a/key";
    private static final int KEYS = 3 * Tuning.PAGE_RECORDS;

    /** Starts a cluster whose sweeps have short pages. */
    private static WatchScript paging(int nodes, int diskPercent) {
        Tuning tuning = new Tuning(
                BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, diskPercent, new ScanLimits(Tuning.PAGE_RECORDS, 64));
        return new WatchScript(SimSettings.of(nodes), new JsonObject(), tuning);
    }

    private static void fill(WatchScript script) {
        IntStream.range(0, KEYS).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
    }

    /** Connects a follower of the keys and their values to node 1, without waiting for it. */
    private static SimFollower connect(WatchScript script) {
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));
        follower.connect(script.node(1));
        return follower;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void first_load_rests_after_a_slow_page_only_if_a_client_was_served_meanwhile(boolean hasClient) {
        WatchScript script = paging(3, 0);
        fill(script);
        script.hold(calls("sweep"));
        SimFollower follower = connect(script);
        script.advance(100);
        if (hasClient) {
            script.write(1, "other", PUT);
        }
        script.release();
        script.advance(100);

        assertThat(follower.drainEvents().contains("synced")).isEqualTo(!hasClient);
        script.advance(300);
        assertThat(follower.syncedNanos()).isPositive();
    }

    /** A key that node 1 does or does not replicate, and that node 3 does. */
    private static String keyOfNode3(WatchScript script, boolean isAtNode1) {
        return IntStream.range(0, 100)
                .mapToObj(i -> PREFIX + i)
                .filter(key -> script.node(1).process().replicasOf(key).contains("node3"))
                .filter(key -> script.node(1).process().replicasOf(key).contains("node1") == isAtNode1)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void keys_on_which_the_replicas_agree_are_not_read(int diskPercent) {
        WatchScript script = paging(3, diskPercent);
        fill(script);
        script.writeAll(1, "a/expires", PUT.ttl(60_000));
        script.writeAll(1, "a/reserved", PUT.conditionally());
        script.advance(1_000);
        long reads = script.cluster().calls("fetch", "vote");

        assertThat(script.awaitSynced(connect(script))).hasSize(KEYS + 4).contains("put a/reserved=1");
        assertThat(script.cluster().calls("fetch", "vote")).isEqualTo(reads);
    }

    @Test
    void keys_of_other_nodes_are_not_read_either_even_while_a_member_is_down() {
        WatchScript script = paging(5, 0);
        fill(script);
        script.node(5).kill();
        script.hold(calls("fetch"));

        assertThat(script.awaitSynced(connect(script))).hasSize(KEYS + 2);
    }

    @Test
    void keys_are_read_if_the_other_members_send_only_fingerprints() {
        WatchScript script = paging(3, 0);
        fill(script);
        script.cluster()
                .network()
                .setRewrite(call -> call.path().equals("/internal/sweep") ? withoutDetail(call) : call);
        script.hold(calls("fetch"));
        SimFollower follower = connect(script);
        assertThat(script.changes(follower, 50)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 0)).hasSize(1 + KEYS);
    }

    /** Such a sweep gets no digests, as that of large records does. */
    private static Wire.Call withoutDetail(Wire.Call call) {
        JsonObject body = call.body().toJsonObject();
        body.remove("detail");
        return new Wire.Call(
                call.method(),
                call.address(),
                call.path(),
                call.headers(),
                call.contentType(),
                body.toBuffer(),
                call.timeoutMillis());
    }

    @Test
    void own_record_is_not_sent_if_another_replica_lists_a_later_one() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        // A third list would have the key read anyway, since it would differ from a key that counts as proven.
        script.drop(calls("replicate").to(1), calls("sweep").to(3));
        script.write(2, KEY, PUT);

        assertThat(script.awaitSynced(connect(script))).containsExactly("resync", "put a/key=2", "synced");
    }

    @Test
    void record_that_fewer_than_w_replicas_have_listed_is_repaired_before_it_is_sent() {
        WatchScript script = WatchScript.with("{\"quorum\":{\"w\":3,\"r\":1}}");
        script.drop(calls("replicate").to(3));
        script.write(1, KEY, PUT.w(QuorumLevel.ONE));
        script.advance(STEP_MILLIS);
        script.drop(calls("sweep").to(3));

        assertThat(script.awaitSynced(connect(script))).contains("put a/key=1");
        assertThat(script.node(3).storedState(KEY).hasValue()).isTrue();
    }

    @Test
    void write_that_only_the_serving_node_has_accepted_is_not_sent() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT.conditionally());
        script.hold(calls("accept"), calls("replicate"));
        script.startWrite(1, KEY, PUT.conditionally());
        script.advance(STEP_MILLIS);
        SimFollower follower = connect(script);
        assertThat(script.changes(follower, STEP_MILLIS)).isEmpty();

        script.release();
        assertThat(script.changes(follower, 100)).containsExactly("resync", "put a/key=2");
    }

    @Test
    void tombstone_is_found_on_a_replica_whose_sweep_was_the_first() {
        WatchScript script = new WatchScript(SimSettings.of(4), new JsonObject());
        String key = keyOfNode3(script, true);
        script.writeAll(1, key, PUT);
        script.writeOnly(1, key, DELETE);
        script.advance(STEP_MILLIS);
        script.heal();

        assertThat(script.awaitSynced(connect(script))).containsExactly("resync", "synced");
    }

    @Test
    void tombstone_is_found_on_a_replica_that_is_swept_before_the_record_has_arrived() {
        WatchScript script = paging(3, 100);
        script.writeAll(1, KEY, PUT);
        script.writeOnly(3, KEY, DELETE);
        script.node(1).throttleDisk(TimeUnit.MILLISECONDS.toNanos(3 * STEP_MILLIS));
        script.hold(calls("sweep").to(3));
        SimFollower follower = connect(script);
        script.advance(STEP_MILLIS);
        script.release();
        script.advance(2_000);

        assertThat(follower.syncedNanos()).isPositive();
        assertThat(follower.mirror().writeNumbers(KEY)).isEmpty();
    }

    @Test
    void delete_whose_notice_overtakes_the_pages_that_list_the_key_is_found() {
        WatchScript script = new WatchScript(SimSettings.of(4), new JsonObject());
        String key = keyOfNode3(script, false);
        script.writeAll(3, key, PUT);
        script.hold(calls("sweep"));
        SimFollower follower = connect(script);
        script.advance(STEP_MILLIS);
        // The pages are listed after 50 ms, and arrive after 100.
        long roundTripNanos = TimeUnit.MILLISECONDS.toNanos(100);
        script.cluster().network().addRoundTrip(roundTripNanos);
        script.release();
        script.advance(2 * STEP_MILLIS);
        script.cluster().network().addRoundTrip(-roundTripNanos);
        script.writeOnly(3, key, DELETE);
        script.advance(1_000);

        assertThat(follower.syncedNanos()).isPositive();
        assertThat(follower.mirror().writeNumbers(key)).isEmpty();
    }

    @Test
    void load_rests_while_nobody_follows_and_misses_no_write_of_that_time() {
        WatchScript script = paging(3, 0);
        fill(script);
        script.hold(calls("sweep"));
        SimFollower gone = connect(script);
        script.advance(100);
        gone.disconnect();
        script.advance(100);
        script.release();
        script.advance(3_000);
        assertThat(script.cluster().calls("sweep")).as("first pages").isBetween(1L, 3L);

        script.writeAll(1, PREFIX + 0, PUT);
        assertThat(script.awaitSynced(connect(script)))
                .filteredOn(event -> event.startsWith("put"))
                .hasSize(KEYS)
                .contains("put a/0=2");
    }

    /** Occupies the node's queue of listings for a millisecond per step, as the index of millions of keys would. */
    private static void buildIndex(WatchScript script, int node, int steps) {
        StorageEngine engine = FieldSupport.extraction()
                .fieldValue(
                        "engine",
                        StorageEngine.class,
                        script.node(node).process().storage());
        AtomicInteger left = new AtomicInteger(steps);
        engine.lists().run(() -> left.decrementAndGet() > 0 ? null : new ListedPage(List.of(), null), page -> {});
    }

    @Test
    void load_reports_progress_while_other_members_build_their_index() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        buildIndex(script, 2, 3_500);
        buildIndex(script, 3, 3_500);
        SimFollower follower = connect(script);
        for (int second = 0; second < 3; second++) {
            assertThat(script.changes(follower, 1_000)).containsOnly("loading");
        }

        assertThat(script.awaitSynced(follower)).endsWith("resync", "put a/key=1", "synced");
    }

    @Test
    void values_that_do_not_fit_into_the_view_are_taken_from_the_own_store() {
        WatchScript script = WatchScript.shortOfMemory();
        IntStream.range(0, 12).forEach(i -> script.writeAll(1, PREFIX + i, PUT));
        long reads = script.cluster().calls("fetch");

        assertThat(script.awaitSynced(connect(script))).hasSize(12 + 2);
        assertThat(script.awaitSynced(connect(script))).hasSize(12 + 2);
        assertThat(script.cluster().calls("fetch")).isEqualTo(reads);
    }

    @Test
    void values_are_not_taken_from_an_own_record_that_is_ahead_of_the_view() {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT.conditionally());
        SimFollower follower = script.newFollower(new WatchRequest(PREFIX, false, true, true, null));
        script.follow(1);
        // The follower passes its barrier now, and asks for the values only after the next write has begun.
        follower.pause();
        follower.connect(script.node(1));
        script.advance(100);
        script.hold(calls("accept"), calls("replicate"));
        script.startWrite(1, KEY, PUT.conditionally());
        script.advance(STEP_MILLIS);
        follower.resume();
        assertThat(script.changes(follower, STEP_MILLIS)).containsExactly("resync");

        script.release();
        assertThat(script.changes(follower, 100)).containsExactly("put a/key=2");
    }

    @Test
    void load_keeps_no_values_for_a_follower_that_wants_only_changes() {
        assertThat(bytesAfterLoad(true)).isEqualTo(bytesAfterLoad(false));
    }

    private static long bytesAfterLoad(boolean withValues) {
        WatchScript script = new WatchScript();
        script.writeAll(1, KEY, PUT);
        script.connect(script.newFollower(new WatchRequest(PREFIX, false, false, withValues, null)), 1);
        return script.node(1).process().coordinator().watches().bytes();
    }

    @Test
    void slow_load_reports_its_progress_and_one_that_is_stuck_does_not() {
        WatchScript script = paging(3, 0);
        fill(script);
        script.cluster().network().addRoundTrip(TimeUnit.MILLISECONDS.toNanos(150));
        SimFollower follower = connect(script);
        script.await("the first report", () -> follower.drainEvents().equals(List.of("loading")));

        script.drop(calls("sweep"));
        script.advance(1_000);
        follower.drainEvents();
        assertThat(script.changes(follower, 5_000)).containsExactly("stale");

        script.heal();
        assertThat(script.awaitSynced(follower)).containsSubsequence("resync", "put a/9=1", "synced");
    }
}
