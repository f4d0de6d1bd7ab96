package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.Layout;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.ring.Ring;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of six keeps purging tombstones while one member is dead, and that member resurrects nothing when it
 * returns.
 */
@Tag("long")
class DeadMemberSchedulesTest {
    private static final String NEWCOMER = "node7";

    private PurgeScript script;
    /** Node 6, which most tests kill at some point. */
    private SimNode dead;

    private void found(String settings) {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 6, 2, settings);
        dead = script.cluster.node("node6");
        script.awaitCleanupReports();
    }

    private Layout layout() {
        return script.a.process().coordinator().members().membership().layout();
    }

    /** The replicas of a key once {@link #NEWCOMER} has joined the founders. */
    private List<String> replicasAfterJoin(String key) {
        var members = script.a
                .process()
                .topology()
                .ringOf(IntStream.range(0, 7).mapToObj(SimSettings::id).toList());
        return layout().ring().placement().ring(0, members).replicas(key).nodes();
    }

    private static String key(String prefix, Predicate<String> fits) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> prefix + i)
                .filter(fits)
                .findFirst()
                .orElseThrow();
    }

    private boolean replicates(SimNode node, String key) {
        return layout().replicas(key).contains(node.id());
    }

    /** A key that the node replicates now, and loses to {@link #NEWCOMER}. */
    private String keyLostBy(SimNode node) {
        return key(
                "lost", key -> replicates(node, key) && !replicasAfterJoin(key).contains(node.id()));
    }

    private String unrelatedKey(String prefix) {
        return key(prefix, key -> replicates(script.a, key) && !replicates(dead, key));
    }

    private boolean isPurgedByReplicas(String key) {
        return layout().replicas(key).stream()
                .allMatch(id -> script.cluster.node(id).held(key) == null);
    }

    private void purge(String key) {
        script.delete(key);
        script.within(150, "the purge of " + key, () -> isPurgedByReplicas(key));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dead_member_holds_back_only_its_own_keys_although_all_others_restart(boolean reserved) {
        found("{}");
        String own = key("own", key -> replicates(script.a, key) && replicates(dead, key));
        String other = unrelatedKey("other");
        for (String key : List.of(own, other)) {
            script.write(key, "v", reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE);
        }
        script.pass(1);
        dead.kill();
        List<SimNode> survivors = script.cluster.running();
        survivors.forEach(SimNode::losePower);
        script.start(survivors.toArray(SimNode[]::new));

        script.delete(own);
        purge(other);
        script.pass(30);

        Record tombstone = script.a.held(own);
        assertThat(script.a.process().coordinator().purges().heldBackBytes()).isEqualTo(tombstone.line().length);
        script.start(dead);
        script.within(90, "the purge of the rest", () -> script.isPurged(own));
        script.pass(30);
        assertThat(script.a.process().coordinator().purges().heldBackBytes()).isZero();
    }

    @Test
    void full_node_purges_early_beside_a_dead_member() {
        found("{'tombstones':{'keepSeconds':864000}}");
        dead.kill();
        script.a.stop();
        script.pass(2);
        script.a.limitMemory(new MemorySettings(20_000, 1 << 20, 0, 0, 2_048));
        script.start(script.a);
        List<String> keys = IntStream.range(0, 60)
                .mapToObj(i -> unrelatedKey("k".repeat(400) + i + "-"))
                .toList();

        keys.forEach(key -> script.tryWrite(script.a, key, null, RequestOptions.NONE));

        assertThat(script.a.held(keys.get(0))).isNotNull();
        script.within(60, "the early purge", () -> script.isPurged(keys.get(0)));
    }

    @Test
    void every_member_is_needed_below_level_7() {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 6, 0, "{'cluster':{'maxLevel':6}}");
        dead = script.cluster.node("node6");
        script.pass(25);
        String key = unrelatedKey("key");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        dead.kill();
        script.delete(key);

        script.pass(45);

        assertThat(script.isPurged(key)).isFalse();
        assertThat(script.a.backup()).doesNotContainKey("cleanup.json");
    }

    @Test
    void former_replica_that_died_before_its_cleanup_holds_back_the_keys_that_it_lost() {
        found("{}");
        String lost = keyLostBy(dead);
        String other = unrelatedKey("other");
        script.put(lost, "v");
        script.join();
        script.start();
        assertThat(dead.held(lost)).isNotNull();
        dead.kill();
        script.delete(lost);

        purge(other);
        script.pass(20);
        script.start(dead);
        script.pass(30);

        assertThat(script.copies(lost)).isEmpty();
    }

    @Test
    void former_replica_that_has_cleaned_up_holds_nothing_back_and_a_crash_restores_nothing() {
        found("{}");
        String lost = keyLostBy(dead);
        script.put(lost, "v");
        script.pass(6);
        script.join();
        script.awaitCleanupReports();
        dead.losePower();

        purge(lost);
        script.start(dead);
        script.pass(30);

        assertThat(script.copies(lost)).isEmpty();
    }

    @Test
    void former_replica_is_asked_until_a_snapshot_covers_its_cleanup() {
        found("{}");
        String lost = keyLostBy(dead);
        script.put(lost, "v");
        script.pass(6);
        dead.disk().failSyncsOf(name -> name.startsWith("snapshot"));
        script.join();

        script.pass(100);

        assertThat(dead.held(lost)).isNull();
        assertThat(script.a.process().coordinator().formerReplicas().holders().of(lost))
                .contains(dead.id());
    }

    private void restartKeepingTombstonesForever(SimNode node) {
        node.kill();
        node.configure(node.config().with(JsonObject.of("tombstones", JsonObject.of("keepSeconds", 0))));
        script.start(node);
    }

    @Test
    void member_that_keeps_tombstones_forever_stops_the_purge_of_other_keys_too() {
        found("{}");
        restartKeepingTombstonesForever(dead);
        String key = unrelatedKey("key");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        script.delete(key);

        script.pass(60);

        assertThat(script.isPurged(key)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "join", "leave"})
    void locks_are_purged_although_the_voter_list_cannot_settle(String change) {
        found("{'tombstones':{'keepSeconds':864000}}");
        dead.kill();
        script.pass(5);
        SimNode other = script.b;
        Layout founded = layout();
        switch (change) {
            case "disk" -> {
                other.kill();
                other.wipe();
                other.start();
            }
            case "join" -> script.ask(script.a, new CoordinatorMessages.Join(startNewcomer()));
            default -> script.ask(script.a, new CoordinatorMessages.Leave(other.id(), true));
        }
        script.pass(30);
        String lock = key(
                "lock",
                key -> founded.replicas(key).contains(script.a.id())
                        && !founded.replicas(key).contains(dead.id())
                        && founded.replicas(key).contains(other.id()) == change.equals("disk"));
        script.write(lock, "v", PurgeScript.IF_ABSENT);

        purge(lock);
    }

    private Member startNewcomer() {
        script.cluster.node(NEWCOMER).start();
        return new Member(NEWCOMER, SimSettings.address(NEWCOMER));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void late_copy_finds_no_place_on_a_former_replica(boolean keepsForever) {
        found("{'tombstones':{'keepSeconds':864000}}");
        String lost = keyLostBy(dead);
        script.put(lost, "v");
        script.pass(1);
        Record late = dead.held(lost);
        script.join();
        script.awaitCleanupReports();
        if (keepsForever) {
            restartKeepingTombstonesForever(dead);
        }

        script.a.process().coordinator().repair().hintedHandoff().add(dead.id(), late);
        script.pass(5);

        assertThat(script.a.process().coordinator().repair().hintedHandoff().waiting(dead.id()))
                .isZero();
        assertThat(dead.held(lost)).isNull();
    }

    @Test
    void former_replica_with_a_hint_is_still_asked() {
        found("{'tombstones':{'keepSeconds':864000}}");
        String lost = keyLostBy(dead);
        script.put(lost, "v");
        script.pass(1);
        Record hint = dead.held(lost);
        SimNode target = script.join();
        script.start();
        script.cluster
                .network()
                .holdBy((from, call, send) -> from.equals(dead.id())
                        && call.path().equals("/internal/replicate")
                        && call.address().startsWith(target.id()));
        dead.process().coordinator().repair().hintedHandoff().add(target.id(), hint);

        script.pass(100);

        assertThat(dead.held(lost)).isNull();
        assertThat(script.a.process().coordinator().formerReplicas().holders().of(lost))
                .contains(dead.id());
        script.cluster.network().holdBy((from, call, send) -> false);
        script.awaitCleanupReports();
    }

    @Test
    void frozen_coordinator_repairs_nothing_after_the_purge() {
        found("{}");
        String key = unrelatedKey("key");
        SimNode stale = layout().replicas(key).stream()
                .map(script.cluster::node)
                .filter(node -> node != script.a)
                .findFirst()
                .orElseThrow();
        String late = layout().replicas(key).stream()
                .filter(id -> !id.equals(script.a.id()) && !id.equals(stale.id()))
                .findFirst()
                .orElseThrow();
        // One replica misses the write. The repair begins when the read's call to another times out.
        script.cluster
                .network()
                .holdBy((from, call, send) -> call.address().startsWith(stale.id())
                        ? call.path().equals("/internal/replicate")
                        : call.address().startsWith(late) && call.path().equals("/internal/fetch"));
        script.put(key, "v");
        Future<ReadAnswer> read = dead.process()
                .request(
                        new CoordinatorMessages.Read(new ReadRequest(
                                key, RequestOptions.NONE, script.cluster.time().nowNanos() + 2 * PurgeScript.SECOND)),
                        SimSettings.TIMEOUT_MILLIS);
        script.cluster.time().runUntil(read::isComplete, PurgeScript.SECOND);
        script.cluster.time().run(PurgeScript.SECOND / 50);
        assertThat(stale.held(key)).isNull();
        dead.pause();
        script.cluster.network().holdBy((from, call, send) -> false);

        purge(key);
        dead.resume();
        script.pass(5);

        assertThat(script.copies(key)).isEmpty();
    }

    @Test
    void new_replica_inherits_the_promise_floor() {
        found("{}");
        String lock = keyLostBy(dead);
        script.write(lock, "v", PurgeScript.IF_ABSENT);
        script.pass(1);
        Record late = dead.held(lock);
        purge(lock);
        SimNode newcomer = script.join();
        script.start();

        script.ask(newcomer, new StorageMessages.Merge(List.of(late)));

        assertThat(script.copies(lock)).isEmpty();
    }

    @Test
    void hint_of_a_purged_lock_does_not_reach_a_former_replica_that_regains_the_key() {
        found("{'tombstones':{'keepSeconds':864000}}");
        String lock = key(
                "lock",
                key -> replicates(dead, key)
                        && !replicasAfterJoin(key).contains(dead.id())
                        && replicasAfterJoin(key).contains(script.a.id()));
        script.write(lock, "v", PurgeScript.IF_ABSENT);
        script.pass(1);
        Record hint = dead.held(lock);
        script.join();
        script.awaitCleanupReports();
        script.cluster
                .network()
                .holdBy((from, call, send) -> call.path().equals("/internal/replicate")
                        && call.address().startsWith(dead.id()));
        script.a.process().coordinator().repair().hintedHandoff().add(dead.id(), hint);
        purge(lock);

        // The former replica receives no ranges, and the node with the hint does not learn of the departure.
        script.cluster
                .network()
                .holdBy((from, call, send) ->
                        !List.of("/internal/ping", "/internal/replicate").contains(call.path())
                                || (from.equals(dead.id()) && call.address().startsWith(script.a.id())));
        script.ask(dead, new CoordinatorMessages.Learn(dead.process().topology().leave(NEWCOMER)));
        script.pass(30);

        assertThat(dead.process().replicasOf(lock)).contains(dead.id());
        assertThat(script.copies(lock)).isEmpty();
    }

    @Test
    void member_that_gained_keys_is_asked_although_a_change_of_address_has_undone_the_departure() {
        found("{}");
        SimNode leaver = script.b;
        Topology founded = script.a.process().topology();
        Ring shrunken =
                layout().ring().placement().ring(0, founded.leave(leaver.id()).ringMembers());
        String gained = key(
                "gained",
                key -> !replicates(dead, key) && shrunken.replicas(key).nodes().contains(dead.id()));
        SimNode unaware = script.c;
        unaware.kill();
        leaver.kill();
        script.ask(script.a, new CoordinatorMessages.Leave(leaver.id(), true));
        script.pass(5);
        assertThat(replicates(dead, gained)).isTrue();
        dead.kill();
        Member member = founded.find(leaver.id()).orElseThrow();
        Topology moved = founded.move(new Member(member.id(), "elsewhere:1")).move(member);

        script.ask(script.a, new CoordinatorMessages.Learn(moved));
        script.pass(5);
        unaware.start();
        script.pass(10);

        assertThat(unaware.process().topology().isMember(leaver.id())).isTrue();
        assertThat(unaware.process().coordinator().formerReplicas().holders().of(gained))
                .contains(dead.id());
    }

    @Test
    void member_that_missed_the_purge_cannot_vouch_for_old_files() {
        found("{}");
        String key = unrelatedKey("key");
        script.put(key, "v");
        script.pass(1);
        dead.kill();
        Map<String, byte[]> files = script.a.backup();
        purge(key);
        script.a.kill();
        script.a.restore(files, false);
        List<SimNode> witnesses = script.cluster.running();
        witnesses.forEach(SimNode::losePower);

        script.a.start();
        dead.start();
        script.pass(5);

        assertThat(script.a.process().coordinator().members().readGate().refusal(key))
                .as("the refusal to serve its old files")
                .isPresent();
        script.start(witnesses.toArray(SimNode[]::new));
        script.pass(15);
        assertThat(script.copies(key)).isEmpty();
    }

    @Test
    void nothing_is_purged_while_enough_members_are_cut_off_to_vouch_for_old_files() {
        found("{}");
        String key = unrelatedKey("key");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        script.pass(1);
        script.cluster.running().stream()
                .filter(node -> !replicates(node, key))
                .forEach(node -> script.cut(script.a, node, true));
        script.delete(key);

        script.pass(60);

        assertThat(script.isPurged(key)).isFalse();
    }

    @Test
    void former_replica_on_files_from_before_its_cleanup_is_asked_again() {
        found("{}");
        String lost = keyLostBy(dead);
        script.put(lost, "v");
        script.join();
        script.start();
        script.pass(4);
        Map<String, byte[]> files = dead.backup();
        assertThat(dead.held(lost)).isNotNull();
        script.awaitCleanupReports();
        dead.kill();
        dead.restore(files, false);
        script.start(dead);
        dead.kill();

        script.delete(lost);
        script.pass(90);
        script.start(dead);
        script.pass(30);

        assertThat(script.copies(lost)).isEmpty();
    }
}
