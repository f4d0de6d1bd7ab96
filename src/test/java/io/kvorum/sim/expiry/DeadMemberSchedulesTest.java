package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Layout;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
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
 * returns. Its quorums let it exclude nobody, as when a second member is down.
 */
@Tag("long")
class DeadMemberSchedulesTest {
    private static final String NEWCOMER = "node7";

    private PurgeScript script;
    /** Node 6, which most tests kill at some point. */
    private SimNode victim;

    private void bootstrap(String settings) {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 6, 2, PurgeScript.withoutExclusions(settings));
        victim = script.cluster.node("node6");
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

    private static String findKey(String prefix, Predicate<String> condition) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> prefix + i)
                .filter(condition)
                .findFirst()
                .orElseThrow();
    }

    private boolean replicates(SimNode node, String key) {
        return layout().replicas(key).contains(node.id());
    }

    /** A key that the node replicates now, and loses to {@link #NEWCOMER}. */
    private String keyLostBy(SimNode node) {
        return findKey(
                "lost", key -> replicates(node, key) && !replicasAfterJoin(key).contains(node.id()));
    }

    private String unrelatedKey(String prefix) {
        return findKey(prefix, key -> replicates(script.a, key) && !replicates(victim, key));
    }

    private boolean isPurgedByReplicas(String key) {
        return layout().replicas(key).stream()
                .allMatch(id -> script.cluster.node(id).storedRecord(key) == null);
    }

    private void purge(String key) {
        script.delete(key);
        script.awaitWithin(150, "the purge of " + key, () -> isPurgedByReplicas(key));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dead_member_holds_back_only_its_own_keys_although_all_others_restart(boolean reserved) {
        bootstrap("{}");
        String own = findKey("own", key -> replicates(script.a, key) && replicates(victim, key));
        String other = unrelatedKey("other");
        for (String key : List.of(own, other)) {
            script.write(key, "v", reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE);
        }
        script.advanceSeconds(1);
        victim.kill();
        List<SimNode> survivors = script.cluster.running();
        survivors.forEach(SimNode::losePower);
        script.start(survivors.toArray(SimNode[]::new));

        script.delete(own);
        purge(other);
        script.advanceSeconds(30);

        Record tombstone = script.a.storedRecord(own);
        assertThat(script.a.process().coordinator().purges().heldBackBytes()).isEqualTo(tombstone.line().length);
        script.start(victim);
        script.awaitWithin(90, "the purge of the rest", () -> script.isPurged(own));
        script.advanceSeconds(30);
        assertThat(script.a.process().coordinator().purges().heldBackBytes()).isZero();
    }

    @Test
    void full_node_purges_early_while_a_member_is_dead() {
        bootstrap("{'tombstones':{'keepSeconds':864000}}");
        victim.kill();
        script.a.stop();
        script.advanceSeconds(2);
        script.a.limitMemory(new MemorySettings(20_000, 1 << 20, 0, 0, 2_048));
        script.start(script.a);
        List<String> keys = IntStream.range(0, 60)
                .mapToObj(i -> unrelatedKey("k".repeat(400) + i + "-"))
                .toList();

        keys.forEach(key -> script.tryWrite(script.a, key, null, RequestOptions.NONE));

        assertThat(script.a.storedRecord(keys.get(0))).isNotNull();
        script.awaitWithin(60, "the early purge", () -> script.isPurged(keys.get(0)));
    }

    @Test
    void former_replica_that_died_before_its_cleanup_holds_back_the_keys_that_it_lost() {
        bootstrap("{}");
        String lost = keyLostBy(victim);
        String other = unrelatedKey("other");
        script.put(lost, "v");
        script.join();
        script.start();
        assertThat(victim.storedRecord(lost)).isNotNull();
        victim.kill();
        script.delete(lost);

        purge(other);
        script.advanceSeconds(20);
        script.start(victim);
        script.advanceSeconds(30);

        assertThat(script.storedValues(lost)).isEmpty();
    }

    @Test
    void former_replica_that_has_cleaned_up_holds_nothing_back_and_a_crash_restores_nothing() {
        bootstrap("{}");
        String lost = keyLostBy(victim);
        script.put(lost, "v");
        script.advanceSeconds(6);
        script.join();
        script.awaitCleanupReports();
        victim.losePower();

        purge(lost);
        script.start(victim);
        script.advanceSeconds(30);

        assertThat(script.storedValues(lost)).isEmpty();
    }

    @Test
    void former_replica_is_asked_until_a_snapshot_covers_its_cleanup() {
        bootstrap("{}");
        String lost = keyLostBy(victim);
        script.put(lost, "v");
        script.advanceSeconds(6);
        victim.disk().failOpensOf(name -> name.startsWith("snapshot"));
        script.join();

        script.advanceSeconds(100);

        assertThat(victim.isUp()).isTrue();
        assertThat(victim.storedRecord(lost)).isNull();
        assertThat(script.a.process().coordinator().formerReplicas().holders().of(lost))
                .contains(victim.id());
    }

    private void restartKeepingTombstonesForever(SimNode node) {
        node.kill();
        node.configure(node.config().with(JsonObject.of("tombstones", JsonObject.of("keepSeconds", 0))));
        script.start(node);
    }

    @Test
    void member_that_keeps_tombstones_forever_stops_the_purge_of_other_keys_too() {
        bootstrap("{}");
        restartKeepingTombstonesForever(victim);
        String key = unrelatedKey("key");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        script.delete(key);

        script.advanceSeconds(60);

        assertThat(script.isPurged(key)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "join", "leave"})
    void locks_are_purged_although_the_voter_list_cannot_settle(String change) {
        bootstrap("{'tombstones':{'keepSeconds':864000}}");
        victim.kill();
        script.advanceSeconds(5);
        SimNode other = script.b;
        Layout initial = layout();
        switch (change) {
            case "disk" -> {
                other.kill();
                other.wipe();
                other.start();
            }
            case "join" -> script.request(script.a, new CoordinatorMessages.Join(startNewcomer()));
            default -> script.request(script.a, new CoordinatorMessages.Leave(other.id(), true));
        }
        script.advanceSeconds(30);
        String lock = findKey(
                "lock",
                key -> initial.replicas(key).contains(script.a.id())
                        && !initial.replicas(key).contains(victim.id())
                        && initial.replicas(key).contains(other.id()) == change.equals("disk"));
        script.write(lock, "v", PurgeScript.IF_ABSENT);

        purge(lock);
    }

    private Member startNewcomer() {
        script.cluster.node(NEWCOMER).start();
        return new Member(NEWCOMER, SimSettings.address(NEWCOMER));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void former_replica_does_not_store_a_late_hint(boolean keepsForever) {
        bootstrap("{'tombstones':{'keepSeconds':864000}}");
        String lost = keyLostBy(victim);
        script.put(lost, "v");
        script.advanceSeconds(1);
        Record late = victim.storedRecord(lost);
        script.join();
        script.awaitCleanupReports();
        if (keepsForever) {
            restartKeepingTombstonesForever(victim);
        }

        script.a.process().coordinator().repair().hintedHandoff().add(victim.id(), late);
        script.advanceSeconds(5);

        assertThat(script.a.process().coordinator().repair().hintedHandoff().waiting(victim.id()))
                .isZero();
        assertThat(victim.storedRecord(lost)).isNull();
    }

    @Test
    void former_replica_with_a_hint_is_still_asked() {
        bootstrap("{'tombstones':{'keepSeconds':864000}}");
        String lost = keyLostBy(victim);
        script.put(lost, "v");
        script.advanceSeconds(1);
        Record hint = victim.storedRecord(lost);
        SimNode target = script.join();
        script.start();
        script.cluster
                .network()
                .setInterceptor((from, call, send) -> from.equals(victim.id())
                        && call.path().equals("/internal/replicate")
                        && call.address().startsWith(target.id()));
        victim.process().coordinator().repair().hintedHandoff().add(target.id(), hint);

        script.advanceSeconds(100);

        assertThat(victim.storedRecord(lost)).isNull();
        assertThat(script.a.process().coordinator().formerReplicas().holders().of(lost))
                .contains(victim.id());
        script.cluster.network().setInterceptor((from, call, send) -> false);
        script.awaitCleanupReports();
    }

    @Test
    void frozen_coordinator_repairs_nothing_after_the_purge() {
        bootstrap("{}");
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
                .setInterceptor((from, call, send) -> call.address().startsWith(stale.id())
                        ? call.path().equals("/internal/replicate")
                        : call.address().startsWith(late) && call.path().equals("/internal/fetch"));
        script.put(key, "v");
        RequestOptions ofTwo = RequestOptions.NONE.with(RequestFields.R, QuorumLevel.QUORUM);
        Future<ReadAnswer> read = victim.process()
                .request(
                        new CoordinatorMessages.Read(new ReadRequest(
                                key, ofTwo, script.cluster.time().nowNanos() + 2 * PurgeScript.SECOND)),
                        SimSettings.TIMEOUT_MILLIS);
        script.cluster.time().runUntil(read::isComplete, PurgeScript.SECOND);
        script.cluster.time().advance(PurgeScript.SECOND / 50);
        assertThat(read.succeeded()).isTrue();
        assertThat(stale.storedRecord(key)).isNull();
        victim.pause();
        script.cluster.network().setInterceptor((from, call, send) -> false);

        purge(key);
        victim.resume();
        script.advanceSeconds(5);

        assertThat(script.storedValues(key)).isEmpty();
    }

    @Test
    void new_replica_inherits_the_promise_floor() {
        bootstrap("{}");
        String lock = keyLostBy(victim);
        script.write(lock, "v", PurgeScript.IF_ABSENT);
        script.advanceSeconds(1);
        Record late = victim.storedRecord(lock);
        purge(lock);
        SimNode newcomer = script.join();
        script.start();

        script.request(newcomer, new StorageMessages.Merge(List.of(late)));

        assertThat(script.storedValues(lock)).isEmpty();
    }

    @Test
    void hint_of_a_purged_lock_does_not_reach_a_former_replica_that_regains_the_key() {
        bootstrap("{'tombstones':{'keepSeconds':864000}}");
        String lock = findKey(
                "lock",
                key -> replicates(victim, key)
                        && !replicasAfterJoin(key).contains(victim.id())
                        && replicasAfterJoin(key).contains(script.a.id()));
        script.write(lock, "v", PurgeScript.IF_ABSENT);
        script.advanceSeconds(1);
        Record hint = victim.storedRecord(lock);
        script.join();
        script.awaitCleanupReports();
        script.cluster
                .network()
                .setInterceptor((from, call, send) -> call.path().equals("/internal/replicate")
                        && call.address().startsWith(victim.id()));
        script.a.process().coordinator().repair().hintedHandoff().add(victim.id(), hint);
        purge(lock);

        // The former replica receives no ranges, and the node with the hint does not learn of the departure.
        script.cluster
                .network()
                .setInterceptor((from, call, send) ->
                        !List.of("/internal/ping", "/internal/replicate").contains(call.path())
                                || (from.equals(victim.id()) && call.address().startsWith(script.a.id())));
        script.request(
                victim,
                new CoordinatorMessages.Learn(victim.process().topology().leave(NEWCOMER)));
        script.advanceSeconds(30);

        assertThat(victim.process().replicasOf(lock)).contains(victim.id());
        assertThat(script.storedValues(lock)).isEmpty();
    }

    @Test
    void member_that_gained_keys_is_asked_although_a_change_of_address_has_undone_the_departure() {
        bootstrap("{}");
        SimNode leaver = script.b;
        Topology initial = script.a.process().topology();
        Ring shrunken =
                layout().ring().placement().ring(0, initial.leave(leaver.id()).ringMembers());
        String gained = findKey(
                "gained",
                key -> !replicates(victim, key)
                        && shrunken.replicas(key).nodes().contains(victim.id()));
        SimNode unaware = script.c;
        unaware.kill();
        leaver.kill();
        script.request(script.a, new CoordinatorMessages.Leave(leaver.id(), true));
        script.advanceSeconds(5);
        assertThat(replicates(victim, gained)).isTrue();
        victim.kill();
        Member member = initial.find(leaver.id()).orElseThrow();
        Topology moved = initial.move(new Member(member.id(), "elsewhere:1")).move(member);

        script.request(script.a, new CoordinatorMessages.Learn(moved));
        script.advanceSeconds(5);
        unaware.start();
        script.advanceSeconds(10);

        assertThat(unaware.process().topology().isMember(leaver.id())).isTrue();
        assertThat(unaware.process().coordinator().formerReplicas().holders().of(gained))
                .contains(victim.id());
    }

    @Test
    void member_that_missed_the_purge_cannot_vouch_for_old_files() {
        bootstrap("{}");
        String key = unrelatedKey("key");
        script.put(key, "v");
        script.advanceSeconds(1);
        victim.kill();
        Map<String, byte[]> files = script.a.copyFiles();
        purge(key);
        script.a.kill();
        script.a.restore(files, false);
        List<SimNode> witnesses = script.cluster.running();
        witnesses.forEach(SimNode::losePower);

        script.a.start();
        victim.start();
        script.advanceSeconds(5);

        assertThat(script.a.process().coordinator().members().readGate().refusal(key))
                .as("the refusal to serve its old files")
                .isPresent();
        script.start(witnesses.toArray(SimNode[]::new));
        script.advanceSeconds(15);
        assertThat(script.storedValues(key)).isEmpty();
    }

    @Test
    void nothing_is_purged_while_enough_members_are_cut_off_to_vouch_for_old_files() {
        bootstrap("{}");
        String key = unrelatedKey("key");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        script.advanceSeconds(1);
        script.cluster.running().stream()
                .filter(node -> !replicates(node, key))
                .forEach(node -> script.setPartitioned(script.a, node, true));
        script.delete(key);

        script.advanceSeconds(60);

        assertThat(script.isPurged(key)).isFalse();
    }

    @Test
    void former_replica_on_files_from_before_its_cleanup_is_asked_again() {
        bootstrap("{}");
        String lost = keyLostBy(victim);
        script.put(lost, "v");
        script.join();
        script.start();
        script.advanceSeconds(4);
        Map<String, byte[]> files = victim.copyFiles();
        assertThat(victim.storedRecord(lost)).isNotNull();
        script.awaitCleanupReports();
        victim.kill();
        victim.restore(files, false);
        script.start(victim);
        victim.kill();

        script.delete(lost);
        script.advanceSeconds(90);
        script.start(victim);
        script.advanceSeconds(30);

        assertThat(script.storedValues(lost)).isEmpty();
    }
}
