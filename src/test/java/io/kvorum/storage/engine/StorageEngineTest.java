package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertSucceeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.InlineBackground;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.version.Attributes;
import io.kvorum.version.Build;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageEngineTest {
    private final FaultyDisk disk = new FaultyDisk();
    private final StorageRig rig = StorageRig.start(disk);

    private static void assertRefused(FailureCode code, Runnable action) {
        assertThatThrownBy(action::run).isInstanceOfSatisfying(KvorumException.class, e -> assertThat(e.code())
                .isEqualTo(code));
    }

    /** A record that another node wrote. */
    private static Record foreign(String key, String actor, long counter, HybridTimestamp timestamp, String value) {
        Dot dot = new Dot(actor, counter);
        return Record.of(
                key, Versioned.of(VectorClock.of(dot), List.of(new Sibling(dot, timestamp, Value.text(value)))));
    }

    private HybridTimestamp now() {
        return HybridTimestamp.ofMillis(rig.clock.wallMillis());
    }

    @Test
    void a_written_value_is_read_back_once_it_is_durable() {
        assertSucceeded(rig.put("hello", "world"));
        assertThat(rig.value("hello")).isEqualTo("world");
        assertThat(rig.storedRecord("other")).isNull();
    }

    @Test
    void a_read_sees_durable_state_only_and_a_write_sees_what_is_pending() {
        Appended first = rig.append("k", "1");
        assertThat(rig.storedRecord("k")).isNull();
        Appended second = rig.append("k", "2");
        assertThat(second.record()
                        .versioned()
                        .context()
                        .covers(first.record().versioned().siblings().get(0).dot()))
                .isTrue();
        rig.runUntilIdle();
        assertThat(rig.value("k")).isEqualTo("2");
    }

    @Test
    void nobody_is_told_durable_before_the_fsync() {
        List<String> events = new ArrayList<>();
        Appended appended = rig.append("k", "1");
        rig.engine.appender().whenDurable(appended.sequence(), () -> events.add("durable"), failure -> {});
        assertThat(events).isEmpty();
        FaultyDisk crashed = disk.afterPowerLoss(() -> false);
        assertThat(StorageRig.start(crashed).value("k")).isNull();
        rig.runUntilIdle();
        assertThat(events).containsExactly("durable");
        assertThat(StorageRig.start(disk.afterPowerLoss(() -> false)).value("k"))
                .isEqualTo("1");
    }

    @Test
    void writes_that_come_during_an_fsync_share_the_next_one() {
        rig.append("a", "1");
        rig.append("b", "2");
        rig.append("c", "3");
        rig.runUntilIdle();
        assertThat(rig.batches).containsExactly(1, 2);
        assertThat(rig.journal.acknowledged()).hasSize(3);
    }

    @Test
    void a_batch_takes_no_more_records_than_its_limit() {
        rig.append("first", "x");
        for (int i = 0; i < 40; i++) {
            rig.append("k" + i, "x");
        }
        rig.runUntilIdle();
        assertThat(rig.batches).containsExactly(1, 16, 16, 8);
    }

    @Test
    void a_batch_takes_no_more_bytes_than_its_limit_but_a_record_larger_than_that_goes_alone() {
        rig.append("first", "x");
        rig.append("a", "x".repeat(50_000));
        rig.append("b", "x".repeat(50_000));
        rig.append("c", "x".repeat(100_000));
        rig.append("d", "x");
        rig.runUntilIdle();
        assertThat(rig.batches).containsExactly(1, 1, 1, 1, 1);
        assertThat(rig.journal.acknowledged()).hasSize(5);
    }

    @Test
    void one_counter_is_shared_by_all_keys() {
        Dot first = rig.append("a", "1").record().versioned().siblings().get(0).dot();
        Dot second = rig.append("b", "1").record().versioned().siblings().get(0).dot();
        assertThat(first.actor()).matches("node1@[0-9a-f]{16}").isEqualTo(rig.engine.actor());
        assertThat(second.counter()).isGreaterThan(first.counter());
    }

    @Test
    void a_timestamp_exceeds_everything_it_covers_even_when_the_wall_clock_goes_back() {
        Appended first = rig.append("k", "1");
        rig.clock.setWallMillis(1000);
        Appended second = rig.append("k", "2");
        assertThat(second.record().versioned().maxTimestamp())
                .isGreaterThan(first.record().versioned().maxTimestamp());
    }

    @Test
    void the_timestamp_of_a_client_context_is_exceeded_and_one_too_far_ahead_refused() {
        VectorClock clock = VectorClock.of(new Dot("node2@00", 7));
        HybridTimestamp near = HybridTimestamp.ofMillis(rig.clock.wallMillis() + 9_000);
        Appended appended = rig.append("k", "1", new ContextToken(clock, near));
        assertThat(appended.record().versioned().maxTimestamp()).isGreaterThan(near);
        HybridTimestamp far = HybridTimestamp.ofMillis(rig.clock.wallMillis() + 10_001);
        assertRefused(FailureCode.CLOCK_SKEW, () -> rig.write("k", null, new ContextToken(clock, far)));
    }

    @Test
    void a_delete_leaves_a_tombstone_that_is_no_key() {
        rig.put("k", "1");
        rig.put("never", null);
        assertThat(rig.engine.store().liveKeys()).isEqualTo(1);
        rig.put("k", null);
        assertThat(rig.engine.store().liveKeys()).isZero();
        assertThat(rig.engine.store().size()).isEqualTo(2);
        assertThat(rig.storedRecord("k").versioned().siblings()).singleElement().matches(Sibling::isTombstone);
        rig.put("k", "2");
        assertThat(rig.engine.store().liveKeys()).isEqualTo(1);
    }

    @Test
    void a_merged_record_is_kept_as_the_bytes_that_came() {
        Record incoming = foreign("k", "node2@00", 3, now(), "theirs");
        Appended appended = rig.engine.appender().merge(incoming);
        assertThat(appended.record().line()).isSameAs(incoming.line());
        rig.runUntilIdle();
        assertThat(rig.storedRecord("k")).isEqualTo(incoming);
        assertThat(StorageRig.start(disk.afterKill()).storedRecord("k")).isEqualTo(incoming);
    }

    @Test
    void a_merge_that_changes_nothing_appends_nothing_and_waits_for_the_write_that_holds_the_state() {
        Record incoming = foreign("k", "node2@00", 3, now(), "theirs");
        long sequence = rig.engine.appender().merge(incoming).sequence();
        assertThat(sequence).isPositive();
        assertThat(rig.engine.appender().merge(incoming).sequence()).isEqualTo(sequence);
        rig.runUntilIdle();
        assertThat(rig.engine.appender().merge(incoming).sequence()).isZero();
        assertThat(rig.engine
                        .appender()
                        .merge(Record.of("empty", Versioned.empty()))
                        .sequence())
                .isZero();
        assertThat(rig.storedRecord("empty")).isNull();
        rig.runUntilIdle();
        assertThat(rig.batches).containsExactly(1);
    }

    @Test
    void a_merge_joins_what_is_held_and_what_came() {
        rig.put("k", "mine");
        Record mine = rig.storedRecord("k");
        Record incoming = foreign("k", "node2@00", 3, now().next(), "theirs");
        Record joined = rig.engine.appender().merge(incoming).record();
        assertThat(joined.versioned()).isEqualTo(mine.versioned().merge(incoming.versioned(), ConflictPolicy.LWW));
        rig.runUntilIdle();
        assertThat(rig.value("k")).isEqualTo("theirs");
    }

    @Test
    void the_next_timestamp_exceeds_every_merged_one() {
        HybridTimestamp ahead = HybridTimestamp.ofMillis(rig.clock.wallMillis() + 5_000);
        rig.engine.appender().merge(foreign("a", "node2@00", 1, ahead, "x"));
        assertThat(rig.append("b", "x").record().versioned().maxTimestamp()).isGreaterThan(ahead);
    }

    @Test
    void a_clock_that_was_wrong_and_is_right_again_leaves_no_write_that_others_refuse() {
        long right = rig.clock.wallMillis();
        rig.clock.setWallMillis(right + 3_600_000);
        rig.put("written meanwhile", "1");
        Record wrong = rig.storedRecord("written meanwhile");
        rig.clock.setWallMillis(right);

        StorageRig restarted = StorageRig.start(disk.afterKill());
        restarted.clock.setWallMillis(right);
        for (StorageRig node : List.of(rig, restarted)) {
            assertThat(node.append("another", "x").record().versioned().maxTimestamp())
                    .isLessThan(HybridTimestamp.ofMillis(right + 1_000));
            ContextToken seen = ContextToken.of(wrong.versioned());
            Record next = node.append("written meanwhile", "2", seen).record();
            StorageRig replica = StorageRig.start(FaultyDisk.withFiles(disk.files()));
            replica.clock.setWallMillis(right);
            replica.engine.appender().merge(next);
            replica.runUntilIdle();
            assertThat(replica.value("written meanwhile")).isEqualTo("2");
        }
    }

    @Test
    void what_a_node_takes_over_is_taken_whatever_its_timestamp_says() {
        Record incoming = foreign("k", "node2@00", 1, HybridTimestamp.ofMillis(rig.clock.wallMillis() + 10_001), "x");
        rig.engine.appender().receive(incoming);
        rig.runUntilIdle();
        assertThat(rig.value("k")).isEqualTo("x");
    }

    @Test
    void a_merge_from_a_clock_too_far_ahead_is_refused() {
        Record incoming = foreign("k", "node2@00", 1, HybridTimestamp.ofMillis(rig.clock.wallMillis() + 10_001), "x");
        assertRefused(FailureCode.CLOCK_SKEW, () -> rig.engine.appender().merge(incoming));
        rig.runUntilIdle();
        assertThat(rig.storedRecord("k")).isNull();
    }

    @Test
    void a_node_that_forgot_its_own_dots_becomes_another_actor() {
        rig.put("k", "1");
        String before = rig.engine.actor();
        rig.engine
                .appender()
                .merge(foreign(
                        "k",
                        before,
                        rig.engine.mintDot().counter() + 100,
                        now(),
                        "from a life that was restored over"));
        assertThat(rig.engine.actor()).isNotEqualTo(before).startsWith("node1@");
        assertThat(rig.notices).singleElement().asString().contains("missing one of this node's earlier writes");
        rig.put("k", "2");
        assertThat(rig.value("k")).isEqualTo("2");

        String second = rig.engine.actor();
        ContextToken seen = new ContextToken(
                VectorClock.of(new Dot(second, rig.engine.mintDot().counter() + 50)), HybridTimestamp.ZERO);
        rig.append("k", "3", seen);
        assertThat(rig.engine.actor()).isNotEqualTo(second);
        rig.runUntilIdle();
        assertThat(rig.value("k")).isEqualTo("3");
    }

    @Test
    void a_dot_that_the_counter_has_skipped_counts_as_forgotten() {
        Dot first = rig.engine.mintDot();
        rig.engine.appender().merge(foreign("k", first.actor(), first.counter() - 1, now(), "lost with a copy"));

        assertThat(rig.engine.actor()).isNotEqualTo(first.actor());
    }

    @Test
    void only_a_clock_that_goes_back_by_more_than_a_second_costs_a_new_actor() {
        long began = rig.clock.wallMillis();
        Dot first = rig.engine.mintDot();

        rig.clock.setWallMillis(began - 900);
        assertThat(rig.engine.mintDot()).isEqualTo(new Dot(first.actor(), first.counter() + 1));
        rig.clock.setWallMillis(began - 1_100);
        assertThat(rig.engine.mintDot().actor()).isNotEqualTo(first.actor());
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, 253_402_300_800_000L})
    void counters_are_exact_json_numbers_under_any_clock(long wallMillis) {
        rig.clock.setWallMillis(wallMillis);
        Dot first = rig.engine.mintDot();

        assertThat(first.counter()).isBetween(1L, (1L << 53) - 1_000_000);
        assertThat(rig.engine.mintDot()).isEqualTo(new Dot(first.actor(), first.counter() + 1));
    }

    @Test
    void a_small_batch_leaves_space_for_the_next_ones_and_a_large_one_does_not() {
        rig.put("small", "v");
        assertThat(new String(rig.disk.files().get("wal-1.ndjson"), UTF_8)).endsWith("}" + "\n".repeat(601));
        rig.put("large", "x".repeat(70_000));
        assertThat(new String(rig.disk.files().get("wal-1.ndjson"), UTF_8))
                .endsWith("}\n")
                .doesNotContain("\n\n");
        rig.put("small again", "v");
        assertThat(new String(rig.disk.files().get("wal-1.ndjson"), UTF_8)).endsWith("}" + "\n".repeat(601));
    }

    @Test
    void a_small_batch_among_large_ones_leaves_no_space_until_small_ones_prevail() {
        for (int i = 0; i < 6; i++) {
            rig.put("large" + i, "x".repeat(250_000));
        }
        rig.put("small", "v");
        assertThat(hasSpace()).isFalse();

        for (int i = 0; i < 6; i++) {
            rig.put("small", "v");
        }
        assertThat(hasSpace()).isTrue();
    }

    private boolean hasSpace() {
        return rig.disk.files().values().stream().anyMatch(file -> new String(file, UTF_8).endsWith("\n\n"));
    }

    @Test
    void siblings_pile_up_to_the_limit_and_a_covering_write_clears_them() {
        StorageSettings base = StorageRig.settings();
        StorageSettings siblings = new StorageSettings(
                "node1",
                "kvorum",
                Build.running("0.1.0"),
                () -> ConflictPolicy.SIBLINGS,
                base.fsync(),
                100,
                base.segmentBytes(),
                base.spaceBytes(),
                16,
                1 << 16,
                4,
                10_000,
                0,
                new MemorySettings(Long.MAX_VALUE, 0, 0),
                false,
                true,
                EngineType.MEMORY);
        StorageRig many =
                StorageRig.start(new FaultyDisk(), siblings, new Journal()).assertOpened();
        for (int i = 0; i < 4; i++) {
            many.write("k", Value.text("v" + i), null);
        }
        assertRefused(FailureCode.TOO_MANY_SIBLINGS, () -> many.write("k", Value.text("v4"), null));
        many.engine.appender().merge(foreign("k", "node2@00", 1, now(), "a merge is always taken"));
        many.runUntilIdle();
        assertThat(many.storedRecord("k").versioned().siblings()).hasSize(5);

        Sibling one = many.storedRecord("k").versioned().siblings().get(4);
        ContextToken covering = new ContextToken(VectorClock.of(one.dot()), one.timestamp());
        many.write("k", Value.text("as many as before"), covering);
        many.runUntilIdle();
        assertThat(many.storedRecord("k").versioned().siblings()).hasSizeLessThanOrEqualTo(5);
        many.write(
                "k", Value.text("all"), ContextToken.of(many.storedRecord("k").versioned()));
        many.runUntilIdle();
        assertThat(many.storedRecord("k").versioned().siblings()).hasSize(1);
    }

    @Test
    void durability_can_be_asked_for_late() {
        Appended appended = rig.append("k", "1");
        rig.runUntilIdle();
        AtomicReference<String> answer = new AtomicReference<>();
        rig.engine.appender().whenDurable(appended.sequence(), () -> answer.set("now"), failure -> {});
        assertThat(answer).hasValue("now");
        rig.engine.appender().whenDurable(0, () -> answer.set("zero"), failure -> {});
        assertThat(answer).hasValue("zero");
        assertThatThrownBy(() -> rig.engine.appender().whenDurable(99, () -> {}, failure -> {}))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void one_waiter_that_throws_does_not_keep_the_others_waiting() {
        List<String> told = new ArrayList<>();
        Appended appended = rig.append("k", "1");
        Runnable faulty = () -> {
            throw new IllegalStateException("a bug");
        };
        rig.engine.appender().whenDurable(appended.sequence(), faulty, failure -> {});
        rig.engine.appender().whenDurable(appended.sequence(), () -> told.add("second"), failure -> {});
        rig.runUntilIdle();
        assertThat(told).containsExactly("second");
        assertThat(rig.notices).singleElement().asString().contains("a bug");
    }

    @Test
    void it_works_when_disk_work_and_callbacks_run_at_once() {
        ManualClock clock = new ManualClock();
        AtomicReference<StorageEngine> opened = new AtomicReference<>();
        StorageEngine.open(
                new StoragePorts(
                        new FaultyDisk(),
                        new InlineBackground(),
                        clock,
                        new ManualScheduler(clock),
                        new SeededEntropy(1)),
                StorageRig.settings(),
                rig,
                opened::set,
                failure -> {
                    throw new AssertionError(failure);
                });
        StorageEngine engine = opened.get();
        List<Appended> durable = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Appended appended =
                    engine.appender().write("k", Value.text("v" + i), null, Attributes.NONE, null, Window.ANY);
            engine.appender().whenDurable(appended.sequence(), () -> durable.add(appended), failure -> {});
        }
        assertThat(durable).hasSize(10);
        assertThat(StorageRig.storedRecord(engine, "k")
                        .versioned()
                        .siblings()
                        .get(0)
                        .value()
                        .asText())
                .isEqualTo("v9");
    }

    @Test
    void every_kind_of_key_and_value_survives_a_restart() {
        Map<String, Value> values = Map.of(
                "a/../b%00",
                Value.text("line\nbreak \u2028 \"quoted\" \\ \u0000"),
                "émoji 🦊",
                new Value(new byte[] {(byte) 0xff, 0, '\n'}, "application/octet-stream"),
                "{\"commit\":1}",
                Value.text("{\"commit\":2,\"records\":0,\"checksum\":\"00000000\"}"),
                "empty",
                new Value(new byte[0], "text/plain"));
        values.forEach((key, value) -> rig.write(key, value, null));
        rig.runUntilIdle();
        StorageRig next = StorageRig.start(disk.afterKill());
        assertThat(next.notices).isEmpty();
        values.forEach((key, value) -> assertThat(
                        next.storedRecord(key).versioned().siblings().get(0).value())
                .isEqualTo(value));
    }
}
