package io.kvorum.sim.expiry;

import static io.kvorum.sim.expiry.PurgeScript.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.protocol.InternalHeaders;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After a node has joined a cluster with many records, former replicas must remove the records that they no longer
 * replicate, without losing any.
 */
@Tag("long")
class CleanupSchedulesTest {
    /** The latest record of each key, which all its replicas must have in the end. */
    private final Map<String, Record> expected = new HashMap<>();

    private LargeStore store;
    private PurgeScript script;
    private SimNode newcomer;
    /** The records that the first node has lost to the newcomer. */
    private List<Record> leftovers;

    /** The number of keys that the first node still replicates. */
    private int keptKeys;

    private void join(EngineType engine, int founders) {
        store = new LargeStore(engine, founders, 1);
        script = store.script;
        store.records.forEach(record -> expected.put(record.key(), record));
        List<Record> before = store.replicatedBy(script.a);
        newcomer = script.join();
        script.advanceSeconds(2);
        leftovers = before.stream()
                .filter(record -> !replicas(record).contains(script.a))
                .toList();
        keptKeys = before.size() - leftovers.size();
        assertThat(leftoverCount()).isEqualTo(leftovers.size()).isGreaterThan(20);
    }

    private List<SimNode> replicas(Record record) {
        return script.cluster.running().get(0).process().replicasOf(record.key()).stream()
                .map(script.cluster::node)
                .toList();
    }

    private int leftoverCount() {
        return script.a.process().storage().keyCount() - keptKeys;
    }

    private void await(BooleanSupplier condition) {
        assertThat(script.cluster.time().runUntil(condition, 60 * SECOND)).isTrue();
    }

    private void write(Record old, List<SimNode> nodes) {
        Record next = Versions.after(old, "rewriter@" + old.key().hashCode(), store.nowMillis(), "new");
        expected.put(next.key(), next);
        nodes.forEach(node -> store.inject(node, List.of(next)));
    }

    /** The records that a running node holds although it does not replicate them. */
    private List<Record> surplus() {
        return store.records.stream()
                .filter(record -> script.cluster.running().stream()
                        .anyMatch(node -> !replicas(record).contains(node) && node.storedRecord(record.key()) != null))
                .toList();
    }

    private int totalKeyCount() {
        return script.cluster.running().stream()
                .filter(node -> node.isUp() && !node.process().isReceiving())
                .mapToInt(node -> node.process().storage().keyCount())
                .sum();
    }

    private void awaitCleanup() {
        script.awaitWithin(120, "only replicas hold records", () -> totalKeyCount() == 3 * expected.size());
        assertThat(expected.values()).allSatisfy(record -> assertThat(replicas(record))
                .allSatisfy(node -> assertThat(node.storedRecord(record.key())).isEqualTo(record)));
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void only_records_that_differ_are_handed_over(EngineType engine) {
        join(engine, 3);
        leftovers.subList(0, 10).forEach(record -> write(record, replicas(record)));
        leftovers.subList(10, 15).forEach(record -> write(record, List.of(script.a)));
        write(leftovers.get(15), List.of(script.a, script.b, script.c));
        int fetches = store.mentions("fetch");

        awaitCleanup();

        assertThat(store.mentions("fetch") - fetches).isBetween(3 * 16, LargeStore.KEYS / 8);
    }

    @Test
    void record_that_arrives_after_the_comparison_reaches_the_replicas() {
        join(EngineType.DISK, 3);
        await(() -> leftoverCount() < leftovers.size());

        Record last = leftovers.stream()
                .reduce((one, other) -> one.key().compareTo(other.key()) > 0 ? one : other)
                .orElseThrow();
        assertThat(script.a.storedRecord(last.key())).isEqualTo(last);
        write(last, List.of(script.a));

        awaitCleanup();
    }

    @Test
    void power_loss_during_cleanup_neither_loses_nor_resurrects_a_key() {
        restartDuringCleanup(EngineType.DISK, false);
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, false", "MEMORY, true", "DISK, true"})
    @Tag("full")
    void other_restarts_during_cleanup_neither_lose_nor_resurrect_a_key(EngineType engine, boolean isClean) {
        restartDuringCleanup(engine, isClean);
    }

    private void restartDuringCleanup(EngineType engine, boolean isClean) {
        join(engine, 3);
        await(() -> leftoverCount() < leftovers.size() / 2);
        String deleted = leftovers.stream()
                .map(Record::key)
                .filter(key -> script.a.storedRecord(key) == null)
                .findFirst()
                .orElseThrow();

        if (isClean) {
            script.a.stop();
            await(() -> !script.a.isRunning());
        } else {
            script.a.losePower();
        }
        script.start(script.a);
        assertThat(leftoverCount()).isBetween(1, isClean ? leftovers.size() / 2 : leftovers.size());
        script.delete(deleted);
        expected.remove(deleted);

        awaitCleanup();
        script.awaitWithin(180, "the purge", () -> script.isPurged(deleted));
        script.a.losePower();
        script.start(script.a);
        assertThat(script.storedValues(deleted)).isEmpty();
    }

    @Test
    void replica_that_restarts_during_the_comparison_is_compared_again() {
        join(EngineType.DISK, 3);
        write(leftovers.get(0), List.of(script.a));
        boolean[] isScanning = new boolean[1];
        store.dropFilter = (from, call, send) -> {
            isScanning[0] |= from.equals(script.a.id())
                    && call.path().equals("/internal/bucket-digests")
                    && newcomer.id().equals(call.headers().get(InternalHeaders.RECEIVER));
            return false;
        };
        await(() -> isScanning[0]);

        newcomer.losePower();
        script.advanceSeconds(5);
        assertThat(script.a.storedRecord(leftovers.get(0).key())).isNotNull();
        script.start(newcomer);

        awaitCleanup();
    }

    @Test
    void dead_replica_delays_only_its_own_ranges() {
        join(EngineType.MEMORY, 4);
        SimNode dead = Stream.of(script.b, script.c, script.cluster.nodes().get(3))
                .filter(node -> surplus().stream()
                        .anyMatch(
                                record -> !replicas(record).contains(node) && node.storedRecord(record.key()) == null))
                .findFirst()
                .orElseThrow();
        dead.kill();
        List<Record> before = surplus();

        script.advanceSeconds(25);

        assertThat(surplus())
                .isNotEmpty()
                .hasSizeLessThan(before.size())
                .isEqualTo(before.stream()
                        .filter(record -> replicas(record).contains(dead))
                        .toList());
        script.start(dead);
        awaitCleanup();
    }

    @Test
    void receiving_replica_is_sent_nothing_and_causes_no_scans() {
        join(EngineType.DISK, 3);
        script.awaitWithin(5, "the switch is settled", () -> !newcomer.process().isReceiving());
        newcomer.kill();
        newcomer.wipe();
        store.dropFilter =
                (from, call, send) -> from.equals(newcomer.id()) && call.path().startsWith("/internal/transfer");
        newcomer.start();
        script.advanceSeconds(25);
        Set<String> askedToScan = new HashSet<>();
        script.cluster.onReply((call, reply) -> {
            if (call.path().equals("/internal/bucket-digests") && reply.status() == 200) {
                askedToScan.add(call.headers().get(InternalHeaders.RECEIVER));
            }
        });
        write(
                leftovers.get(0),
                replicas(leftovers.get(0)).stream()
                        .filter(node -> node != newcomer)
                        .toList());

        script.advanceSeconds(45);

        assertThat(leftoverCount()).isEqualTo(leftovers.size());
        assertThat(store.mentions("replicate")).isZero();
        assertThat(askedToScan).isEmpty();
        assertThat(script.cluster.coverage().times("bulk removal")).isZero();
        store.dropFilter = (from, call, send) -> false;
        script.awaitWithin(120, "the cleanup", () -> leftoverCount() == 0);
        awaitCleanup();
    }
}
