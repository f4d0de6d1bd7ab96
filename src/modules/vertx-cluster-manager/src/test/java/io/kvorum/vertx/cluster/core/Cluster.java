package io.kvorum.vertx.cluster.core;

import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.rules.ExternalResource;

/** Gives each run of one of Vert.x's tests a cluster of its own, on the nodes that -Dkvorum.endpoints names. */
final class Cluster extends ExternalResource {
    private JsonObject settings;

    @Override
    protected void before() {
        settings = JsonObject.of(
                "endpoints",
                Objects.requireNonNull(System.getProperty("kvorum.endpoints"), "Run .ci/cluster-manager"),
                "clusterName",
                UUID.randomUUID().toString(),
                "host",
                "127.0.0.1",
                "memberTimeoutMs",
                "10s",
                "allowedClasses",
                "io.vertx.tests.shareddata.*");
    }

    ClusterManager manager() {
        return new KvorumClusterManager(settings);
    }

    /** The same settings, for a JVM that finds the manager on its class path. */
    List<String> systemProperties() {
        return settings.stream()
                .map(setting -> "-Dvertx.kvorum." + setting.getKey() + "=" + setting.getValue())
                .toList();
    }
}
