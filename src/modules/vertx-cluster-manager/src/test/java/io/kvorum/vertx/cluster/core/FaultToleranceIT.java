package io.kvorum.vertx.cluster.core;

import io.vertx.core.json.JsonArray;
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

    /** The survivor may hear of the deaths later than this member. Its lookup of unknown addresses reads the members. */
    @Override
    protected void afterNodesKilled() throws Exception {
        super.afterNodesKilled();
        vertices[0].eventBus().publish("ping", JsonArray.of(NODE_COUNT));
        assertEqualsEventually("Unknown addresses", (long) ADDRESSES_COUNT, noHandlersErrors::get);
        noHandlersErrors.set(0);
    }

    @Override
    protected List<String> getExternalNodeSystemProperties() {
        return Stream.concat(cluster.systemProperties().stream(), Stream.of("-XX:TieredStopAtLevel=1", "-Xmx128m"))
                .toList();
    }
}
