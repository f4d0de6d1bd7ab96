package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestOptions;
import io.kvorum.storage.EngineType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three nodes serve the same applications for up to a hundred days. Each day they run for a minute and a half, in
 * which every background job comes due, and the rest is skipped.
 */
class HundredDaysTest {
    private static final int DAY_SECONDS = 86_400;
    private static final int SIMULATED_SECONDS_PER_DAY = 90;
    private static final int ITERATIONS_PER_DAY = 4;
    private static final String VALUE = "v".repeat(500);

    /** The size of a value with its key and vector clock. */
    private static final int BYTES_PER_KEY = 750;

    /** The scrub reads every row of a live key: its record, its hash, its live row and two expiry rows. */
    private static final int ROWS_PER_KEY = 5;

    private record Day(int number, int liveKeys, long bytes, long rowsRead) {}

    @ParameterizedTest
    @EnumSource(EngineType.class)
    @Tag("long")
    void space_and_reads_grow_only_with_the_live_data_for_ten_days(EngineType engine) {
        assertBoundedGrowth(engine, 10, 1);
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    @Tag("long")
    @Tag("full")
    void space_and_reads_grow_only_with_the_live_data_for_a_hundred_days(EngineType engine) {
        assertBoundedGrowth(engine, 100, 10);
    }

    private static void assertBoundedGrowth(EngineType engine, int dayCount, int retentionDays) {
        int steadyFromDay = 2 * retentionDays;
        PurgeScript script = new PurgeScript(
                engine,
                "{'tombstones':{'keepSeconds':" + retentionDays * DAY_SECONDS
                        + "},'quorum':{'maxTimeoutMs':30000},'clock':{'maxSkewMs':10000}}");
        List<Day> days = IntStream.range(0, dayCount)
                .mapToObj(number -> simulateDay(script, number))
                .toList();

        Day first = days.get(steadyFromDay);
        assertThat(days.subList(steadyFromDay, days.size())).allSatisfy(day -> {
            long moreKeys = (long) day.liveKeys() - first.liveKeys();
            assertThat(day.liveKeys()).isEqualTo(ITERATIONS_PER_DAY * (Math.min(day.number() + 1, 90) + 1));
            assertThat(day.bytes()).isLessThanOrEqualTo(first.bytes() * 11 / 10 + moreKeys * BYTES_PER_KEY);
            assertThat(day.rowsRead()).isLessThanOrEqualTo(first.rowsRead() * 13 / 10 + moreKeys * ROWS_PER_KEY);
        });
        new PurgeFinalChecks(script.cluster).check(script.cluster.nodes());
    }

    private static Day simulateDay(PurgeScript script, int number) {
        long startNanos = script.cluster.time().nowNanos();
        long rowsBefore = script.a.process().rowsRead();
        script.advanceSeconds(5);
        for (int i = 0; i < ITERATIONS_PER_DAY; i++) {
            runWorkload(script, "/" + number + "/" + i);
        }
        script.advanceSeconds(SIMULATED_SECONDS_PER_DAY);
        long rowsRead = script.a.process().rowsRead() - rowsBefore;
        long bytes = new PurgeFinalChecks(script.cluster)
                .records(script.a).stream()
                        .mapToLong(record -> record.line().length)
                        .sum();

        script.cluster
                .time()
                .jumpForward(startNanos
                        + DAY_SECONDS * PurgeScript.SECOND
                        - script.cluster.time().nowNanos());
        return new Day(number, script.a.process().storage().keyCount(), bytes, rowsRead);
    }

    private static void runWorkload(PurgeScript script, String id) {
        script.put("session" + id, VALUE);
        script.expire("session" + id, 10);
        script.delete("uncached" + id);
        script.delete("cache" + id);
        script.write("cache" + id, VALUE, PurgeScript.ttl(RequestOptions.NONE, 10));
        script.write("idempotency" + id, VALUE, PurgeScript.ttl(PurgeScript.IF_ABSENT, 3_600));
        script.write("lock" + id, "owner", PurgeScript.ttl(PurgeScript.IF_ABSENT, 15));
        script.delete("lock" + id);
        script.write("invoice" + id, VALUE, PurgeScript.ttl(RequestOptions.NONE, 90L * DAY_SECONDS));
    }
}
