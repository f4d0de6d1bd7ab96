package io.kvorum.vertx.cluster.core;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;
import org.junit.Rule;

public class AsyncMapIT extends ClusteredAsyncMapTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }
}
