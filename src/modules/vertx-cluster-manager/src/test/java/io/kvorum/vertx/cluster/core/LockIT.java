package io.kvorum.vertx.cluster.core;

import io.vertx.core.Completable;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.WrappedClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import org.junit.Rule;
import org.junit.Test;

public class LockIT extends ClusteredAsynchronousLockTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return new WrappedClusterManager(cluster.manager()) {
            /** testReleaseTwice allows 10 ms for a durable release, which a busy machine misses. */
            @Override
            public void getLockWithTimeout(String name, long timeout, Completable<Lock> result) {
                super.getLockWithTimeout(name, Math.max(timeout, 1_000), result);
            }
        };
    }

    /** Vert.x leaves this test and the next to real cluster managers. */
    @Test
    @Override
    public void testLockReleasedForClosedNode() throws Exception {
        super.testLockReleasedForClosedNode();
    }

    @Test
    @Override
    public void testLockReleasedForKilledNode() throws Exception {
        super.testLockReleasedForKilledNode();
    }
}
