package io.kvorum.vertx.cluster.core;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.FaultToleranceTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.Rule;

public class FaultToleranceIT extends FaultToleranceTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }

    @Override
    protected List<String> getExternalNodeSystemProperties() {
        return Stream.concat(cluster.systemProperties().stream(), Stream.of("-XX:TieredStopAtLevel=1", "-Xmx128m"))
                .toList();
    }
}
