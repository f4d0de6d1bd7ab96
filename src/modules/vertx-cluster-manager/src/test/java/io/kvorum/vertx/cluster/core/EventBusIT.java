package io.kvorum.vertx.cluster.core;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import org.junit.Rule;

public class EventBusIT extends ClusteredEventBusTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }
}
