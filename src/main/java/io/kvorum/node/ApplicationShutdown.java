package io.kvorum.node;

import io.kvorum.runtime.VertxDeployments;
import io.kvorum.runtime.VertxDeployments.Deployed;
import io.kvorum.text.ListFormat;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Undeploys all verticles except those of nodes, within a time limit. Used on one context, which belongs to no verticle. */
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
    private final Promise<Void> done = Promise.promise();
    private final Set<String> reported = new HashSet<>();

    private ApplicationShutdown(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Completes when the verticles have stopped or the limit has passed, and never fails. */
    static Future<Void> run(Vertx vertx, long limitMillis) {
        return new ApplicationShutdown(vertx).undeployAll(limitMillis);
    }

    private Future<Void> undeployAll(long limitMillis) {
        long timer = vertx.setTimer(limitMillis, fired -> giveUp(limitMillis));
        List<Future<Void>> stopping = remaining()
                .filter(verticle -> !verticle.isChild())
                .map(this::undeploy)
                .toList();
        Future.join(stopping).onComplete(ended -> undeployRest());
        return done.future().onComplete(ended -> vertx.cancelTimer(timer));
    }

    /**
     * Some verticles outlast the first pass: the children of one that is still starting, the parent of one whose
     * {@code stop} failed, and those that the application is undeploying itself. They go one at a time, so that no parent
     * overtakes its child.
     */
    private void undeployRest() {
        Optional<Deployed> next = remaining().max(Comparator.comparing(Deployed::isChild));
        if (next.isEmpty() || done.future().isComplete()) {
            done.tryComplete();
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

    private void giveUp(long limitMillis) {
        List<String> late = remaining().map(Deployed::className).distinct().toList();
        if (!late.isEmpty()) {
            LOG.warn(
                    "Vert.x is closing, and {} did not stop within {} ms. The embedded nodes stop now. If a verticle needs"
                            + " longer, undeploy it before you close Vert.x",
                    ListFormat.format(late),
                    limitMillis);
        }
        done.tryComplete();
    }
}
