package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the client expects of its line, by a clock that the test moves. */
class SlowLineTest {
    private static final int FILE = 900_000;

    private long nanos;
    private final Uploads uploads = new Uploads(() -> nanos);

    private void upload(int bytes, long millis, int status) {
        Uploads.Upload upload = uploads.begin(bytes);
        nanos += MILLISECONDS.toNanos(millis);
        upload.end(status);
    }

    @Test
    void a_line_counts_as_slow_until_a_request_of_similar_size_has_succeeded() {
        assertThat(uploads.allowanceMillis(100)).isZero();
        assertThat(uploads.allowanceMillis(FILE)).isGreaterThan(50_000);
        upload(8_000, 1, 200);
        upload(FILE, 1, 401);
        assertThat(uploads.allowanceMillis(FILE)).isGreaterThan(50_000);

        upload(FILE, 450, 200);

        assertThat(uploads.allowanceMillis(FILE)).isEqualTo(1_800);
    }

    @Test
    void the_estimate_falls_at_once_and_rises_by_steps() {
        upload(FILE, 10, 200);
        upload(FILE, 1_800, 503);
        assertThat(uploads.allowanceMillis(FILE)).isEqualTo(7_200);

        upload(FILE, 10, 200);

        assertThat(uploads.allowanceMillis(FILE)).isEqualTo(3_600);
    }

    @Test
    void a_node_that_pauses_does_not_make_the_line_slower_than_an_unmeasured_one() {
        upload(8_000, 2_000, 504);

        assertThat(uploads.allowanceMillis(8_000)).isEqualTo(500);
    }

    @Test
    void requests_queue_behind_those_under_way_and_a_lost_one_teaches_nothing() {
        upload(FILE, 100, 200);
        Uploads.Upload lost = uploads.begin(FILE);
        assertThat(uploads.allowanceMillis(100)).isEqualTo(400);
        assertThat(uploads.allowanceMillis(FILE)).isEqualTo(800);

        nanos += MILLISECONDS.toNanos(5_000);
        lost.end(0);

        assertThat(uploads.allowanceMillis(FILE)).isEqualTo(400);
    }

    @Test
    void a_response_is_on_time_while_it_moves_fast_enough_for_its_deadline() {
        Download download = new Download(FILE, 0);
        long second = MILLISECONDS.toNanos(1_000);
        assertThat(download.saturatesLink()).isFalse();
        download.arrived(FILE / 3, second);

        assertThat(download.saturatesLink()).isTrue();
        assertThat(download.isOnTime(second, 2_100)).isTrue();
        assertThat(download.isOnTime(second, 1_900)).isFalse();
        assertThat(download.isOnTime(2 * second, 60_000)).isFalse();
    }
}
