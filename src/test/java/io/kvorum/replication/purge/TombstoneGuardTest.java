package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages.Look;
import io.kvorum.bus.StorageMessages.Merge;
import io.kvorum.bus.StorageMessages.Purge;
import io.kvorum.bus.StorageMessages.RaiseLevel;
import io.kvorum.bus.StorageMessages.Remove;
import io.kvorum.bus.StorageMessages.TakeSnapshot;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.storage.StorageService;
import io.kvorum.replication.Retention;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.replication.quarantine.IncarnationAdvance;
import io.kvorum.storage.StoragePorts;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What speaks against removing a tombstone, on a disk that works when it is told to. */
class TombstoneGuardTest {
    private static final Retention RETENTION = new Retention(1_000_000, 1_000, 100, 0);

    private final VirtualTime time = new VirtualTime();
    private final ManualBackground disk = new ManualBackground();
    private final long longAgo = time.clock().wallMillis();
    private StorageService storage;

    @BeforeEach
    void a_node_has_run_for_long_enough() {
        KvorumConfig config = Configs.of(
                "wal.segmentBytes=160000",
                "limits.batchBytes=160000",
                "limits.valueBytes=20000",
                "limits.diskReserveBytes=0");
        Future<StorageService> opened = StorageService.open(
                new StoragePorts(new FaultyDisk(), disk, time.clock(), time.scheduler(), new SeededEntropy(1)),
                NodeOptions.storage(config, config::conflicts, false),
                RETENTION,
                new StorageMeters(new SimpleMeterRegistry(), time.clock(), failure -> {}));
        settle();
        storage = opened.result();
        storage.handle(new RaiseLevel(Level.OLDEST.number()));
        settle();
        time.clock().advanceMillis(RETENTION.keepMillis());
    }

    private void settle() {
        while (disk.runOne()) {
            time.runDue();
        }
    }

    private void merge(Record record) {
        storage.handle(new Merge(List.of(record)));
    }

    private RecordDigest digest(String key) {
        return storage.handle(new Look(key, Long.MAX_VALUE, true)).result().digest();
    }

    private List<Boolean> purge(String key) {
        return storage.handle(new Purge(new PurgeRequest(List.of(new Tombstone(key, digest(key), longAgo)), true)))
                .result();
    }

    @Test
    void tombstones_have_the_next_snapshot_taken_although_none_is_due_and_begin_none() {
        for (int i = 0; i < 12; i++) {
            merge(Versions.first("large" + i, "node2@1", longAgo, "x".repeat(15_000)));
        }
        merge(Versions.first("given", "node2@1", longAgo, "v"));
        settle();
        storage.handle(new TakeSnapshot());
        settle();
        merge(Versions.first("deleted", "node2@1", longAgo, null));
        settle();
        storage.handle(new Remove("given", digest("given"), () -> true));
        time.clock().advanceMillis(RETENTION.underWayMillis());
        storage.handle(new TakeSnapshot());
        assertThat(disk.pendingTasks()).as("none is due").isZero();

        assertThat(purge("deleted")).isNull();
        assertThat(disk.pendingTasks()).isZero();
        storage.handle(new TakeSnapshot());
        settle();

        assertThat(purge("deleted")).isEqualTo(List.of(true));
    }

    @Test
    void a_snapshot_that_was_begun_before_a_record_was_given_away_may_have_it() {
        merge(Versions.first("given", "node2@1", longAgo, "v"));
        merge(Versions.first("deleted", "node2@1", longAgo, null));
        settle();
        storage.handle(new TakeSnapshot());
        storage.handle(new Remove("given", digest("given"), () -> true));
        storage.handle(new TakeSnapshot());
        settle();
        time.clock().advanceMillis(RETENTION.underWayMillis());

        assertThat(purge("deleted")).isNull();
        storage.handle(new TakeSnapshot());
        settle();

        assertThat(purge("deleted")).isEqualTo(List.of(true));
    }

    @Test
    void repeat_of_a_write_to_another_key_holds_no_purge_up() {

        merge(Versions.first("deleted", "node2@1", longAgo, null));
        merge(Versions.first("busy", "node2@1", longAgo, "v"));
        settle();

        merge(Record.of(
                "busy",
                Versioned.barringRoundsUpTo(
                        HybridTimestamp.ofMillis(time.clock().wallMillis()))));
        settle();

        assertThat(purge("deleted")).isEqualTo(List.of(true));
    }

    @Test
    void what_was_replaced_is_read_until_the_disk_has_what_replaced_it() {
        merge(Versions.first("deleted", "node2@1", longAgo, "v"));
        settle();
        merge(Versions.first("deleted", "node3@1", longAgo + 1, null));
        time.clock().advanceMillis(RETENTION.underWayMillis());
        settle();

        assertThat(purge("deleted")).isNull();
        time.clock().advanceMillis(IncarnationAdvance.LAG_MILLIS);

        assertThat(purge("deleted")).isEqualTo(List.of(true));
    }
}
