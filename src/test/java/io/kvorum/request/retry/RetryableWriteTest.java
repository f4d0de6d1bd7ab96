package io.kvorum.request.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.request.Attempt;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Window;
import io.kvorum.version.WriteId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryableWriteTest {
    private static final long NOW = 1_763_846_033_123L;
    private static final long MILLI = 1_000_000;
    private static final WriteKind PUT = new WriteKind(true, true, null);
    private static final WriteKind ROUND = new WriteKind(false, false, null);

    private long nanos;
    private long names;
    private final WriteIds ids = new WriteIds(() -> nanos, () -> ++names);

    @BeforeEach
    void hearTheTime() {
        ids.hear(NOW, 0);
    }

    private static Attempt send(RetryableWrite write) {
        return Attempt.of(write.nextAttempt(100));
    }

    @Test
    void a_repeat_keeps_the_id_and_its_window_begins_after_the_last() {
        RetryableWrite put = ids.begin("k", PUT);
        Attempt first = send(put);
        nanos += 30 * MILLI;

        assertThat(put.delayMillis()).isEqualTo(70);
        Attempt repeat = send(put);

        assertThat(List.of(first.first(), repeat.first())).containsExactly(true, false);
        assertThat(repeat.id()).isEqualTo(first.id());
        assertThat(repeat.window().from()).isGreaterThanOrEqualTo(first.window().to());
    }

    @ParameterizedTest
    @CsvSource({"200, 4600, 400", "2000, 4600, 2300", "3000, 4600, 3000", "650, 1350, 1300"})
    void doubling_a_long_window_leaves_time_for_another_attempt(
            long patienceMillis, long remainingMillis, long expectedMillis) {
        RetryableWrite put = ids.begin("k", PUT);
        send(put);
        nanos += 400 * MILLI;

        put.nextAttempt(patienceMillis, remainingMillis);

        assertThat(put.delayMillis()).isEqualTo(expectedMillis);
    }

    @Test
    void a_round_keeps_its_id_through_a_refusal_until_the_id_itself_is_refused() {
        RetryableWrite add = ids.begin("k", ROUND);
        Attempt refused = send(add);

        add.failed(FailureCode.OVERLOADED, true);
        assertThat(send(add)).isEqualTo(refused);
        add.failed(FailureCode.ID_TOO_OLD, true);

        assertThat(send(add).id().birth()).isGreaterThan(refused.id().birth());
    }

    @Test
    void only_the_latest_attempt_ends_a_plain_write() {
        assertThat(ids.begin("k", PUT).acceptsEarlierSuccess()).isFalse();
        assertThat(ids.begin("k", ROUND).acceptsEarlierSuccess()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "PRECONDITION_FAILED,FAIL",
        "NOT_FOUND,FAIL",
        "OVERLOADED,RETRY",
        "ID_TOO_OLD,RESEND",
        "FORBIDDEN,UNKNOWN",
        "LEVEL_NOT_REACHED,UNKNOWN"
    })
    void after_a_lost_attempt_only_a_refusal_with_a_receipt_is_final(FailureCode code, Next next) {
        RetryableWrite add = ids.begin("k", ROUND);
        send(add);
        send(add);

        assertThat(add.failed(code, true)).isEqualTo(next);
        assertThat(add.isInDoubt()).isTrue();
    }

    @Test
    void a_write_whose_ids_keep_being_refused_goes_without_one_and_is_not_repeated() {
        RetryableWrite put = ids.begin("k", PUT);
        List<Long> lengths = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Window window = send(put).window();
            lengths.add(window.to().millis() - window.from().millis());
            assertThat(put.failed(FailureCode.ID_TOO_OLD, true)).isEqualTo(Next.RESEND);
        }

        assertThat(lengths).containsExactly(100L, 200L, 400L);
        assertThat(send(put)).isNull();
        assertThat(put.failed(FailureCode.OUTCOME_UNKNOWN, true)).isEqualTo(Next.UNKNOWN);
    }

    @Test
    void the_next_write_of_the_key_is_born_after_an_abandoned_window() {
        RetryableWrite abandoned = ids.begin("k", PUT);
        Window window = send(abandoned).window();
        abandoned.end();

        assertThat(ids.begin("other", PUT).delayMillis()).isZero();
        RetryableWrite next = ids.begin("k", ROUND);
        assertThat(next.delayMillis()).isEqualTo(100);
        assertThat(send(next).id().birth()).isGreaterThan(window.to());
    }

    @Test
    void the_next_write_is_born_after_the_timestamp_of_a_success() {
        RetryableWrite put = ids.begin("k", PUT);
        send(put);
        put.succeeded(HybridTimestamp.ofMillis(NOW + 50), null);

        assertThat(send(ids.begin("k", PUT)).id().birth()).isGreaterThan(HybridTimestamp.ofMillis(NOW + 50));
    }

    @Test
    void done_stops_short_of_the_oldest_open_call_to_the_key() {
        RetryableWrite older = ids.begin("k", ROUND);
        HybridTimestamp birth = send(older).id().birth();
        RetryableWrite newer = ids.begin("k", ROUND);

        assertThat(send(newer).done()).isLessThan(birth);
        older.end();
        assertThat(send(newer).done()).isEqualTo(birth);
    }

    @Test
    void a_slow_response_leaves_the_time_alone_and_a_clock_that_was_set_back_changes_the_name() {
        nanos += 8_000 * MILLI;
        ids.hear(NOW + 1, 0);
        WriteId before = send(ids.begin("k", ROUND)).id();
        ids.hear(NOW, nanos);
        WriteId after = send(ids.begin("k", ROUND)).id();

        assertThat(List.of(before.birth().millis(), after.birth().millis())).containsExactly(NOW + 8_000, NOW);
        assertThat(after.client()).isNotEqualTo(before.client());
    }

    @Test
    void a_retry_still_reports_an_abandoned_write_as_done_after_the_name_has_changed() {
        nanos += 8_000 * MILLI;
        RetryableWrite abandoned = ids.begin("k", PUT);
        WriteId stray = send(abandoned).id();
        abandoned.end();
        RetryableWrite later = ids.begin("k", ROUND);
        send(later);
        ids.hear(NOW, nanos);

        Attempt retry = send(later);

        assertThat(retry.id().client()).isEqualTo(stray.client());
        assertThat(retry.done()).isGreaterThanOrEqualTo(stray.birth());
    }
}
