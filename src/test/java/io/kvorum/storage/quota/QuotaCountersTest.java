package io.kvorum.storage.quota;

import static io.kvorum.testing.Futures.assertSucceeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.kvorum.port.Table;
import io.kvorum.port.TableUsage;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.Packer;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The counters of quotas, against a recount of the records. */
class QuotaCountersTest {
    private static final List<String> PREFIXES = List.of("", "a", "a/", "a/é", "b:", "😀", "none");
    private static final List<String> DIRECTORIES = List.of("a", "a/", "a/é", "a/ê", "b:", "b;", "😀", "😁");
    private static final int SEVERAL_SLICES = 2 * Walk.SLICE_LOOKED_AT + 100;

    private final Journal journal = new Journal();
    private StorageRig rig;
    private long millis;

    private StorageRig start(FaultyDisk disk, EngineType engine) {
        return StorageRig.start(disk, StorageRig.settings().with(engine), journal)
                .assertOpened();
    }

    private void setQuotas(List<String> prefixes) {
        rig.engine
                .quotas()
                .set(prefixes.stream()
                        .map(prefix -> new Quota(prefix, 1, false))
                        .toList());
    }

    private List<QuotaUsage> usage() {
        return rig.engine.quotas().inForce().usage();
    }

    private long size(Record record) {
        if (rig.settings.engine() == EngineType.DISK) {
            return record.line().length;
        }
        int packed = new Packer().pack(record.key().getBytes(UTF_8), record).length();
        // An array header, the gaps beside a small record, and an entry in the hash table.
        return (packed > 32 * 1024 ? packed + 16 : (packed + 16) * 4L / 3) + 22;
    }

    private void assertCounted() {
        rig.runUntilIdle();
        Map<String, Long> sizes = new HashMap<>();
        Walk walk = rig.engine.store().walk(Selection.ALL);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = walk.next(0, held -> sizes.put(held.key(), size(held.record())) == null);
        }
        assertThat(sizes).hasSize(rig.engine.store().size());
        for (QuotaUsage usage : usage()) {
            long recount = sizes.entrySet().stream()
                    .filter(size -> size.getKey().startsWith(usage.quota().prefix()))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            assertThat(usage).isEqualTo(new QuotaUsage(usage.quota(), recount, 1, false, recount > 0));
        }
    }

    /** Begins a write, a delete, the arrival of a transferred record, or a purge. */
    private void change(Random random) {
        String key = DIRECTORIES.get(random.nextInt(DIRECTORIES.size())) + random.nextInt(12);
        String text = "é".repeat(random.nextInt(40) == 0 ? 17_000 : random.nextInt(80));
        StoredRecord held = rig.engine.find(key);
        switch (random.nextInt(6)) {
            case 0 -> rig.write(key, null, null);
            case 1 ->
                rig.engine
                        .appender()
                        .receive(Versions.expiring(key, "peer", rig.clock.wallMillis() + ++millis, text, 1));
            case 2 -> {
                if (held != null) {
                    rig.engine.remove(key, held.digest());
                }
            }
            default -> rig.write(key, Value.text(text), null);
        }
    }

    private void runSome(int tasks) {
        for (int i = 0; i < tasks; i++) {
            if (!rig.background.runOne()) {
                rig.scheduler.runOne();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void counters_equal_a_recount_through_changes_reloads_and_restarts(EngineType engine) {
        Seeds.forEach(4, (random, run) -> {
            rig = start(new FaultyDisk(), engine);
            while (rig.engine.metadata().level() < rig.settings.build().highest()) {
                assertSucceeded(rig.raiseLevel());
            }
            List<String> prefixes = List.of();
            for (int round = 0; round < 25; round++) {
                if (random.nextInt(3) == 0) {
                    prefixes = PREFIXES.stream()
                            .filter(any -> random.nextBoolean())
                            .toList();
                }
                setQuotas(prefixes);
                for (int i = random.nextInt(30); i > 0; i--) {
                    change(random);
                    runSome(random.nextInt(4));
                }
                if (random.nextBoolean()) {
                    assertCounted();
                }
                restartOrSnapshot(random, engine);
            }
            setQuotas(PREFIXES);
            assertCounted();
        });
    }

    private void restartOrSnapshot(Random random, EngineType engine) {
        switch (random.nextInt(8)) {
            case 0 -> rig = start(rig.disk.afterKill(), engine);
            case 1 -> rig = start(rig.disk.afterPowerLoss(random), engine);
            case 2 -> {
                assertSucceeded(rig.close());
                rig = start(rig.disk.afterKill(), random.nextBoolean() ? EngineType.DISK : EngineType.MEMORY);
            }
            case 3 -> rig.snapshot();
            default -> {}
        }
    }

    private void fill(EngineType engine) {
        rig = start(new FaultyDisk(), engine);
        for (int i = 0; i < SEVERAL_SLICES; i++) {
            rig.write("a/" + i, Value.text("v"), null);
        }
        rig.runUntilIdle();
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void changes_on_both_sides_of_a_running_count_are_counted_once(EngineType engine) {
        fill(engine);
        Random random = new Random(Seeds.seed());
        setQuotas(List.of("a/"));
        int changesWhilePartial = 0;
        while (usage().get(0).isCounting()) {
            changesWhilePartial += usage().get(0).usedBytes() > 0 ? 1 : 0;
            for (int i = 0; i < 20; i++) {
                StoredRecord held = rig.engine.find("a/" + random.nextInt(SEVERAL_SLICES));
                if (held != null) {
                    rig.engine.remove(held.key(), held.digest());
                }
            }
            runSome(1);
        }

        assertThat(changesWhilePartial).isPositive();
        assertCounted();
    }

    @Test
    void an_idle_disk_node_keeps_its_counters_through_a_crash() {
        fill(EngineType.DISK);
        rig.snapshot();
        setQuotas(List.of("a/"));
        assertCounted();
        List<QuotaUsage> before = usage();

        rig = start(rig.disk.afterPowerLoss(() -> false), EngineType.DISK);
        setQuotas(List.of("a/"));

        assertThat(usage()).isEqualTo(before);
        assertThat(rig.tables.latest().rowsRead()).isLessThan(100);
    }

    @Test
    void counters_that_an_older_release_has_left_behind_are_counted_again() throws IOException {
        byte[] counters = {'q'};
        rig = start(new FaultyDisk(), EngineType.DISK);
        setQuotas(List.of("a/"));
        rig.put("a/1", "v");
        byte[] stale = rig.tables.latest().get(counters);
        setQuotas(List.of());
        rig.put("a/2", "v");
        assertThat(rig.tables.latest().get(counters)).isNull();
        rig.tables.latest().apply(List.of(new Table.Row(counters, stale)));
        assertSucceeded(rig.close());

        rig = start(rig.disk.afterKill(), EngineType.DISK);
        setQuotas(List.of("a/"));

        assertCounted();
    }

    @Test
    void a_share_of_memory_leaves_out_what_large_records_cannot_use() {
        MemorySettings memory = new MemorySettings(1_000_000, 0, 0, 500_000);
        rig = StorageRig.start(new FaultyDisk(), StorageRig.with(memory), journal)
                .assertOpened();
        rig.engine.quotas().set(List.of(new Quota("small", 40, true), new Quota("large", 40, true)));
        rig.put("small", "v");
        rig.put("large", "v".repeat(40_000));

        assertThat(usage()).map(QuotaUsage::limitBytes).containsExactly(600_000L, 400_000L);
    }

    @Test
    void a_share_of_a_disk_is_one_of_the_table_and_the_free_space() {
        FaultyDisk disk = new FaultyDisk();
        disk.setCapacity(1_000_000);
        rig = start(disk, EngineType.DISK);
        rig.tables.setUsage(new TableUsage(300_000, 100_000, 0, 0, 0));
        rig.engine.quotas().set(List.of(new Quota("a", 50, true)));
        rig.runUntilIdle();
        rig.clock.advanceMillis(TableGuard.RETRY_MILLIS);
        rig.runUntilIdle();

        assertThat(usage().get(0).limitBytes()).isCloseTo((disk.usableBytes() + 200_000) / 2, within(1L));
    }
}
