package io.kvorum.storage.space;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullCompactionsTest {
    private static final long MB = 1 << 20;
    private static final long TABLE = 90_000 * MB;
    private static final int HOUR = 3_600;

    private final FullCompactions compactions = new FullCompactions();
    private final List<Long> compactedAtSeconds = new ArrayList<>();
    private long seconds;
    private long table = TABLE;
    private long room = 10 * TABLE;
    private long freed;
    private long rewritten;

    /** Checks once a second, as the guard does. A compaction takes no time. */
    private void delete(long bytesPerSecond, long forSeconds) {
        for (long end = seconds + forSeconds; seconds < end; seconds++) {
            table -= bytesPerSecond;
            freed += bytesPerSecond;
            long now = SECONDS.toNanos(seconds);
            if (compactions.isDue(freed, table, room, now)) {
                compactions.ended(freed, now, now);
                compactedAtSeconds.add(seconds);
                rewritten += table;
                room += freed;
                freed = 0;
            }
        }
    }

    @Test
    void deleting_half_with_pauses_rewrites_the_table_once() {
        for (int part = 0; part < 10; part++) {
            delete(10 * MB, 450);
            delete(0, 300);
        }
        assertThat(compactedAtSeconds).isEmpty();

        delete(0, 300);

        assertThat(rewritten).isEqualTo(TABLE / 2);
    }

    @Test
    void deleting_everything_frees_space_on_the_way_and_rewrites_at_most_half() {
        delete(10 * MB, 6_100);
        assertThat(compactedAtSeconds).hasSize(1);

        delete(10 * MB, 2_900);
        delete(0, 2);

        assertThat(freed).isZero();
        assertThat(rewritten).isLessThanOrEqualTo(TABLE / 2);
    }

    @Test
    void a_compaction_is_expected_only_during_a_large_wave_with_space_to_spare() {
        delete(100 * MB, 5);
        assertThat(compactions.isExpected()).isFalse();
        delete(100 * MB, 5);
        assertThat(compactions.isExpected()).isTrue();
        delete(0, 601);
        assertThat(compactions.isExpected()).isFalse();

        room = freed;
        delete(100 * MB, 1);
        assertThat(compactions.isExpected()).isFalse();
    }

    @Test
    void steady_deleting_gets_its_space_back() {
        delete(MB, 8 * HOUR);

        long worthwhileAfter = TABLE / 21 / MB;
        assertThat(compactedAtSeconds)
                .containsExactly(worthwhileAfter + NANOSECONDS.toSeconds(FullCompactions.MAX_WAIT_NANOS));
    }

    @Test
    void a_trickle_does_not_prolong_a_wave() {
        delete(100 * MB, 100);
        delete(10_000, 601);

        assertThat(compactedAtSeconds).hasSize(1);
    }

    @Test
    void a_full_disk_waits_at_most_a_minute_and_not_through_a_pause() {
        room = -1;
        delete(MB, 61);
        assertThat(compactedAtSeconds).containsExactly(60L);

        delete(100 * MB, 2);
        delete(0, 1);
        assertThat(compactedAtSeconds).containsExactly(60L, 63L);
    }

    @Test
    void a_small_gain_must_double_the_room() {
        room = 2_000 * MB;
        delete(100 * MB, 1);
        delete(0, HOUR);
        assertThat(compactedAtSeconds).isEmpty();

        room = 100 * MB;
        delete(0, 1);
        assertThat(compactedAtSeconds).hasSize(1);
    }

    @Test
    void a_full_disk_rests_between_small_gains_of_about_one_size() {
        compactions.ended(100 * MB, 0, 1_000);
        compactions.isDue(250 * MB, TABLE, -1, 1_000);

        assertThat(compactions.isDue(250 * MB, TABLE, -1, 1_000)).isTrue();
        assertThat(compactions.isDue(150 * MB, TABLE, -1, 20_000)).isFalse();
        assertThat(compactions.isDue(150 * MB, TABLE, -1, 21_000)).isTrue();
    }
}
