package io.kvorum.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.StorageMessages.NextSlice;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoreWalksTest {
    private final ManualClock clock = new ManualClock();
    private final MemoryStore store = new MemoryStore(1, new MemorySettings(1 << 28, 0, 0));
    private StoreWalks walks = new StoreWalks(store::walk, false, false, ScanLimits.DEFAULT.pageRecords(), clock);

    private void hold(int keys, int bytes) {
        for (int i = 0; i < keys; i++) {
            String key = "k%05d".formatted(i);
            store.put(Versions.first(key, "a", 1, "x".repeat(bytes)));
        }
    }

    private Slice next(Predicate<String> wanted, String cursor) {
        return walks.next(new NextSlice(wanted, 0, false, cursor)).result();
    }

    /** All slices of a walk, from the first on. */
    private List<Slice> walk(Predicate<String> wanted) {
        List<Slice> slices = new ArrayList<>();
        slices.add(next(wanted, null));
        while (slices.get(slices.size() - 1).cursor() != null) {
            slices.add(next(null, slices.get(slices.size() - 1).cursor()));
        }
        return slices;
    }

    private static List<byte[]> lines(List<Slice> slices) {
        List<byte[]> lines = new ArrayList<>();
        slices.forEach(slice -> lines.addAll(slice.lines()));
        return lines;
    }

    private List<byte[]> stored() {
        List<byte[]> lines = new ArrayList<>();
        store.records().forEachRemaining(record -> lines.add(record.line()));
        return lines;
    }

    private static void assertRefused(FailureCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(KvorumException.class, refused -> assertThat(refused.code())
                        .isEqualTo(code));
    }

    @Test
    void every_record_comes_once_over_many_slices_and_the_last_one_counts_them() {
        hold(10_000, 20);
        List<Slice> slices = walk(key -> true);
        assertThat(slices).hasSizeGreaterThan(5);
        assertThat(lines(slices)).containsExactlyElementsOf(stored());
        assertThat(slices.get(slices.size() - 1).total()).isEqualTo(10_000);
    }

    @Test
    @Tag("medium")
    void a_page_joins_slices_while_they_are_quick_and_it_is_small() {
        hold(40_000, 20);
        int single = walk(key -> true).size();
        Predicate<String> sparse = key -> key.endsWith("00");
        int singleSparse = walk(sparse).size();

        walks = new StoreWalks(store::walk, false, true, ScanLimits.DEFAULT.pageRecords(), clock);
        List<Slice> pages = walk(key -> true);
        assertThat(pages).hasSize((single + 1) / 2);
        assertThat(lines(pages)).containsExactlyElementsOf(stored());
        assertThat(pages.get(pages.size() - 1).total()).isEqualTo(40_000);
        assertThat(walk(sparse)).hasSizeLessThan(singleSparse / 3);
        assertThat(walk(key -> {
                    clock.advanceMillis(1);
                    return sparse.test(key);
                }))
                .hasSize(singleSparse);
    }

    @Test
    void large_records_make_slices_of_about_a_mebibyte() {
        hold(100, 100_000);
        List<Slice> slices = walk(key -> true);
        assertThat(slices).hasSizeBetween(9, 11);
        assertThat(lines(slices)).containsExactlyElementsOf(stored());
    }

    @Test
    void only_what_is_wanted_comes_and_a_slice_without_any_is_not_the_end() {
        hold(10_000, 20);
        List<Slice> slices = walk(key -> key.equals("k09990"));
        assertThat(slices).hasSizeGreaterThan(1);
        assertThat(slices).anyMatch(slice -> slice.lines().isEmpty() && slice.cursor() != null);
        assertThat(lines(slices)).containsExactly(store.get("k09990").line());
        assertThat(slices.get(slices.size() - 1).total()).isOne();
    }

    @Test
    void walks_of_several_nodes_do_not_disturb_each_other() {
        hold(3_000, 20);
        Slice one = next(key -> true, null);
        Slice other = next(key -> true, null);
        int ones = one.lines().size();
        int others = other.lines().size();
        while (one.cursor() != null) {
            one = next(null, one.cursor());
            other = next(null, other.cursor());
            ones += one.lines().size();
            others += other.lines().size();
        }
        assertThat(other.cursor()).isNull();
        assertThat(ones).isEqualTo(3_000);
        assertThat(others).isEqualTo(3_000);
    }

    @Test
    void lost_slices_are_read_anew_the_last_one_too() {
        hold(3_000, 20);
        Slice first = next(key -> true, null);
        next(null, first.cursor());
        hold(3_000, 1_500);
        clock.advanceMillis(3_600_000);

        List<Slice> rest = new ArrayList<>();
        for (String cursor = first.cursor();
                cursor != null;
                cursor = rest.get(rest.size() - 1).cursor()) {
            next(null, cursor);
            rest.add(next(null, cursor));
        }

        assertThat(lines(rest))
                .containsExactlyElementsOf(stored().subList(first.lines().size(), 3_000));
        assertThat(rest.get(rest.size() - 1).total()).isEqualTo(3_000);
        assertRefused(FailureCode.INVALID_REQUEST, () -> next(null, first.cursor()));
    }

    @Test
    void late_duplicate_that_ends_at_another_key_does_not_move_the_walk() {
        hold(3_000, 20);
        String first = next(key -> true, null).cursor();
        Slice second = next(null, first);
        hold(3_000, 1_500);
        assertThat(next(null, first).total()).isLessThan(second.total());

        assertThat(next(null, second.cursor()).lines().get(0)).isEqualTo(stored().get((int) second.total()));
    }

    /** Among so many keys, slices end in the middle of a part of the table. */
    @Test
    void records_purged_during_a_pause_do_not_come() {
        hold(30_000, 1);
        String cursor = next(key -> true, null).cursor();
        next(null, cursor);
        store.records().forEachRemaining(record -> store.remove(record.key(), record.digest()));

        assertThat(next(null, cursor).lines()).isEmpty();
    }

    @Test
    void finished_walks_make_room_before_a_paused_one_does() {
        hold(2_000, 20);
        String cursor = next(key -> true, null).cursor();
        clock.advanceMillis(600_000);
        for (int i = 0; i < 40; i++) {
            walk(key -> false);
        }

        assertThat(next(null, cursor).total()).isEqualTo(2_000);
    }

    @Test
    void walk_left_idle_is_forgotten_and_makes_room() {
        hold(3_000, 20);
        String cursor = next(key -> true, null).cursor();
        for (int i = 1; i < 32; i++) {
            next(key -> true, null);
        }
        assertRefused(FailureCode.OVERLOADED, () -> next(key -> true, null));
        clock.advanceMillis(120_001);
        assertThat(next(key -> true, null).lines()).isNotEmpty();
        assertRefused(FailureCode.INVALID_REQUEST, () -> next(null, cursor));
    }

    @Test
    void empty_store_is_one_empty_slice() {
        Slice slice = next(key -> true, null);
        assertThat(slice.lines()).isEmpty();
        assertThat(slice.cursor()).isNull();
        assertThat(slice.total()).isZero();
    }
}
