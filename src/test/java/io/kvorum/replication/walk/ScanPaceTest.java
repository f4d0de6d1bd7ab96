package io.kvorum.replication.walk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScanPaceTest {
    private static final long EVERY_MILLIS = 10_000;
    private static final long PEER_TIMEOUT_MILLIS = 1_000;
    private static final long LATE_MILLIS = ScanPace.behindAfterMillis(EVERY_MILLIS);

    private final ScanPace purge = ScanPace.ofPurge(EVERY_MILLIS, ScanPace.MAX_PURGED_AT_ONCE, PEER_TIMEOUT_MILLIS);

    private static void visitOften(ScanPace pace, boolean removes, long visitMillis, long scanMillis) {
        for (int visit = 0; visit < 200; visit++) {
            PacedWalk.Part part = new PacedWalk.Part();
            if (removes) {
                part.removed();
            }
            pace.visited(part, visitMillis, scanMillis);
        }
    }

    private static void assertUnhurried(ScanPace pace) {
        assertThat(pace.atOnce()).isEqualTo(128);
        assertThat(pace.restMillis(10)).isEqualTo(20);
    }

    @Test
    void purge_that_is_in_time_rests_like_any_scan() {
        visitOften(purge, true, 10, LATE_MILLIS - 1);

        assertUnhurried(purge);
        assertThat(purge.wasBehind()).isFalse();
    }

    @Test
    void purge_that_is_behind_takes_large_parts_without_rest() {
        visitOften(purge, true, 10, LATE_MILLIS);

        assertThat(purge.atOnce()).isEqualTo(ScanPace.MAX_PURGED_AT_ONCE);
        assertThat(purge.restMillis(10)).isOne();
    }

    @Test
    void check_rests_only_while_its_witnesses_are_slow() {
        ScanPace check = ScanPace.ofCheck(PEER_TIMEOUT_MILLIS);
        assertThat(check.restMillis(10)).isOne();

        visitOften(check, false, PEER_TIMEOUT_MILLIS / 2, 0);
        assertUnhurried(check);

        visitOften(check, false, 10, 0);
        assertThat(check.restMillis(10)).isOne();
    }

    @Test
    void purge_that_removes_nothing_more_slows_down_again() {
        visitOften(purge, true, 10, LATE_MILLIS);
        visitOften(purge, false, 10, 2 * LATE_MILLIS);

        assertUnhurried(purge);
        assertThat(purge.wasBehind()).isTrue();
    }

    @Test
    void parts_stay_small_where_twice_the_work_would_time_out() {
        visitOften(purge, true, PEER_TIMEOUT_MILLIS / 2, LATE_MILLIS);

        assertThat(purge.atOnce()).isEqualTo(128);
    }

    @Test
    void purge_with_small_batches_keeps_the_usual_parts_while_it_is_behind() {
        ScanPace smallBatches = ScanPace.ofPurge(EVERY_MILLIS, 32, PEER_TIMEOUT_MILLIS);

        visitOften(smallBatches, true, 10, LATE_MILLIS);

        assertThat(smallBatches.atOnce()).isEqualTo(128);
    }

    @Test
    void failure_halves_the_part_and_ends_the_hurry() {
        visitOften(purge, true, 10, LATE_MILLIS);

        purge.failed();

        assertThat(purge.atOnce()).isEqualTo(ScanPace.MAX_PURGED_AT_ONCE / 2);
        assertThat(purge.isBehind()).isFalse();
    }

    @Test
    void other_scans_never_hurry() {
        ScanPace scan = ScanPace.unhurried();

        visitOften(scan, true, 10, 1_000 * LATE_MILLIS);

        assertUnhurried(scan);
    }
}
