package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.peer.Wire;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks when the space of expired values and tombstones is reclaimed, and that an early purge resurrects nothing. */
@Tag("medium")
class PurgeSchedulesTest {
    private static final String TEN_DAYS = "{'tombstones':{'keepSeconds':864000}}";
    private static final MemorySettings SMALL_MEMORY = new MemorySettings(20_000, 1 << 20, 0, 0, 2_048);
    private static final String LONG_KEY = "k".repeat(400);

    @ParameterizedTest
    @CsvSource({"MEMORY, lww", "DISK, lww", "MEMORY, siblings", "DISK, siblings"})
    void expired_value_is_freed_whatever_came_before_although_a_member_is_down(EngineType engine, String policy) {
        PurgeScript script = new PurgeScript(engine, "{'conflicts':'" + policy + "'}");
        script.put("patched", "v");
        script.put("replaced", "lasting");
        script.write("shortened", "v", PurgeScript.ttl(RequestOptions.NONE, 9_000));
        script.delete("evicted");
        script.c.kill();
        script.expire("patched", 1);
        script.expire("shortened", 1);
        script.write("replaced", "v", PurgeScript.ttl(RequestOptions.NONE, 1));
        script.write("evicted", "v", PurgeScript.ttl(RequestOptions.NONE, 1));
        script.advanceSeconds(2);
        Record unswept = script.a.storedRecord("patched");

        new PurgeFinalChecks(script.cluster).check(List.of(script.a, script.b));

        script.request(script.a, new StorageMessages.Merge(List.of(unswept)));
        assertThat(script.a.process().storage().keyCount()).isEqualTo(policy.equals("lww") ? 0 : 1);
        script.startAll();
        script.awaitWithin(60, "the stale replica has caught up", () -> script.storedValues("patched")
                .isEmpty());
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void receipts_are_stripped_once_no_request_can_be_retried(EngineType engine) {
        PurgeScript script =
                new PurgeScript(engine, "{'tombstones':{'keepSeconds':0},'quorum':{'maxTimeoutMs':30000}}");
        for (String client : List.of("one", "other")) {
            WriteId id = new WriteId(HybridTimestamp.ofMillis(script.a.clock().wallMillis()), client);
            script.write("key", "v", RequestOptions.NONE.with(RequestFields.ID, id));
        }

        script.advanceSeconds(34);
        assertThat(script.cluster.nodes()).allMatch(node -> Receipts.areWorthStripping(node.storedState("key")));
        script.advanceSeconds(12);

        assertThat(script.cluster.nodes()).noneMatch(node -> Receipts.areWorthStripping(node.storedState("key")));
        assertThat(script.storedValues("key")).hasSize(3);
    }

    /** Fills the memory with tombstones by deleting keys that never existed, and returns the first refusal. */
    private static Throwable fill(PurgeScript script) {
        return IntStream.range(0, 200)
                .mapToObj(i -> script.tryWrite(script.a, LONG_KEY + i, null, RequestOptions.NONE))
                .filter(Future::failed)
                .map(Future::cause)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void tombstones_are_purged_within_three_minutes_by_default_when_memory_is_full() {
        PurgeScript script = new PurgeScript(
                EngineType.MEMORY,
                SMALL_MEMORY,
                "{'tombstones':{'keepSeconds':864000},'quorum':{'maxTimeoutMs':30000},'clock':{'maxSkewMs':10000}}");
        assertThat(fill(script)).hasMessageContaining("more memory");

        script.advanceSeconds(130);
        assertThat(script.isPurged(LONG_KEY + 0)).isFalse();
        script.advanceSeconds(30);

        assertThat(script.cluster.nodes())
                .allMatch(node -> node.process().storage().isEmpty());
        script.put("login", "v");
    }

    @Test
    void tombstones_are_purged_early_only_once_the_disk_is_nearly_full() {
        PurgeScript script = new PurgeScript(
                EngineType.DISK, "{'tombstones':{'keepSeconds':864000},'limits':{'diskReserveBytes':1000000}}");
        script.delete("key");
        script.advanceSeconds(40);
        assertThat(script.isPurged("key")).isFalse();

        script.b.disk().setCapacity(script.b.disk().usedBytes() + 900_000);
        script.delete("other");

        script.awaitWithin(30, "the purge", () -> script.isPurged("key"));
    }

    @Test
    void tombstones_that_are_kept_forever_stay_when_memory_is_full() {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, SMALL_MEMORY, "{'tombstones':{'keepSeconds':0}}");
        fill(script);
        script.advanceSeconds(40);

        assertThat(script.isPurged(LONG_KEY + 0)).isFalse();
    }

    @Test
    void refusal_names_the_member_that_prevents_the_purge() {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, SMALL_MEMORY, PurgeScript.withoutExclusions(TEN_DAYS));
        script.c.kill();
        fill(script);
        script.advanceSeconds(40);

        assertThat(assertFailed(script.tryWrite(script.a, "login", "v", RequestOptions.NONE)))
                .hasMessageContaining(
                        "Some of that space might not be reclaimed until you start or remove the node that is down: node3")
                .hasMessageContaining("delete large values")
                .hasMessageNotContaining("delete keys");
    }

    @Test
    void tombstone_stays_while_a_value_that_it_replaced_late_may_be_in_flight() {
        PurgeScript script = new PurgeScript(
                EngineType.MEMORY,
                SMALL_MEMORY,
                "{'tombstones':{'keepSeconds':864000},'quorum':{'maxTimeoutMs':10000}}");
        script.put("key", "v");
        // Wait out the anti-entropy run that follows startup, which would repair the replica.
        script.advanceSeconds(25);
        script.cluster.network().setInterceptor((from, call, send) -> isReplicationTo(script.c, call));
        script.delete("key");
        fill(script);
        script.advanceSeconds(30);
        Record read = script.c.storedRecord("key");
        assertThat(read.versioned().values()).hasSize(1);
        script.cluster.network().setInterceptor((from, call, send) -> false);

        script.advanceSeconds(40);
        script.request(script.a, new StorageMessages.Merge(List.of(read)));

        assertThat(script.storedValues("key")).isEmpty();
    }

    private static boolean isReplicationTo(SimNode node, Wire.Call call) {
        return call.path().equals("/internal/replicate") && call.address().startsWith(node.id());
    }

    @Test
    void tombstone_stays_while_a_hint_holds_its_value() {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, SMALL_MEMORY, TEN_DAYS);
        script.cluster
                .network()
                .setInterceptor((from, call, send) -> from.equals(script.b.id()) && isReplicationTo(script.c, call));
        script.write(script.b, "key", "v", RequestOptions.NONE);
        script.delete("key");
        fill(script);
        script.awaitWithin(90, "other tombstones are purged", () -> script.isPurged(LONG_KEY + 0));

        script.cluster.network().setInterceptor((from, call, send) -> false);
        script.advanceSeconds(10);

        assertThat(script.storedValues("key")).isEmpty();
    }

    @Test
    void node_that_has_left_cannot_undo_an_early_purge() {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, SMALL_MEMORY, TEN_DAYS);
        script.put("key", "v");
        script.advanceSeconds(1);
        Record kept = script.a.storedRecord("key");
        script.delete("key");
        fill(script);
        script.awaitWithin(60, "the purge", () -> script.isPurged("key"));
        script.a.stop();
        script.advanceSeconds(2);
        script.startAll();

        script.request(script.a, new StorageMessages.MergeOfDeparted(List.of(kept)));

        assertThat(script.storedValues("key")).isEmpty();
    }
}
