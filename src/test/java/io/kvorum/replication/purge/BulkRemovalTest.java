package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages.BeginBulkRemoval;
import io.kvorum.bus.StorageMessages.GetRangeDigests;
import io.kvorum.bus.StorageMessages.Look;
import io.kvorum.bus.StorageMessages.Looked;
import io.kvorum.bus.StorageMessages.Purge;
import io.kvorum.bus.StorageMessages.RaiseLevel;
import io.kvorum.bus.StorageMessages.Receive;
import io.kvorum.bus.StorageMessages.Remove;
import io.kvorum.bus.StorageMessages.RemoveNext;
import io.kvorum.bus.StorageMessages.TakeSnapshot;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.node.storage.StorageService;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Retention;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.quota.Quota;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.SimTables;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.testing.WholeSections;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The storage's side of a cleanup, with a disk and readers that work when they are told to. */
class BulkRemovalTest {
    private static final Retention RETENTION = new Retention(1_000_000, 1_000, 100, 0);
    private static final int KEYS = 400;

    private final VirtualTime time = new VirtualTime();
    private final ManualBackground disk = new ManualBackground();
    private final ManualBackground readers = new ManualBackground();
    private final FaultyDisk files = new FaultyDisk();
    private final SimTables tables = new SimTables(files, new Random(1));
    private final List<Record> records = IntStream.range(100, 100 + KEYS)
            .mapToObj(i -> Versions.first("key" + i, "writer@" + i, now(), "v"))
            .toList();
    private final List<String> returned = new ArrayList<>();
    private KeyRanges lost = KeyRanges.ALL.minus(KeyRanges.parse("0-" + KeyHash.POSITIONS / 2));
    private LongPredicate isConfirmed = position -> true;
    private Predicate<Record> isKept = record -> false;
    private boolean isAllowed = true;
    private StorageService storage;
    private long number;

    private long now() {
        return time.clock().wallMillis();
    }

    private void open(String engine) {
        KvorumConfig config = Configs.of(
                "storage.engine=" + engine,
                "wal.segmentBytes=160000",
                "limits.batchBytes=160000",
                "limits.valueBytes=20000",
                "limits.diskReserveBytes=0");
        storage = await(StorageService.open(
                new StoragePorts(files, disk, time.clock(), time.scheduler(), new SeededEntropy(1), tables, readers),
                NodeOptions.storage(config, config::conflicts, false),
                RETENTION,
                new StorageMeters(new SimpleMeterRegistry(), time.clock(), failure -> {}),
                new ScanLimits(16, 64)));
        ask(new Receive(records));
        begin();
    }

    private void begin() {
        number = ask(new BeginBulkRemoval(lost, () -> isAllowed));
    }

    private <A> A await(Future<A> answer) {
        do {
            time.runDue();
        } while (disk.runOne() || readers.runOne());
        assertThat(answer.succeeded()).as(String.valueOf(answer.cause())).isTrue();
        return answer.result();
    }

    private <A> A ask(BusMessage<A> message) {
        return await(storage.handle(message));
    }

    /** Sends the next step, whose prefetch waits for the readers. */
    private Future<BulkRemoval.Step> send() {
        return Future.succeededFuture()
                .compose(any ->
                        storage.handle(new RemoveNext(new BulkRemoval.Request(number, lost, isConfirmed, isKept))));
    }

    /** Takes a step without letting the log write. */
    private Future<BulkRemoval.Step> step() {
        Future<BulkRemoval.Step> step = send();
        while (!step.isComplete()) {
            assertThat(readers.runOne()).isTrue();
        }
        return step;
    }

    private void finish() {
        BulkRemoval.Step step;
        do {
            step = step().result();
            step.unconfirmed().forEach(held -> returned.add(held.record().key()));
        } while (step.hasMore());
    }

    private Looked look(String key) {
        return storage.handle(new Look(key, Long.MAX_VALUE, true)).result();
    }

    private List<Record> leftovers() {
        return records.stream().filter(record -> lost.contains(record.key())).toList();
    }

    private List<String> leftoversHeld() {
        return leftovers().stream()
                .map(Record::key)
                .filter(key -> look(key).record() != null)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void removing_confirmed_records_updates_counters(String engine) {
        open(engine);
        storage.setQuotas(List.of(new Quota("key", Long.MAX_VALUE, false)));
        for (int second = 0; second < 3; second++) {
            time.advance(1_000);
            ask(new GetRangeDigests(WholeSections.ALL, List.of()));
        }
        long usedBefore = storage.quotas().usage(0).usedBytes();
        assertThat(leftoversHeld()).hasSizeBetween(KEYS / 3, 2 * KEYS / 3);

        assertThat(step().result().left()).isEqualTo(leftovers().size());
        finish();

        assertThat(leftoversHeld()).isEmpty();
        assertThat(returned).isEmpty();
        assertThat(storage.keyCount()).isEqualTo(KEYS - leftovers().size());
        assertThat(storage.quotas().usage(0).usedBytes()).isBetween(usedBefore / 3, 2 * usedBefore / 3);
        long[] digests = ask(new GetRangeDigests(WholeSections.ALL, List.of()));
        assertThat(records)
                .allMatch(record -> (digests[Sections.of(record.key())] == 0) == lost.contains(record.key()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void unconfirmed_and_kept_records_are_returned(String engine) {
        open(engine);
        String unconfirmed = leftovers().get(3).key();
        String kept = leftovers().get(90).key();
        isConfirmed = position -> position != KeyHash.hash(unconfirmed);
        isKept = record -> record.key().equals(kept);

        finish();

        assertThat(leftoversHeld()).containsExactly(unconfirmed, kept).hasSameElementsAs(returned);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void record_changed_after_the_removal_began_is_kept(String engine) {
        open(engine);
        Record changed = Versions.after(leftovers().get(50), "late@a", now(), "late");
        ask(new Receive(List.of(changed)));

        finish();

        assertThat(leftoversHeld()).containsExactly(changed.key()).isEqualTo(returned);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void record_with_a_pending_write_is_kept(String engine) {
        open(engine);
        Record changed = Versions.after(leftovers().get(50), "late@a", now(), "late");
        storage.handle(new Receive(List.of(changed)));

        finish();

        assertThat(leftoversHeld()).containsExactly(changed.key());
    }

    @Test
    void writes_of_keys_that_the_node_still_replicates_exempt_no_record() {
        open("memory");
        Set<Long> bits = leftovers().stream().map(record -> bitOf(record.key())).collect(Collectors.toSet());
        String colliding = IntStream.range(0, 1_000_000)
                .mapToObj(i -> "own" + i)
                .filter(key -> !lost.contains(key) && bits.contains(bitOf(key)))
                .findFirst()
                .orElseThrow();
        ask(new Receive(List.of(Versions.first(colliding, "late@a", now(), "v"))));

        finish();

        assertThat(returned).isEmpty();
        assertThat(leftoversHeld()).isEmpty();
    }

    private static long bitOf(String key) {
        return KeyHash.hash(key) % BulkRemoval.CHANGED_BITS;
    }

    @Test
    void removal_takes_no_step_in_ranges_whose_changes_it_has_not_noted() {
        open("memory");

        lost = KeyRanges.ALL;

        assertThat(step().cause()).hasMessageContaining("stays within its ranges");
    }

    @Test
    void records_that_digests_cannot_vouch_for_are_returned() {
        open("memory");
        lost = KeyRanges.ALL;
        Record value = records.get(0);
        Record dropped = Record.of(value.key(), value.versioned().withoutValues(any -> true));
        Record promise = Record.of("promise", Versioned.barringRoundsUpTo(HybridTimestamp.ofMillis(now())));
        ask(new RaiseLevel(Level.OLDEST.number()));
        assertThat(ask(new Receive(List.of(dropped, promise))).failures()).containsOnly(Optional.empty());
        begin();

        finish();

        assertThat(returned).containsExactlyInAnyOrder(dropped.key(), promise.key());
    }

    @Test
    void step_that_waited_for_the_disk_removes_nothing_once_it_is_no_longer_allowed() {
        open("disk");
        step();
        Future<BulkRemoval.Step> waiting = send();
        assertThat(waiting.isComplete()).isFalse();

        isAllowed = false;
        await(waiting.otherwiseEmpty());

        assertThat(storage.keyCount()).isEqualTo(KEYS);
        assertThat(ReplicaFailures.isTransient(waiting.cause())).isFalse();
    }

    @Test
    void single_removal_that_is_no_longer_allowed_removes_nothing() {
        open("memory");
        String key = records.get(0).key();

        assertThat(ask(new Remove(key, look(key).digest(), () -> false))).isFalse();
        assertThat(ask(new Remove(key, look(key).digest(), () -> true))).isTrue();
    }

    @Test
    void removal_that_was_replaced_takes_no_step() {
        open("memory");

        ask(new BeginBulkRemoval(lost, () -> true));

        assertThat(step().cause()).hasMessageContaining("has ended");
    }

    @Test
    void step_waits_while_compaction_is_behind_and_then_skips_nothing() {
        open("disk");
        step();
        tables.latest().setBehind(true);

        assertThat(ReplicaFailures.is(step().cause(), FailureCode.OVERLOADED)).isTrue();
        assertThat(storage.keyCount()).isEqualTo(KEYS);
        tables.latest().setBehind(false);
        finish();

        assertThat(leftoversHeld()).isEmpty();
    }

    @Test
    void large_removal_proceeds_in_key_order() {
        open("disk");
        isConfirmed = position -> false;

        finish();

        assertThat(returned).hasSameSizeAs(leftovers()).isSorted();
    }

    @Test
    void few_records_need_no_scan_of_the_table() {
        lost = KeyRanges.parse("0-" + KeyHash.POSITIONS / 50);
        open("disk");
        long before = tables.latest().rowsRead();

        finish();

        assertThat(tables.latest().rowsRead() - before).isLessThan(KEYS / 4);
        assertThat(storage.keyCount())
                .isLessThan(KEYS)
                .isEqualTo(KEYS - leftovers().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "disk"})
    void purges_wait_until_no_crash_can_undo_the_removal(String engine) {
        open(engine);
        Purge purge = new Purge(new PurgeRequest(List.of(), false));
        finish();
        time.clock().advanceMillis(RETENTION.keepMillis());

        assertThat(ask(purge)).isNull();
        ask(new TakeSnapshot());

        assertThat(ask(purge)).isEmpty();
    }
}
