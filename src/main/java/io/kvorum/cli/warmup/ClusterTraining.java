package io.kvorum.cli.warmup;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Takes a {@link ScratchCluster} through a rolling restart under {@link SampleCalls}, so that this JVM loads and compiles the code
 * of coordinators and replicas. It includes what a node does while a peer is down, and when that peer returns.
 */
public final class ClusterTraining {
    private static final int RESTARTED = ScratchCluster.NODES - 1;

    private final Clock clock = new SystemClock();
    private final Vertx vertx;
    private final ScratchCluster cluster;

    /** Blocks. The caller closes Vert.x afterwards, which stops the nodes, and then removes the directory. */
    public ClusterTraining(Vertx vertx, Path directory) throws IOException {
        this.vertx = vertx;
        this.cluster = new ScratchCluster(vertx, directory);
    }

    /**
     * Starts the nodes and makes the calls.
     *
     * @param rounds how often each kind of call is made while all nodes are up
     * @param limit the time after which a slow machine leaves out the remaining repetitions
     */
    public Future<?> run(int rounds, Duration limit) {
        long began = clock.nanoTime();
        BooleanSupplier isLate = () -> clock.nanoTime() - began > limit.toNanos();
        KvClientOptions usual = cluster.clientOptions();
        // As REST clients call: one request for each call, to any node.
        KvClientOptions simple = usual.batching(false).routeByKey(false);
        return cluster.start()
                .compose(done -> cluster.stop(RESTARTED))
                .compose(done -> call(simple, "down/", rounds / 8, isLate))
                .compose(done -> cluster.start(RESTARTED))
                .compose(done -> call(usual, "back/", rounds, isLate));
    }

    private Future<?> call(KvClientOptions options, String prefix, int rounds, BooleanSupplier isLate) {
        KvClient client = KvClient.http(vertx, options);
        RawClient monitor = RawClient.http(vertx, options);
        return new SampleCalls(client, prefix, rounds, isLate)
                .run()
                .compose(done -> Future.join(monitor.health(), monitor.metrics()))
                .eventually(() -> Future.join(client.close(), monitor.close()));
    }
}
