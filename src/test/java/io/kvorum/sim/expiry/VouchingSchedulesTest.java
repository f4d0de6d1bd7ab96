package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.testing.Versions;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restarted node serves its data only after other members vouch that its files are not outdated. The tests check
 * which members it needs for that in a cluster of six.
 */
@Tag("long")
class VouchingSchedulesTest {
    private PurgeScript script;
    private SimNode fourth;
    private SimNode fifth;
    private SimNode sixth;

    /** A key whose replicas are a, b and c. */
    private String key;

    private void bootstrap(String settings) {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 6, 0, settings);
        fourth = script.cluster.node("node4");
        fifth = script.cluster.node("node5");
        sixth = script.cluster.node("node6");
        script.awaitCleanupReports();
        key = findKey(ids -> ids.containsAll(List.of(script.a.id(), script.b.id(), script.c.id())));
    }

    private String findKey(Predicate<List<String>> replicasMatch) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(candidate -> replicasMatch.test(script.a.process().replicasOf(candidate)))
                .findFirst()
                .orElseThrow();
    }

    private boolean refusesReads(SimNode node) {
        return node.process().coordinator().members().readGate().refusal(key).isPresent();
    }

    private Map<String, byte[]> filesFromBeforePurge() {
        script.put(key, "v");
        script.advanceSeconds(1);
        Map<String, byte[]> files = script.a.copyFiles();
        script.delete(key);
        script.awaitWithin(150, "the purge", () -> script.isPurged(key));
        return files;
    }

    @ParameterizedTest
    @ValueSource(strings = {"lww", "siblings"})
    void key_is_served_after_a_power_cut_as_soon_as_a_quorum_of_its_replicas_is_back(String policy) {
        bootstrap("{'conflicts':'" + policy + "'}");
        script.write(key, "v", policy.equals("lww") ? PurgeScript.IF_ABSENT : RequestOptions.NONE);
        script.advanceSeconds(1);
        script.cluster.running().forEach(SimNode::losePower);

        script.a.start();
        script.b.start();
        script.advanceSeconds(5);

        long deadline = script.cluster.time().nowNanos() + 2 * PurgeScript.SECOND;
        Future<ReadAnswer> read = script.request(
                script.a, new CoordinatorMessages.Read(new ReadRequest(key, RequestOptions.NONE, deadline)));
        assertSucceeded(read);
        assertThat(Versions.text(read.result().versioned())).isEqualTo("v");
        script.write(key, "w", policy.equals("lww") ? PurgeScript.IF_PRESENT : RequestOptions.NONE);
    }

    @Test
    void key_is_not_purged_while_one_of_its_replicas_could_vouch_for_the_old_files_of_another() {
        bootstrap("{}");
        script.write(key, "v", PurgeScript.IF_ABSENT);
        script.setPartitioned(script.a, script.b, true);
        script.delete(key);

        script.advanceSeconds(60);

        assertThat(script.isPurged(key)).isFalse();
    }

    @Test
    void members_that_missed_the_purge_cannot_vouch_in_a_cluster_that_has_shrunk_although_the_node_restarts() {
        bootstrap("{}");
        fifth.kill();
        sixth.kill();
        Map<String, byte[]> files = filesFromBeforePurge();
        script.a.kill();
        script.start(fifth, sixth);
        script.request(script.b, new CoordinatorMessages.Leave(fourth.id(), true));
        script.advanceSeconds(10);
        List<SimNode> witnesses = List.of(script.b, script.c, fourth);
        witnesses.forEach(witness -> script.setPartitioned(script.a, witness, true));
        script.a.restore(files, false);

        for (int start = 1; start <= 2; start++) {
            script.a.start();
            script.advanceSeconds(5);
            assertThat(refusesReads(script.a))
                    .as("the refusal at start %d", start)
                    .isTrue();
            script.a.kill();
        }

        script.cluster.network().healAll();
        script.start(script.a);
        script.advanceSeconds(15);
        assertThat(script.storedValues(key)).isEmpty();
    }

    @Test
    void node_that_stops_right_after_saving_a_later_member_list_still_doubts_its_files() {
        bootstrap("{}");
        fifth.kill();
        sixth.kill();
        Map<String, byte[]> files = filesFromBeforePurge();
        script.a.kill();
        script.start(fifth, sixth);
        script.request(script.b, new CoordinatorMessages.Leave(fourth.id(), true));
        script.advanceSeconds(10);
        script.a.restore(files, false);
        startWithLaterListAndNoVoucher();
        script.a.losePower();

        Stream.of(fifth, sixth).forEach(skipped -> script.setPartitioned(script.a, skipped, false));
        script.a.start();
        script.advanceSeconds(5);

        assertThat(refusesReads(script.a))
                .as("the refusal to serve its old files")
                .isTrue();
        script.cluster.network().healAll();
        script.start();
        script.advanceSeconds(15);
        assertThat(script.storedValues(key)).isEmpty();
    }

    @Test
    void doubt_that_was_saved_with_a_later_member_list_ends_when_the_members_vouch() {
        bootstrap("{}");
        script.a.kill();
        script.request(script.b, new CoordinatorMessages.Leave(fourth.id(), true));
        script.advanceSeconds(10);
        startWithLaterListAndNoVoucher();
        script.cluster.network().healAll();
        script.start();
        long checks = script.cluster.coverage().times("old files checked");

        script.a.losePower();
        script.start(script.a);

        assertThat(script.cluster.coverage().times("old files checked")).isEqualTo(checks);
    }

    private void startWithLaterListAndNoVoucher() {
        script.cluster.running().forEach(other -> script.setPartitioned(script.a, other, true));
        script.a.start();
        script.awaitWithin(30, "the start", script.a::isUp);
        assertSucceeded(script.request(
                script.a, new CoordinatorMessages.Learn(script.b.process().topology())));
    }

    @Test
    void check_of_old_files_needs_no_unrelated_member_although_the_replicas_have_restarted() {
        bootstrap("{}");
        sixth.kill();
        Map<String, byte[]> files = filesFromBeforePurge();
        // A crash would bring the tombstone back, which needs no witness.
        Stream.of(script.a, script.b, script.c).forEach(SimNode::stop);
        script.advanceSeconds(2);
        script.a.restore(files, false);
        script.start(script.b, script.c);
        // Whether these two check their own files depends on the order of their first pings.
        long checks = script.cluster.coverage().times("old files checked");

        script.a.start();
        script.advanceSeconds(2);
        script.awaitWithin(30, "the end of the check", () -> !refusesReads(script.a));

        assertThat(script.storedValues(key)).isEmpty();
        assertThat(script.cluster.coverage().times("old files checked")).isEqualTo(checks + 1);
        assertThat(script.a.copyFiles().keySet()).anyMatch(file -> file.startsWith("set-aside-"));
        assertThat(script.b
                        .process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .hasHeardAll())
                .isFalse();
    }

    @Test
    void all_tombstones_are_held_back_while_a_check_of_old_files_waits_for_a_dead_replica() {
        bootstrap("{}");
        String other = findKey(
                ids -> ids.contains(script.b.id()) && !ids.contains(script.a.id()) && !ids.contains(script.c.id()));
        Map<String, byte[]> files = filesFromBeforePurge();
        script.c.kill();
        script.a.kill();
        script.a.restore(files, false);
        script.a.start();
        script.advanceSeconds(5);

        script.write(script.b, other, null, RequestOptions.NONE);
        script.advanceSeconds(90);

        assertThat(script.b.process().coordinator().purges().heldBackBytes())
                .isEqualTo(script.b.storedRecord(other).line().length);
    }
}
