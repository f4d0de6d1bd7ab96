package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.ServedRequests;
import io.kvorum.cluster.status.ServedRequests.Bucket;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestTotalsTest {
    private final MockClock clock = new MockClock();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);

    private void answered(HttpMethod method, String route, int status, long millis) {
        new PathMeters(registry, route)
                .record(method.name(), status, Duration.ofMillis(millis).toNanos());
    }

    @Test
    void a_node_that_has_answered_nothing_tells_all_bounds() {
        ServedRequests requests = RequestTotals.of(registry);

        assertThat(List.of(requests.read(), requests.write(), requests.batch())).allSatisfy(counts -> {
            assertThat(counts.count()).isZero();
            assertThat(counts.buckets())
                    .map(Bucket::seconds)
                    .containsExactly(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);
        });
    }

    @Test
    void buckets_are_cumulative_over_methods_and_statuses_and_forget_nothing() {
        answered(HttpMethod.GET, "/kv/:key", 200, 1);
        answered(HttpMethod.HEAD, "/kv/:key", 404, 4);
        clock.add(Duration.ofDays(30));
        answered(HttpMethod.GET, "/kv/:key", 499, 2_000);
        answered(HttpMethod.GET, "/kv/:key", 500, 11_000);

        ServedRequests.Counts reads = RequestTotals.of(registry).read();

        assertThat(reads.count()).isEqualTo(4);
        assertThat(reads.failed()).isEqualTo(1);
        assertThat(reads.buckets())
                .map(Bucket::count)
                .containsExactly(1L, 1L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 3L, 3L, 3L);
    }

    @Test
    void lists_and_calls_of_other_nodes_count_as_no_kind() {
        List.of(HttpMethod.PUT, HttpMethod.DELETE, HttpMethod.PATCH, HttpMethod.OPTIONS)
                .forEach(method -> answered(method, "/kv/:key", 200, 1));
        answered(HttpMethod.POST, "/kv", 200, 1);
        answered(HttpMethod.GET, "/kv", 200, 1);
        answered(HttpMethod.GET, "/internal/fetch/:key", 200, 1);

        ServedRequests requests = RequestTotals.of(registry);

        assertThat(List.of(requests.read(), requests.write(), requests.batch()))
                .map(ServedRequests.Counts::count)
                .containsExactly(0L, 3L, 1L);
    }
}
