package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsTest {
    private static final Endpoint A = Endpoint.parse("a:1");
    private static final Endpoint B = Endpoint.parse("b:1");
    private static final Endpoint C = Endpoint.parse("c:1");

    private final AtomicLong now = new AtomicLong(-5_000_000_000L);
    private final Endpoints endpoints =
            new Endpoints(KvClientOptions.of("a:1", "b:1", "c:1", "a:1").backoff(Duration.ofMillis(100)), now::get);

    @ParameterizedTest
    @CsvSource({
        "localhost:8080, http://localhost:8080",
        "http://localhost:8080/, http://localhost:8080",
        "https://kv.example.org, https://kv.example.org:443",
        "http://kv.example.org/a/b//, http://kv.example.org:80/a/b",
        "[::1]:8080, http://[::1]:8080",
        "HTTP://h:1, http://h:1",
        "kv_1:8080, http://kv_1:8080",
        "http://kv_1/a, http://kv_1:80/a"
    })
    void an_endpoint_is_read_from_what_people_type(String text, String meaning) {
        assertThat(Endpoint.parse(text)).hasToString(meaning);
    }

    @Test
    void an_ipv6_host_keeps_the_brackets_that_the_host_header_needs() {
        assertThat(Endpoint.parse("http://[::1]:8080").host()).isEqualTo("[::1]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "ftp://h:1", "http://", "h:0", "h:70000", "h:x", "u@h:1", "h:1?q", "h:1#f", "a b:1", "::1:80"
            })
    void what_is_no_endpoint_is_refused_with_an_example(String text) {
        assertThatThrownBy(() -> KvClientOptions.of(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("localhost:8080");
    }

    @Test
    void without_trouble_the_given_order_holds_and_doubles_count_once() {
        assertThat(endpoints.inOrder()).isEqualTo(List.of(A, B, C));
    }

    @Test
    void a_failed_endpoint_goes_last_until_it_has_answered_however_long_ago_it_failed() {
        assertThat(endpoints.isInTrouble(A)).isFalse();
        failed(A);
        assertThat(endpoints.isInTrouble(A)).isTrue();
        assertThat(endpoints.inOrder()).isEqualTo(List.of(B, C, A));
        after(100);
        assertThat(endpoints.inOrder()).isEqualTo(List.of(B, C, A));
        endpoints.answered(A, now.get());
        assertThat(endpoints.inOrder()).isEqualTo(List.of(A, B, C));
        assertThat(endpoints.isInTrouble(A)).isFalse();
    }

    @Test
    void one_caller_asks_whether_an_endpoint_whose_backoff_has_ended_works_again() {
        failed(A);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(100);
        assertThat(endpoints.dueForProbe()).containsExactly(A);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(100);
        assertThat(endpoints.dueForProbe()).as("the first one heard nothing").containsExactly(A);
        endpoints.answered(A, now.get());
        after(100);
        assertThat(endpoints.dueForProbe()).isEmpty();
    }

    @Test
    void backoff_doubles_with_each_failure_in_a_row_and_ends_with_an_answer() {
        failed(A);
        after(100);
        failed(A);
        after(199);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(1);
        assertThat(endpoints.dueForProbe()).containsExactly(A);

        failed(A);
        endpoints.answered(A, now.get());
        failed(A);
        after(100);
        assertThat(endpoints.dueForProbe()).containsExactly(A);
    }

    @Test
    void backoff_stops_growing_at_thirty_seconds() {
        for (int i = 0; i < 100; i++) {
            failed(A);
        }
        after(29_999);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(1);
        assertThat(endpoints.dueForProbe()).containsExactly(A);
    }

    @Test
    void attempts_that_one_outage_ends_are_one_failure() {
        long begun = now.get();
        after(10);
        for (int i = 0; i < 100; i++) {
            endpoints.failed(A, begun);
        }
        after(99);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(1);
        assertThat(endpoints.dueForProbe()).containsExactly(A);

        failed(A);
        after(199);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(1);
        assertThat(endpoints.dueForProbe()).containsExactly(A);
    }

    @Test
    void an_endpoint_rests_from_the_last_failure_on_though_only_the_first_counted() {
        long begun = now.get();
        after(10);
        failed(A);
        after(60);
        endpoints.failed(A, begun);
        after(99);
        assertThat(endpoints.dueForProbe()).isEmpty();
        after(1);
        assertThat(endpoints.dueForProbe()).containsExactly(A);
    }

    @Test
    void when_all_failed_the_one_whose_backoff_ends_first_comes_first() {
        failed(B);
        after(10);
        failed(C);
        after(10);
        failed(A);
        assertThat(endpoints.inOrder()).isEqualTo(List.of(B, C, A));
    }

    @Test
    void an_endpoint_that_passes_its_probe_and_fails_again_continues_its_backoff() {
        endpoints.avoid(A, now.get());
        after(100);
        endpoints.restore(A);
        assertThat(endpoints.inOrder()).startsWith(A);
        endpoints.avoid(A, now.get());
        after(199);
        assertThat(endpoints.dueForProbe()).isEmpty();
    }

    @Test
    void a_node_that_calls_itself_sick_is_avoided_although_it_serves_calls_unless_all_do() {
        endpoints.heard(A, true);
        endpoints.answered(A, now.get());
        assertThat(endpoints.inOrder()).containsExactly(B, C, A);
        endpoints.heard(C, true);
        after(1);
        endpoints.heard(B, true);
        assertThat(endpoints.inOrder()).containsExactly(A, B, C);
    }

    @Test
    void reads_prefer_a_clearly_nearer_endpoint_and_all_calls_leave_a_much_slower_one() {
        for (int probe = 0; probe < 2; probe++) {
            assertThat(endpoints.nearestFirst(List.of(A, B, C))).containsExactly(A, B, C);
            survey(1, 150, 30, 1);
        }
        assertThat(endpoints.nearestFirst(List.of(A, B, C))).startsWith(C);
        assertThat(endpoints.inOrder()).containsExactly(B, C, A);
    }

    @Test
    void only_reads_avoid_other_zones_and_only_after_several_probes() {
        survey(3, 2.3, 0.3, 2.3);
        assertThat(endpoints.fartherForReads()).isEmpty();

        survey(1, 2.3, 0.3, 2.3);
        assertThat(endpoints.fartherForReads()).containsOnly(A, C);
        assertThat(endpoints.nearestFirst(List.of(A, B, C))).containsExactly(A, B, C);
    }

    @ParameterizedTest
    @CsvSource({"0.1, 0.9", "2, 3.9"})
    void an_endpoint_is_not_farther_unless_it_is_twice_as_far_and_by_a_millisecond(double near, double far) {
        survey(16, near, far, far);
        assertThat(endpoints.fartherForReads()).isEmpty();
    }

    @Test
    void a_near_endpoint_stays_preferred_through_some_slow_probes_but_not_for_ever() {
        survey(4, 2.3, 0.3, 2.3);
        survey(12, 2.3, 3, 2.3);
        assertThat(endpoints.fartherForReads()).containsOnly(A, C);

        survey(1, 2.3, 3, 2.3);
        assertThat(endpoints.fartherForReads()).isEmpty();
    }

    @Test
    void an_unhealthy_endpoint_makes_no_other_seem_far() {
        failed(B);
        survey(4, 2.3, 0.3, 5);
        assertThat(endpoints.fartherForReads()).containsOnly(C);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.3, 3, 30})
    void equally_near_endpoints_share_the_reads_however_noisy_the_probes(double meanMillis) {
        Random random = new Random(1);
        DoubleSupplier noisy = () -> 0.2 + meanMillis * random.nextExponential();
        int surveys = 2_000;
        int avoided = 0;
        for (int i = 0; i < surveys; i++) {
            survey(1, noisy.getAsDouble(), noisy.getAsDouble(), noisy.getAsDouble());
            avoided += endpoints.fartherForReads().size();
        }
        assertThat(avoided).isLessThan(surveys / 10);
    }

    /** Records probes of A, B and C that took so many milliseconds. */
    private void survey(int times, double... millis) {
        for (int i = 0; i < times * millis.length; i++) {
            endpoints.probed(endpoints.all().get(i % millis.length), Math.round(1e6 * millis[i % millis.length]));
        }
    }

    /** An attempt that failed at once. */
    private void failed(Endpoint endpoint) {
        endpoints.failed(endpoint, now.get());
    }

    private void after(long millis) {
        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void a_late_failure_at_a_member_that_has_left_causes_no_probes() {
        endpoints.use(List.of(A, B));

        endpoints.failed(C, now.get());
        now.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(endpoints.dueForProbe()).isEmpty();
    }
}
