package io.kvorum.vertx.cluster.core;

import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;

public class EventBusIT extends ClusteredEventBusTest {
    @Rule
    public final Cluster cluster = new Cluster();

    @Override
    protected ClusterManager getClusterManager() {
        return cluster.manager();
    }

    /** Vert.x's version allows 500 ms for a lookup and two new connections, which a busy machine misses. */
    @Test
    @Override
    public void testLocalOnlyDoesNotApplyToReplies() {
        startNodes(2);
        DeliveryOptions localOnly = new DeliveryOptions().setLocalOnly(true);
        vertices[1]
                .eventBus()
                .consumer(ADDRESS1, ping -> ping.reply("pong", localOnly))
                .completion()
                .await();

        Object reply = vertices[0].eventBus().request(ADDRESS1, "ping").await().body();
        Assert.assertEquals("pong", reply);
    }
}
