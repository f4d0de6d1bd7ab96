package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.Versions;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Purges keep up with a busy cluster. Simulated work takes no time, so a slow network or disk stands in for the queues
 * that clients fill: each step of a purge is slow, and only larger steps make it faster.
 */
@Tag("long")
class BusyPurgeSchedulesTest {
    private static final String SETTINGS = "{'tombstones':{'keepSeconds':864000},'quorum':{'peerTimeoutMs':1000}}";

    /** The default sizes of a group commit. Those of the simulation would limit the sweep before its steps do. */
    private static final String LARGE_COMMITS =
            "{'limits':{'valueBytes':16384,'batchRecords':1024,'batchBytes':1048576},'wal':{'segmentBytes':8388608}}";

    private static final int KEYS = 3_000;
    private static final long TTL_MILLIS = 30_000;

    private PurgeScript script;

    /** Each stored record gets a writer of its own, because a dot must never name two values. */
    private int writers;

    private long now() {
        return script.a.clock().wallMillis();
    }

    private Record plain(String key) {
        return Versions.expiring(key, "writer@" + Integer.toHexString(++writers), now(), "v", TTL_MILLIS);
    }

    private Record reserved(String key) {
        Sibling value = plain(key).versioned().last();
        return Record.of(key, Versioned.empty().afterRound(value.timestamp(), value));
    }

    /** What a conditional write leaves whose proposer died. */
    private Record promised(String key) {
        return Record.of(key, Versioned.empty().promising(HybridTimestamp.ofMillis(now())));
    }

    private List<String> store(List<SimNode> nodes, String prefix, int count, Function<String, Record> record) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        for (int from = 0; from < count; from += 100) {
            List<Record> batch = keys.subList(from, Math.min(count, from + 100)).stream()
                    .map(record)
                    .toList();
            nodes.forEach(node -> assertThat(script.request(node, new StorageMessages.Receive(batch))
                            .result()
                            .failures())
                    .containsOnly(Optional.empty()));
        }
        return keys;
    }

    private List<String> storeOnAll(String prefix, int count, Function<String, Record> record) {
        return store(script.cluster.running(), prefix, count, record);
    }

    private void slowNetwork(long roundTripMillis) {
        script.cluster.network().addRoundTrip(TimeUnit.MILLISECONDS.toNanos(roundTripMillis));
    }

    /** Measures from the first key that node a is done with, and so leaves out the wait for a scan. */
    private void assertAllFollowWithin(int seconds, List<String> keys, Predicate<Versioned> isDone) {
        script.awaitWithin(
                120, "the first key", () -> keys.stream().anyMatch(key -> isDone.test(script.a.storedState(key))));
        script.awaitWithin(
                seconds, "all keys", () -> keys.stream().allMatch(key -> isDone.test(script.a.storedState(key))));
    }

    @ParameterizedTest
    @EnumSource
    void reserved_keys_are_purged_in_large_steps(EngineType engine) {
        script = new PurgeScript(engine, SETTINGS);
        List<String> keys = storeOnAll("rate:", KEYS, this::promised);
        slowNetwork(150);

        assertAllFollowWithin(10, keys, Versioned::isEmpty);
    }

    @ParameterizedTest
    @EnumSource
    void plain_keys_are_purged_without_rests(EngineType engine) {
        script = new PurgeScript(engine, SETTINGS);
        List<String> keys = storeOnAll("session:", KEYS, this::plain);
        slowNetwork(100);

        assertAllFollowWithin(20, keys, Versioned::isEmpty);
    }

    @Test
    void values_of_reserved_keys_are_freed_many_to_an_fsync() {
        script = new PurgeScript(EngineType.DISK, LARGE_COMMITS);
        List<String> keys = storeOnAll("charge:", KEYS, this::reserved);
        script.a.throttleDisk(TimeUnit.MILLISECONDS.toNanos(400));

        assertAllFollowWithin(20, keys, state -> !state.hasValue());
    }

    /** A live value that two clients have written with ids. Stripping its receipts writes the value again. */
    private Record largeWithReceipts(String key) {
        Sibling value = Versions.expiring(
                        key, "writer@" + Integer.toHexString(++writers), now(), "v".repeat(10_000), 3_600_000)
                .versioned()
                .last();
        Receipts receipts = Receipts.of(Versioned.empty(), 0);
        receipts.acknowledge(1, value.timestamp());
        receipts.acknowledge(2, value.timestamp());
        return Record.of(key, receipts.attachTo(Versioned.empty().afterRound(value.timestamp(), value), 0));
    }

    @Test
    void sweep_that_is_behind_does_not_fill_the_write_queue_with_large_values() {
        script = new PurgeScript(EngineType.MEMORY, new MemorySettings(16 << 20, 6 << 20, 0), LARGE_COMMITS);
        List<String> keys = store(List.of(script.a), "session:", 500, this::largeWithReceipts);

        assertSucceeded(
                script.request(script.a, new StorageMessages.DropExpiredValues(Expired.RECEIPTS, now(), null, 8)));

        assertThat(keys).anyMatch(key -> !Receipts.areWorthStripping(script.a.storedState(key)));
    }

    @Test
    void key_that_only_one_replica_holds_is_purged_while_the_replicas_take_turns() {
        script = new PurgeScript(EngineType.MEMORY, SETTINGS);
        slowNetwork(150);
        keepBehind("before:", 40);

        List<String> keys = store(List.of(script.a), "lonely:", 40, this::promised);
        keepBehind("after:", 4 * 60);

        assertThat(keys).allMatch(script::isPurged);
    }

    /**
     * Gives node a more keys between two scans than a page holds. A scan reads its first page before it can fall behind,
     * so only the later pages are divided among the replicas.
     */
    private void keepBehind(String prefix, int seconds) {
        for (int second = 0; second < seconds; second += 2) {
            store(List.of(script.a), prefix + second + ":", 300, this::promised);
            script.advanceSeconds(2);
        }
    }

    @Test
    void nodes_say_how_long_they_last_without_a_replica_and_purge_once_it_is_removed() {
        script = new PurgeScript(
                EngineType.MEMORY,
                new MemorySettings(1 << 20, 1 << 20, 0, 0, 2_048),
                PurgeScript.withoutExclusions(SETTINGS));
        script.c.disableAutoRestart();
        script.c.kill();

        for (int minute = 0; minute < 6; minute++) {
            script.write("charge:" + minute, "v", PurgeScript.ttl(PurgeScript.IF_ABSENT, 1));
            storeOnAll("rate:" + minute + ":", 100, this::promised);
            script.advanceSeconds(60);
        }

        assertThat(script.cluster.coverage().times("filling up while a member is down"))
                .isEqualTo(2);
        assertThat(script.isPurged("charge:0")).isFalse();
        script.request(script.a, new CoordinatorMessages.Leave(script.c.id(), true));
        script.awaitWithin(300, "the purge", () -> script.isPurged("charge:0") && script.isPurged("rate:0:0"));
    }
}
