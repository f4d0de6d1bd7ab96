package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HealthChecksTest {
    private static final Endpoint A = Endpoint.parse("a:1");
    private static final Endpoint B = Endpoint.parse("b:1");

    private final VirtualTime time = new VirtualTime();
    private final Endpoints endpoints = new Endpoints(KvClientOptions.of("a:1", "b:1"), time.clock()::nanoTime);
    private final HealthChecks checks =
            new HealthChecks(endpoints, time.scheduler(), time.clock()::nanoTime, this::probe);

    /** An endpoint without an entry is frozen. */
    private final Map<Endpoint, Integer> roundTrips = new HashMap<>(Map.of(A, 1, B, 1));

    private final Map<Endpoint, String> sickness = new HashMap<>();
    private final List<String> reasonsToLeave = new ArrayList<>();
    private boolean isLoading;

    private Future<HealthChecks.Report> probe(Endpoint endpoint) {
        Promise<HealthChecks.Report> report = Promise.promise();
        if (roundTrips.containsKey(endpoint)) {
            time.scheduler().after(roundTrips.get(endpoint), () -> {
                endpoints.heard(endpoint, sickness.containsKey(endpoint));
                report.complete(new HealthChecks.Report(200, sickness.get(endpoint)));
            });
        } else {
            time.scheduler().after(1_000, () -> report.fail("no answer"));
        }
        return report.future();
    }

    @Test
    void an_endpoint_is_silent_without_any_history_when_another_one_answers() {
        roundTrips.remove(A);
        checks.suspect(A);
        time.advance(160);
        assertThat(endpoints.isSilent(A)).isTrue();
    }

    @Test
    void no_endpoint_is_blamed_when_all_are_slow() {
        roundTrips.putAll(Map.of(A, 900, B, 400));
        checks.suspect(A);
        time.advance(5_000);
        assertThat(endpoints.isInTrouble(A)).isFalse();
    }

    @Test
    void an_idle_watch_leaves_a_frozen_endpoint_within_a_second() {
        checks.watch(A, () -> isLoading, reasonsToLeave::add);
        time.advance(5_110);
        assertThat(reasonsToLeave).isEmpty();
        roundTrips.remove(A);
        time.advance(1_000);
        assertThat(reasonsToLeave).hasSize(1);
    }

    @Test
    void a_watch_stays_at_an_endpoint_that_paused_while_it_was_loading() {
        isLoading = true;
        roundTrips.put(A, 500);
        checks.watch(A, () -> isLoading, reasonsToLeave::add);
        time.advance(450);
        assertThat(endpoints.isSilent(A)).isTrue();

        roundTrips.put(A, 1);
        time.advance(160);
        isLoading = false;
        assertThat(endpoints.isInTrouble(A)).isTrue();
        time.advance(5_000);
        assertThat(reasonsToLeave).isEmpty();
    }

    @Test
    void a_loading_watch_leaves_a_frozen_endpoint_when_a_probe_times_out() {
        roundTrips.remove(A);
        checks.watch(A, () -> true, reasonsToLeave::add);
        time.advance(1_200);
        assertThat(reasonsToLeave).containsExactly("no answer");
    }

    @Test
    void a_loading_watch_leaves_a_sick_endpoint() {
        sickness.put(A, "disk-hung");
        checks.watch(A, () -> true, reasonsToLeave::add);
        time.advance(300);
        assertThat(reasonsToLeave).containsExactly("the node is unhealthy");
    }

    @Test
    void without_a_better_endpoint_a_watch_stays_at_a_full_node_but_not_at_an_isolated_one() {
        roundTrips.remove(B);
        endpoints.failed(B, 0);
        sickness.put(A, "disk-full");
        checks.watch(A, () -> isLoading, reasonsToLeave::add);
        time.advance(5_000);
        assertThat(reasonsToLeave).isEmpty();
        sickness.put(A, "isolated");
        time.advance(700);
        assertThat(reasonsToLeave).containsExactly("the node is isolated from its peers");
    }

    @Test
    void a_sick_node_is_restored_only_when_it_no_longer_says_so_and_probes_end_with_the_last_watch() {
        sickness.put(A, "disk-hung");
        endpoints.heard(A, true);
        Scheduler.Cancellable watch = checks.watch(B, () -> isLoading, reasonsToLeave::add);
        time.advance(5_000);
        assertThat(endpoints.inOrder()).containsExactly(B, A);
        sickness.clear();
        time.advance(5_000);
        assertThat(endpoints.inOrder()).containsExactly(A, B);
        watch.cancel();
        time.advance(200);
        assertThat(time.pendingTimers()).isZero();
    }
}
