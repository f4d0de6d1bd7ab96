package io.kvorum.node;

import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages;
import io.kvorum.bus.VertxBus;
import io.kvorum.node.meters.StorageMeters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verticle that requests a snapshot from storage at a fixed interval. It skips a turn while the previous snapshot
 * is still being written.
 */
final class SnapshotVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotVerticle.class);
    private static final long TIMEOUT_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final String nodeId;
    private final long intervalMillis;
    private final StorageMeters meters;
    private NodeBus bus;
    private boolean running;

    SnapshotVerticle(String nodeId, long intervalMillis, StorageMeters meters) {
        this.nodeId = nodeId;
        this.intervalMillis = intervalMillis;
        this.meters = meters;
    }

    @Override
    public Future<?> start() {
        bus = new NodeBus(new VertxBus(vertx), nodeId);
        vertx.setPeriodic(firstDelay(intervalMillis), intervalMillis, tick -> takeSnapshot());
        return Future.succeededFuture();
    }

    /**
     * Returns a random first delay. Otherwise nodes that start together would always write snapshots together, and no
     * quorum could avoid the busy nodes.
     */
    static long firstDelay(long intervalMillis) {
        return ThreadLocalRandom.current().nextLong(intervalMillis / 2, intervalMillis + 1);
    }

    private void takeSnapshot() {
        if (running) {
            LOG.warn("Skipping a snapshot: the previous one is still being written");
            return;
        }
        running = true;
        bus.ask(new StorageMessages.TakeSnapshot(), TIMEOUT_MILLIS).onComplete(done -> {
            running = false;
            if (done.failed()) {
                meters.snapshotFailed();
                LOG.error(
                        "Snapshot failed: {}. The write-ahead log will keep growing until a snapshot succeeds",
                        done.cause().getMessage());
            }
        });
    }
}
