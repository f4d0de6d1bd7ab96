package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.micrometer.MicrometerMetricsOptions;
import io.vertx.micrometer.VertxPrometheusOptions;
import io.vertx.micrometer.backends.BackendRegistries;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's meters in the registry of its application. */
class EmbeddedMetersTest {
    private Vertx vertx;

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        await(vertx.close());
    }

    private EmbeddedKvorum start(String id, MeterRegistry meters) {
        return await(EmbeddedKvorum.start(vertx, Verticles.config(id, directory), meters));
    }

    private static String url(EmbeddedKvorum node, String path) {
        return "http://localhost:" + node.port() + path;
    }

    private static List<String> series(String scraped) {
        return scraped.lines()
                .filter(line -> line.startsWith("kvorum_"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .toList();
    }

    @Test
    void two_nodes_share_a_registry_and_each_takes_its_meters_away() {
        vertx = Vertx.vertx();
        PrometheusMeterRegistry meters =
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
        EmbeddedKvorum first = start("first", meters);
        EmbeddedKvorum second = start("second", meters);
        await(first.client().put("k", "v"));
        await(EmbeddedKvorum.start(vertx, Verticles.config("first", directory), meters)
                .otherwiseEmpty());

        assertThat(meters.scrape())
                .contains("kvorum_keys{kvorum_node=\"first\"} 1.0", "kvorum_keys{kvorum_node=\"second\"} 0.0")
                .contains("kvorum_quorum_requests_total{kind=\"write\",kvorum_node=\"first\",result=\"met\"} 1.0")
                .doesNotContain("jvm_");
        assertThat(meters.get("kvorum.wal.batch.records")
                        .tag("kvorum.node", "first")
                        .summary()
                        .count())
                .isPositive();

        await(first.stop());
        assertThat(meters.scrape()).contains("kvorum_node=\"second\"").doesNotContain("first\"");
        await(second.stop());
        assertThat(meters.getMeters()).isEmpty();
        assertThat(meters.isClosed()).isFalse();
    }

    @Test
    void the_registry_has_the_series_and_buckets_of_the_nodes_own_route() {
        vertx = Vertx.vertx();
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        EmbeddedKvorum node = start("inside", meters);
        Http.get(url(node, "/kv/k"));
        String request = "kvorum_http_requests_seconds_count{%smethod=\"GET\",route=\"/kv/:key\",status=\"404\"} 1";
        Awaitility.await().until(() -> meters.scrape().contains(request.formatted("kvorum_node=\"inside\",")));

        String own = Http.get(url(node, "/metrics")).body();

        assertThat(own).contains(request.formatted(""), "jvm_memory_used_bytes").doesNotContain("kvorum_node=");
        String untagged = meters.scrape()
                .replace("{kvorum_node=\"inside\"}", "")
                .replace("kvorum_node=\"inside\",", "")
                .replace(",kvorum_node=\"inside\"", "");
        assertThat(series(untagged)).containsAll(series(own));
    }

    @Test
    void a_registry_that_throws_does_not_stop_the_node() {
        vertx = Vertx.vertx();
        MeterRegistry meters = new SimpleMeterRegistry();
        meters.counter("kvorum.keys", "kvorum.node", "inside");

        EmbeddedKvorum node = start("inside", meters);

        assertThat(Http.get(url(node, "/metrics")).body()).contains("kvorum_keys 0.0");
    }

    @Test
    void the_default_registry_of_vertx_gets_the_meters_unasked() {
        vertx = Vertx.vertx(new VertxOptions()
                .setMetricsOptions(new MicrometerMetricsOptions()
                        .setPrometheusOptions(new VertxPrometheusOptions().setEnabled(true))
                        .setEnabled(true)));
        JsonObject settings = Verticles.settings("inside", directory);
        KvorumVerticle kvorum = new KvorumVerticle();
        await(vertx.deployVerticle(kvorum, new DeploymentOptions().setConfig(settings)));

        await(kvorum.client().put("k", "v"));

        assertThat(BackendRegistries.getDefaultNow().get("kvorum.keys").gauge().value())
                .isEqualTo(1);
    }
}
