package io.kvorum.sim.expiry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.replication.members.Members;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node restarts on outdated files with many records, of which few have changed since. Checking them against the other
 * replicas must be cheap, and must not resurrect purged keys.
 */
@Tag("long")
class LargeOldFilesTest {
    private static final int FEW = LargeStore.KEYS / 10;

    private LargeStore store;
    private PurgeScript script;
    private Map<String, byte[]> backupOfA;
    private Map<String, byte[]> backupOfB;
    private List<String> purged;

    private void backUpThenPurge(EngineType engine, int nodes) {
        store = new LargeStore(engine, nodes, 0);
        script = store.script;
        script.advanceSeconds(4);
        backupOfA = script.a.copyFiles();
        backupOfB = script.b.copyFiles();
        List<String> keys =
                store.replicatedBy(script.b).stream().map(Record::key).toList();
        purged = keys.subList(0, 5);
        purged.forEach(script::delete);
        keys.subList(5, 10).forEach(key -> script.put(key, "new"));
        script.awaitWithin(150, "the purge", () -> purged.stream().allMatch(script::isPurged));
    }

    private static void restartFrom(SimNode node, Map<String, byte[]> files) {
        node.kill();
        node.restore(files, false);
        node.start();
    }

    private static boolean isChecking(SimNode node) {
        return node.isUp() && members(node).incarnationMonitor().incarnations().isQuarantined();
    }

    private static Members members(SimNode node) {
        return node.process().coordinator().members();
    }

    /** Waits for the node to check its files, and returns how many keys were fetched meanwhile. */
    private int awaitCheck(SimNode node) {
        int before = store.mentions("fetch");
        assertThat(script.cluster.time().runUntil(() -> isChecking(node), 5 * PurgeScript.SECOND))
                .isTrue();
        assertThat(script.cluster.time().runUntil(() -> !isChecking(node), 60 * PurgeScript.SECOND))
                .isTrue();
        return store.mentions("fetch") - before;
    }

    private void assertNothingResurrected() {
        assertThat(purged)
                .allSatisfy(key -> assertThat(script.storedValues(key)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, 3", "DISK, 5"})
    void check_asks_only_about_records_that_differ(EngineType engine, int nodes) {
        backUpThenPurge(engine, nodes);

        restartFrom(script.b, backupOfB);

        assertThat(awaitCheck(script.b)).isBetween(10, FEW);
        assertNothingResurrected();
        assertThat(script.b.process().storage().keyCount())
                .isEqualTo(store.replicatedBy(script.b).size() - purged.size());
    }

    @Test
    void restarts_of_either_side_during_the_check_let_no_purged_value_return() {
        backUpThenPurge(EngineType.DISK, 3);
        restartFrom(script.b, backupOfB);

        for (SimNode node : List.of(script.a, script.b)) {
            long scans = script.cluster.calls("bucket-digests");
            script.cluster
                    .time()
                    .runUntil(() -> script.cluster.calls("bucket-digests") > scans, 20 * PurgeScript.SECOND);
            assertThat(isChecking(script.b)).isTrue();
            node.losePower();
            node.start();
        }

        assertThat(awaitCheck(script.b)).isLessThan(FEW);
        assertNothingResurrected();
    }

    @Test
    void tombstone_of_an_earlier_check_is_not_mistaken_for_its_value() {
        backUpThenPurge(EngineType.MEMORY, 3);
        restartFrom(script.b, backupOfB);
        awaitCheck(script.b);
        List<Record> tombstones = purged.stream().map(script.b::storedRecord).toList();
        List.of(script.a, script.c).forEach(node -> store.inject(node, tombstones));
        // A transfer would also bring the tombstones.
        store.dropFilter = (from, call, send) -> call.path().startsWith("/internal/transfer");

        restartFrom(script.b, backupOfB);
        awaitCheck(script.b);

        assertNothingResurrected();
    }

    @Test
    void files_of_level_6_are_checked_one_by_one_although_the_level_rose_before_a_restart() {
        backUpThenPurge(EngineType.MEMORY, 3);
        backupOfB = new TreeMap<>(backupOfB);
        backupOfB.put(
                "levels.json",
                (new String(
                                        Levels.of(script.b.id(), new SpokenLevels(6, 6, 6, 6))
                                                .toJson(),
                                        UTF_8) + "\n")
                        .getBytes(UTF_8));
        store.dropFilter =
                (from, call, send) -> from.equals(script.b.id()) && call.path().matches("/internal/(transfer|fetch).*");
        restartFrom(script.b, backupOfB);
        script.advanceSeconds(3);
        assertThat(script.b).matches(LargeOldFilesTest::isChecking);
        assertThat(members(script.b).levels().isReached(Level.OLDEST)).isTrue();
        List<Record> unmarkedTombstones = purged.stream()
                .map(key -> Record.of(key, script.b.storedState(key).withoutValues(any -> true)))
                .toList();
        List.of(script.a, script.c).forEach(node -> store.inject(node, unmarkedTombstones));

        script.b.losePower();
        store.dropFilter = (from, call, send) -> call.path().startsWith("/internal/transfer");
        script.b.start();
        awaitCheck(script.b);

        assertNothingResurrected();
        assertThat(members(script.b).incarnationMonitor().incarnations().uncheckedLevel())
                .isZero();
    }

    @Test
    void matching_digests_from_another_outdated_node_do_not_end_the_check() {
        backUpThenPurge(EngineType.MEMORY, 3);
        store.dropFilter = (from, call, send) -> call.path().equals("/internal/horizon")
                && script.c.id().equals(call.headers().get(InternalHeaders.RECEIVER));
        restartFrom(script.a, backupOfA);
        restartFrom(script.b, backupOfB);

        script.advanceSeconds(20);

        assertThat(List.of(script.a, script.b)).allMatch(LargeOldFilesTest::isChecking);
        store.dropFilter = (from, call, send) -> false;
        assertThat(awaitCheck(script.b)).as("once the third replica reports").isLessThan(FEW);
    }
}
