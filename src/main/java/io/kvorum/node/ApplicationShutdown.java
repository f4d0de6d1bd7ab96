package io.kvorum.node;

import io.kvorum.runtime.VertxDeployments;
import io.kvorum.runtime.VertxDeployments.Deployed;
import io.kvorum.text.ListFormat;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undeploys all verticles except those of nodes, and then has the nodes stop. A time limit bounds only how long the nodes
 * wait. Used on one context, which belongs to no verticle.
 */
final class ApplicationShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationShutdown.class);
    private static final long RETRY_MILLIS = 20;
    private static final List<String> NODE_VERTICLES = Stream.of(
                    HttpVerticle.class,
                    StorageVerticle.class,
                    FrontVerticle.class,
                    CoordinatorVerticle.class,
                    SnapshotVerticle.class)
            .map(Class::getName)
            .toList();

    private final Vertx vertx;
    /** Completes when the verticles have stopped or the limit has passed. */
    private final Promise<Void> nodesMayStop = Promise.promise();
    /** Completes when this class has no undeployment in flight, and will begin no other. */
    private final Promise<Void> undeployed = Promise.promise();

    private final Set<String> reported = new HashSet<>();

    private ApplicationShutdown(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Completes when the nodes have stopped, and so have the late verticles. Vert.x waits only for undeployments that it
     * begins itself, and would end the event loops under those that began here.
     */
    static Future<Void> run(Vertx vertx, long limitMillis, Supplier<Future<?>> stopNodes) {
        ApplicationShutdown shutdown = new ApplicationShutdown(vertx);
        long timer = vertx.setTimer(limitMillis, fired -> shutdown.releaseNodes(limitMillis));
        Future<?> nodes = shutdown.nodesMayStop.future().compose(now -> {
            vertx.cancelTimer(timer);
            return stopNodes.get();
        });
        shutdown.undeployAll();
        return Future.join(nodes, shutdown.undeployed.future()).mapEmpty();
    }

    private void undeployAll() {
        List<Future<Void>> stopping = remaining()
                .filter(verticle -> !verticle.isChild())
                .map(this::undeploy)
                .toList();
        Future.join(stopping).onComplete(ended -> undeployRest());
    }

    /**
     * Some verticles outlast the first pass: the children of one that is still starting, the ancestors of one whose
     * {@code stop} failed, and those that the application is undeploying itself. They go one at a time, children first.
     *
     * <p>After the limit the rest is left to Vert.x. A verticle that the application is undeploying may never stop, because
     * its {@code stop} may be waiting for Vert.x to close.
     */
    private void undeployRest() {
        Optional<Deployed> next = remaining().max(VertxDeployments.PARENTS_FIRST);
        if (next.isEmpty() || nodesMayStop.future().isComplete()) {
            nodesMayStop.tryComplete();
            undeployed.complete();
            return;
        }
        undeploy(next.get())
                .onComplete(
                        stopped -> undeployRest(), failure -> vertx.setTimer(RETRY_MILLIS, fired -> undeployRest()));
    }

    private Future<Void> undeploy(Deployed verticle) {
        return VertxDeployments.undeploy(vertx, verticle.id()).onFailure(failure -> {
            if (reported.add(verticle.id())) {
                LOG.warn("Undeploying {} failed while Vert.x was closing", verticle.className(), failure);
            }
        });
    }

    private Stream<Deployed> remaining() {
        return VertxDeployments.all(vertx).stream().filter(verticle -> !NODE_VERTICLES.contains(verticle.className()));
    }

    private void releaseNodes(long limitMillis) {
        List<String> late = remaining().map(Deployed::className).distinct().toList();
        if (!late.isEmpty()) {
            LOG.warn(
                    "Vert.x is closing, and {} did not stop within {} ms. The embedded nodes stop now. If a verticle needs"
                            + " them for longer, undeploy it before you close Vert.x",
                    ListFormat.format(late),
                    limitMillis);
        }
        nodesMayStop.tryComplete();
    }
}
