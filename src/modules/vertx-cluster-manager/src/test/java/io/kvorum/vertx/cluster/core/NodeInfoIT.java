package io.kvorum.vertx.cluster.core;

import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.NodeInfoTest;
import org.junit.Rule;

public class NodeInfoIT extends NodeInfoTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }

    /**
     * Vert.x's test makes an unknown id by concatenating the ids that the first member knows. That member may hear of a join later than
     * the newcomer, and the result would then be a real id.
     */
    @Override
    protected void startNodes(int count) {
        super.startNodes(count);
        ClusterManager first = ((VertxInternal) vertices[0]).clusterManager();
        assertWaitUntil(() -> first.getNodes().size() == count);
    }
}
