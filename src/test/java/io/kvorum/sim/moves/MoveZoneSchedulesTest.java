package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.FROM_ALL;
import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.partitionAround;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.moves.MoveScript.Stage;
import io.kvorum.sim.watch.SimFollower;
import io.kvorum.sim.watch.WatchedWrites;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks how zones are enabled, and what keeps working while one is down. Nodes 1 and 4 share a zone, as do 2 and 5,
 * and 3 and 6.
 */
@Tag("medium")
class MoveZoneSchedulesTest {
    private static final LayoutRequest ZONES_ON = new LayoutRequest(null, null, null, true, null);
    /** The time that pings need to detect that a node is down. */
    private static final long DETECTION_MILLIS = 2_000;

    private static void assertAllOperationsWork(MoveScript script, int at) {
        MoveClient client = script.client();
        List<String> keys = IntStream.range(0, 10).mapToObj(i -> "key" + i).toList();
        for (String key : keys) {
            assertThat(client.put(at, key, "v")).isEqualTo(WRITTEN);
            assertThat(client.get(at, key)).isEqualTo("v");
        }
        assertThat(client.put(at, "lock", "mine", IF_ABSENT)).isEqualTo(WRITTEN);
        assertThat(client.keys(at).split(",")).containsAll(keys);
        SimCluster cluster = script.cluster();
        SimFollower follower = new SimFollower(
                cluster,
                new WatchedWrites(cluster, new Random(1)),
                "follower",
                new WatchRequest("a/", false, true, false, null));
        follower.connect(script.node(at));
        script.await("synced", () -> follower.syncedNanos() >= 0);
        assertThat(follower.drainEvents()).containsExactly("resync", "synced");
        follower.disconnect();
    }

    @Test
    void cluster_founded_with_zones_survives_the_loss_of_one() {
        MoveScript script = MoveScript.ofThreeZones();
        script.crash(3, 6);

        assertAllOperationsWork(script, 1);
    }

    @Tag("long")
    @Test
    void list_does_not_wait_for_a_zone_that_is_silent() {
        MoveScript script = MoveScript.ofThreeZones();
        assertThat(script.client().put(1, "key", "v")).isEqualTo(WRITTEN);
        // These requests let node 1 measure the usual response time.
        IntStream.range(0, 12).forEach(i -> script.client().keys(1));
        script.drop(partitionAround("36"));
        long startMillis = script.nowMillis();

        assertThat(script.client().keys(1)).isEqualTo("key");
        assertThat(script.nowMillis() - startMillis)
                .isLessThan(script.cluster().settings().peerTimeoutMillis());
    }

    @Test
    void existing_cluster_that_is_given_zones_moves_nothing_until_they_are_enabled() {
        MoveScript script = MoveScript.of(4);
        script.crash(1, 2, 3, 4);
        script.assignZones().bootstrap().advance(1_000);
        assertThat(script.topology(1).namedZones(ids(1, 2, 3, 4))).hasSize(4);
        assertThat(script.topology(1).layout()).isEqualTo(ElectedLayout.NONE);

        MoveTraffic traffic = new MoveTraffic(script);
        assertThat(script.setLayout(1, ZONES_ON)).isEqualTo("ok");
        traffic.assertNothingFailedAmong(1, 2, 3, 4);
        script.crash(1, 4);
        assertThat(script.client().keys(2)).contains("cold0", "cold7");
    }

    @Tag("long")
    @Test
    void member_that_restarts_with_another_zone_keeps_the_old_one_through_unrelated_moves() {
        MoveScript script = new MoveScript(3).assignZones().bootstrap();
        script.crash(3);
        script.configure("{\"node\":{\"zone\":\"typo\"}}", 3).start(3);
        script.start(4);
        script.awaitMembers(1, 2, 3, 4);
        assertThat(script.topology(1).namedZones(ids(3))).containsValue("typo");
        assertThat(script.topology(1).ringMembers().zoneOf("node3")).isEqualTo("z3");

        assertThat(script.setLayout(1, ZONES_ON)).isEqualTo("ok");
        script.awaitMembers(1, 2, 3, 4);
        assertThat(script.topology(1).ringMembers().zoneOf("node3")).isEqualTo("typo");
    }

    @Tag("long")
    @Test
    void zone_is_lost_during_a_move_and_a_node_joins_meanwhile() {
        MoveScript script = MoveScript.withSlowTicks(6).assignZones().bootstrap();
        MoveTraffic traffic = new MoveTraffic(script);
        script.hold(".* transfer");
        assertThat(script.setLayout(1, quorum(5, null, null))).isEqualTo("ok");
        script.advanceTo(Stage.BEGUN);
        script.crash(3, 6);
        script.release();
        script.advance(DETECTION_MILLIS);
        assertThat(script.topology(1).layout().isMoving()).isTrue();
        assertThat(script.client().keys(2)).contains("cold0", "cold7");

        script.start(7);
        traffic.slowDownFor(TimeUnit.MINUTES.toMillis(14));
        script.await(
                "the keys",
                () -> script.topology(7).isMember("node7") && script.node(7).canVote());
        assertAllOperationsWork(script, 7);
        script.start(3, 6);
        traffic.assertNothingLostAmong(1, 2, 3, 4, 5, 6, 7);
        assertThat(script.layout(7).spec().n()).isEqualTo(5);
    }

    @Test
    void change_is_not_planned_until_a_running_newcomer_has_named_its_zone() {
        MoveScript script = MoveScript.ofThreeZones();
        LayoutRequest replacement = MoveScript.members(1, 2, 4, 5, 6, 7);
        script.configure("{\"node\":{\"zone\":\"z3\"}}", 7).start(7);
        script.drop(".* topology");

        assertThat(script.setLayout(1, replacement)).startsWith("not_ready: Waiting for the zone of node7");

        script.drop("");
        script.await("the zone", () -> !script.topology(1).attributesOf("node7").isEmpty());
        assertThat(script.setLayout(1, replacement)).isEqualTo("ok");
    }

    @Test
    void node_on_a_new_disk_does_not_wait_for_a_dead_one_that_shares_no_keys_with_it() {
        MoveScript script = MoveScript.ofThreeZones();
        String key = script.findKey(1, replicas -> replicas.containsAll(ids(1, 2)));
        script.injectWrite(key, "v", 1, 2);
        script.crash(4);
        script.restartOnEmptyDisk(1);

        script.await("the keys", () -> script.node(1).canVote());
        assertThat(script.holders(key, "v", 1)).containsExactly(1);
        assertAllOperationsWork(script, 1);
    }

    @Test
    void node_on_a_new_disk_serves_each_range_once_all_its_other_replicas_have_transferred_it() {
        MoveScript script = MoveScript.of(5);
        String unrelated = script.findKey(1, replicas -> replicas.contains("node1") && !replicas.contains("node5"));
        String shared = script.findKey(1, replicas -> replicas.containsAll(ids(1, 5)));
        assertThat(script.client().put(1, unrelated, "v")).isEqualTo(WRITTEN);
        script.injectWrite(shared, "v", 1, 5);
        script.crash(5);
        script.restartOnEmptyDisk(1);
        script.advance(DETECTION_MILLIS);

        assertThat(script.client().get(2, unrelated, FROM_ALL)).isEqualTo("v");
        assertThat(script.client().get(2, shared)).startsWith("read_quorum_unavailable");
        assertThat(script.client().keys(2)).startsWith("read_quorum_unavailable");
        script.start(5);
        script.awaitMembers(1, 2, 3, 4, 5);
        assertThat(script.holders(shared, "v", 1)).containsExactly(1);
    }
}
