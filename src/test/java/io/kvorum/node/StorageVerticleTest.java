package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.AwaitDurable;
import io.kvorum.bus.StorageMessages.Fetch;
import io.kvorum.bus.StorageMessages.Found;
import io.kvorum.bus.StorageMessages.Look;
import io.kvorum.bus.StorageMessages.Looked;
import io.kvorum.bus.StorageMessages.Merge;
import io.kvorum.bus.StorageMessages.MergeOfDeparted;
import io.kvorum.bus.StorageMessages.MergeResults;
import io.kvorum.bus.StorageMessages.Purge;
import io.kvorum.bus.StorageMessages.Remove;
import io.kvorum.bus.StorageMessages.TakeSnapshot;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.bus.StorageMessages.Write;
import io.kvorum.bus.VertxBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.meters.DiskMeters;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.port.Tables;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.storage.StorageParsers;
import io.kvorum.storage.engine.Appended;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class StorageVerticleTest {
    private static final long TIMEOUT_MILLIS = 20_000;
    private static final long KEEP_MILLIS = 864_000_000;
    private static final long MAX_SKEW_MILLIS = 10_000;
    /** Four times quorum.maxTimeoutMs and clock.maxSkewMs. */
    private static final long UNDER_WAY_MILLIS = 130_000;

    private static final String WORTH_A_SNAPSHOT = "v".repeat(2_000_000);

    private final ManualClock clock = new ManualClock();
    private final FaultyDisk disk = new FaultyDisk();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private Vertx vertx;
    private NodeBus bus;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        bus = new NodeBus(new VertxBus(vertx), "node1");
        KvorumConfig config = Configs.of("limits.diskReserveBytes=0", "limits.batchRecords=1");
        await(vertx.deployVerticle(new StorageVerticle(
                NodeOptions.storage(config, config::conflicts, false),
                NodeOptions.retention(config),
                (loop, owner) -> disk,
                Tables.NONE,
                clock,
                new SeededEntropy(1),
                new StorageMeters(registry, clock, failure -> {}),
                new DiskMeters(registry, disk, () -> 0, 0))));
    }

    private void write(String text) {
        Appended written = await(bus.ask(new Write("k", Value.text(text), null), TIMEOUT_MILLIS));
        await(bus.ask(new AwaitDurable("k", written.sequence()), TIMEOUT_MILLIS));
    }

    private void takeSnapshot() {
        await(bus.ask(new TakeSnapshot(), TIMEOUT_MILLIS));
    }

    private double snapshotAge() {
        return registry.get("kvorum.snapshot.age").gauge().value();
    }

    @Test
    void of_records_that_came_together_each_is_told_whether_the_disk_had_room_for_it() {
        write("first");
        disk.setCapacity(disk.usedBytes() + 1_000_000);
        List<Record> records = List.of(
                Versions.first("small", "node2@1", 1, "x"),
                Versions.first("large", "node2@1", 2, "x".repeat(3_000_000)));
        MergeResults results = await(bus.ask(new Merge(records), TIMEOUT_MILLIS));
        assertThat(results.failures().get(0)).isEmpty();
        assertThat(results.failures().get(1).orElseThrow().code()).isEqualTo(FailureCode.DISK_FULL);
    }

    private void delete(String key) {
        Appended written = await(bus.ask(new Write(key, null, null), TIMEOUT_MILLIS));
        await(bus.ask(new AwaitDurable(key, written.sequence()), TIMEOUT_MILLIS));
    }

    private Tombstone tombstone(String key) {
        Looked look = look(key, Long.MAX_VALUE);
        return new Tombstone(
                key, look.digest(), look.record().versioned().maxTimestamp().millis());
    }

    private List<Boolean> purge(boolean remove, Tombstone... tombstones) {
        return await(bus.ask(new Purge(new PurgeRequest(List.of(tombstones), remove)), TIMEOUT_MILLIS));
    }

    @Test
    void a_tombstone_goes_once_it_is_old_enough() {
        delete("k");
        Tombstone tombstone = tombstone("k");
        clock.advanceMillis(MAX_SKEW_MILLIS + UNDER_WAY_MILLIS - 1);
        assertThat(purge(true, tombstone)).containsExactly(false);
        assertThat(fetch(Long.MAX_VALUE, "k")).doesNotContain(Found.NOTHING);
        clock.advanceMillis(1);
        assertThat(purge(false, tombstone)).containsExactly(true);
        assertThat(fetch(Long.MAX_VALUE, "k")).doesNotContain(Found.NOTHING);

        assertThat(purge(true, tombstone)).containsExactly(true);

        assertThat(fetch(Long.MAX_VALUE, "k")).containsExactly(Found.NOTHING);
        assertThat(purge(false, tombstone)).as("nothing older is left").containsExactly(true);
    }

    @Test
    void nothing_but_this_tombstone_is_removed() {
        write("v");
        Tombstone value = tombstone("k");
        delete("deleted");
        Tombstone first = tombstone("deleted");
        delete("deleted");
        clock.advanceMillis(KEEP_MILLIS);

        assertThat(purge(false, value, first)).containsExactly(false, false);
        assertThat(purge(true, value, first, tombstone("deleted"))).containsExactly(false, false, true);
        assertThat(fetch(Long.MAX_VALUE, "k", "deleted"))
                .doesNotContain(Found.OMITTED)
                .last()
                .isEqualTo(Found.NOTHING);
        assertThat(look("k", Long.MAX_VALUE).record()).isNotNull();
    }

    @Test
    void tombstones_stay_while_others_may_still_pass_on_what_this_node_held_until_a_moment_ago() {
        delete("k");
        Tombstone tombstone = tombstone("k");
        clock.advanceMillis(KEEP_MILLIS);
        long longAgo = clock.wallMillis() - KEEP_MILLIS / 2;
        Record value = Versions.first("late", "node2@1", longAgo - 1, "v");
        Record late = Versions.after(value, "node2@1", longAgo, null);
        await(bus.ask(new Merge(List.of(value)), TIMEOUT_MILLIS));
        assertThat(purge(false, tombstone)).as("it had nothing to pass on").containsExactly(true);
        await(bus.ask(new Merge(List.of(late)), TIMEOUT_MILLIS));

        assertThat(purge(true, tombstone)).isNull();
        clock.advanceMillis(UNDER_WAY_MILLIS);
        await(bus.ask(new Merge(List.of(late)), TIMEOUT_MILLIS));

        assertThat(purge(true, tombstone)).as("it held that already").containsExactly(true);
    }

    @Test
    void a_node_that_has_left_brings_no_old_value() {
        long now = clock.wallMillis();
        Record old = Versions.first("old", "node9@1", now - KEEP_MILLIS / 2, "v");
        List<Record> offered = List.of(
                old,
                Versions.first("young", "node9@1", now - KEEP_MILLIS / 2 + 1, "v"),
                Versions.mergedAsSiblings(old, Versions.first("old", "node8@1", now, "young")),
                Versions.first("deleted", "node9@1", now - KEEP_MILLIS, null));

        MergeResults results = await(bus.ask(new MergeOfDeparted(offered), TIMEOUT_MILLIS));

        assertThat(results.failures())
                .extracting(failure -> failure.map(KvorumException::code))
                .containsExactly(
                        Optional.of(FailureCode.INVALID_REQUEST),
                        Optional.empty(),
                        Optional.of(FailureCode.INVALID_REQUEST),
                        Optional.empty());
        assertThat(fetch(Long.MAX_VALUE, "old")).containsExactly(Found.NOTHING);
    }

    @Test
    void tombstones_stay_until_no_crash_can_bring_back_what_was_given_to_others() {
        write("given away");
        delete("deleted");
        Tombstone tombstone = tombstone("deleted");
        await(bus.ask(new Remove("k", look("k", Long.MAX_VALUE).digest(), () -> true), TIMEOUT_MILLIS));
        clock.advanceMillis(KEEP_MILLIS);
        assertThat(purge(true, tombstone)).isNull();

        takeSnapshot();

        assertThat(purge(true, tombstone)).containsExactly(true);

        assertThat(new String(disk.files().get("snapshot.json"), UTF_8))
                .contains("\"deleted\"")
                .doesNotContain("\"k\"");
        assertThat(fetch(Long.MAX_VALUE, "deleted")).containsExactly(Found.NOTHING);
    }

    @Test
    void a_node_that_keeps_tombstones_for_ever_removes_none_for_others() {
        KvorumConfig config = Configs.of("node.id=node2", "tombstones.keepSeconds=0", "limits.diskReserveBytes=0");
        await(vertx.deployVerticle(new StorageVerticle(
                NodeOptions.storage(config, config::conflicts, false),
                NodeOptions.retention(config),
                (loop, owner) -> new FaultyDisk(),
                Tables.NONE,
                clock,
                new SeededEntropy(1),
                new StorageMeters(new SimpleMeterRegistry(), clock, failure -> {}),
                new DiskMeters(new SimpleMeterRegistry(), new FaultyDisk(), () -> 0, 0))));
        clock.advanceMillis(KEEP_MILLIS);

        Object answer = await(new NodeBus(new VertxBus(vertx), "node2")
                .ask(new Purge(new PurgeRequest(List.of(), false)), TIMEOUT_MILLIS));

        assertThat(answer).isNull();
    }

    @Test
    void a_snapshot_does_not_age_while_nothing_is_written() {
        write(WORTH_A_SNAPSHOT);
        clock.advanceMillis(60_000);
        assertThat(snapshotAge()).isEqualTo(60);
        takeSnapshot();
        clock.advanceMillis(60_000);
        assertThat(snapshotAge()).isEqualTo(60);
        takeSnapshot();

        assertThat(snapshotAge()).isZero();
        assertThat(registry.get("kvorum.snapshots")
                        .tag("result", "done")
                        .counter()
                        .count())
                .isEqualTo(1);
    }

    private long written() {
        return disk.files().values().stream()
                .mapToLong(content -> StorageParsers.withoutSpace(content).length)
                .sum();
    }

    @Test
    void a_snapshot_that_does_not_fit_is_a_full_disk_and_no_bug() {
        write(WORTH_A_SNAPSHOT);
        // The log gives back the space that it holds for more.
        disk.setCapacity(written() + 10);

        assertThatThrownBy(this::takeSnapshot)
                .isInstanceOfSatisfying(KvorumException.class, failure -> assertThat(failure.code())
                        .isEqualTo(FailureCode.DISK_FULL));
    }

    @Test
    void what_does_not_fit_is_put_off_but_the_first() {
        write("v".repeat(500));
        Found whole = fetch(Long.MAX_VALUE, "k").get(0);
        long length = whole.record().line().length;

        assertThat(fetch(2 * length, "k", "k", "k", "never"))
                .containsExactly(whole, whole, Found.OMITTED, Found.NOTHING);
        assertThat(fetch(2 * length - 1, "k", "k")).containsExactly(whole, Found.OMITTED);
        assertThat(fetch(0, "never", "k", "k")).containsExactly(Found.NOTHING, whole, Found.OMITTED);
    }

    @Test
    void what_the_asker_holds_already_is_not_given_again() {
        write("v");
        Looked look = look("k", Long.MAX_VALUE);
        write("w");
        Looked later = look("k", Long.MAX_VALUE);
        List<Wanted> wanted = List.of(new Wanted("k", look.digest()), new Wanted("k", later.digest()));
        assertThat(fetch(new Fetch(wanted, Long.MAX_VALUE))).containsExactly(Found.of(later.record()), Found.SAME);
        assertThat(fetch(new Fetch(List.of(wanted.get(1), wanted.get(1)), 0)))
                .as("comparing takes time too")
                .containsExactly(Found.SAME, Found.OMITTED);
        assertThat(fetch(new Fetch(List.of(new Wanted("never", look.digest())), Long.MAX_VALUE)))
                .containsExactly(Found.NOTHING);
    }

    @Test
    void a_look_shows_the_record_unless_it_is_too_long() {
        write("v".repeat(500));
        Looked look = look("k", Long.MAX_VALUE);
        long length = look.record().line().length;
        assertThat(look.omittedBytes()).isZero();
        assertThat(look("k", length)).isEqualTo(look);
        assertThat(look("k", length - 1)).isEqualTo(new Looked(null, null, length));
        assertThat(look("never", 0)).isEqualTo(new Looked(null, null, 0));
        Looked plain = await(bus.ask(new Look("k", Long.MAX_VALUE, false), TIMEOUT_MILLIS));
        assertThat(plain).isEqualTo(new Looked(look.record(), null, 0));
    }

    private List<Found> fetch(long maxBytes, String... keys) {
        List<Wanted> wanted = Stream.of(keys).map(key -> new Wanted(key, null)).toList();
        return fetch(new Fetch(wanted, maxBytes));
    }

    private List<Found> fetch(Fetch fetch) {
        return await(bus.ask(fetch, TIMEOUT_MILLIS)).found();
    }

    private Looked look(String key, long maxBytes) {
        return await(bus.ask(new Look(key, maxBytes, true), TIMEOUT_MILLIS));
    }
}
