package io.kvorum.client.update;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Entropy;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that update one key in a loop, on virtual time. */
class PacingTest {
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final int UPDATES = 5_000;

    private final VirtualTime time = new VirtualTime();
    private final Entropy entropy = new SeededEntropy(Seeds.seed());
    private int version;

    private final class Client {
        private final Pacing pacing = new Pacing(entropy);
        private final int meanAttemptMillis;
        private long calledNanos = now();
        private long pausedMillis;

        Client(int meanAttemptMillis) {
            this.meanAttemptMillis = meanAttemptMillis;
        }

        void queue() {
            long leftMillis = TIMEOUT_MILLIS - NANOSECONDS.toMillis(now() - calledNanos);
            assertThat(leftMillis)
                    .as("the time left for the client of %d ms", meanAttemptMillis)
                    .isPositive();
            long pauseMillis = pacing.takePauseMillis(now(), leftMillis);
            pausedMillis += pauseMillis;
            time.scheduler().after(pauseMillis, () -> afterOneWay(readFrom(now())));
        }

        private Runnable readFrom(long startNanos) {
            return () -> {
                int read = version;
                afterOneWay(() -> afterOneWay(() -> write(read, startNanos)));
            };
        }

        private void write(int read, long startNanos) {
            if (read == version) {
                version++;
                afterOneWay(() -> won(startNanos));
            } else {
                afterOneWay(() -> lost(startNanos));
            }
        }

        private void won(long startNanos) {
            pacing.won(startNanos, now());
            calledNanos = now();
            queue();
        }

        private void lost(long startNanos) {
            pacing.lost(startNanos, now());
            time.scheduler().after(Pacing.retryDelayMillis(now() - startNanos, entropy), this::queue);
        }

        /** An attempt is two round trips. */
        private void afterOneWay(Runnable next) {
            time.scheduler().after(Math.round(meanAttemptMillis / 4.0 * (0.5 + entropy.nextDouble())), next);
        }
    }

    private long now() {
        return time.clock().nanoTime();
    }

    private void run(List<Client> clients) {
        clients.forEach(Client::queue);
        assertThat(time.runUntil(() -> version == UPDATES, 1_000_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"8 8 8 8", "40 40 40 40", "4 24", "5 5 5 25", "12 12 12 36", "8 8 8 8 8 8 8 8 8 8 8 8"})
    void no_update_times_out_among_busy_clients(String attemptMillis) {
        run(Stream.of(attemptMillis.split(" "))
                .map(millis -> new Client(Integer.parseInt(millis)))
                .toList());
    }

    @Test
    void a_client_without_rivals_pauses_for_a_quarter_of_its_working_time() {
        Client alone = new Client(8);
        run(List.of(alone));

        assertThat(alone.pausedMillis / (8.0 * UPDATES)).isBetween(0.2, 0.3);
    }

    @Test
    void occasional_updates_never_wait() {
        Pacing pacing = new Pacing(entropy);
        for (int update = 0; update < 100; update++) {
            assertThat(pacing.takePauseMillis(now(), TIMEOUT_MILLIS)).isZero();
            pacing.won(now(), time.deadlineAfter(100));
            time.advance(150);
        }
    }

    @ParameterizedTest
    @CsvSource({"25, 60, 5", "25, 100, 1", "300, 600, 2"})
    void conflicts_on_a_mostly_free_key_cause_no_pause(int attemptMillis, int idleMillis, int updatesPerConflict) {
        Pacing pacing = new Pacing(entropy);
        for (int update = 0; update < 100; update++) {
            assertThat(pacing.takePauseMillis(now(), TIMEOUT_MILLIS)).isZero();
            if (update % updatesPerConflict == 0) {
                pacing.lost(now(), time.deadlineAfter(attemptMillis));
                time.advance(attemptMillis);
            }
            pacing.won(now(), time.deadlineAfter(attemptMillis));
            time.advance(attemptMillis + idleMillis);
        }
    }

    @Test
    void short_gaps_do_not_make_up_for_conflicts() {
        Pacing pacing = new Pacing(entropy);
        long longestMillis = 0;
        for (int update = 0; update < 100; update++) {
            long pauseMillis = pacing.takePauseMillis(now(), TIMEOUT_MILLIS);
            longestMillis = Math.max(longestMillis, pauseMillis);
            time.advance(pauseMillis);
            pacing.lost(now(), time.deadlineAfter(10));
            pacing.won(time.deadlineAfter(10), time.deadlineAfter(20));
            time.advance(40);
        }

        assertThat(longestMillis).isGreaterThan(200);
    }

    @Test
    void a_pause_leaves_the_next_update_most_of_its_time() {
        Pacing pacing = new Pacing(entropy);
        long second = MILLISECONDS.toNanos(1000);
        pacing.lost(0, second);
        pacing.won(second, 2 * second);

        assertThat(pacing.takePauseMillis(2 * second, 100)).isEqualTo(25);
        assertThat(pacing.takePauseMillis(2 * second, 100)).isZero();
    }
}
