package io.kvorum.node;

import io.kvorum.cluster.Topology;
import io.kvorum.config.IneffectiveSettings;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BusRelay;
import io.kvorum.http.health.HealthSource;
import io.kvorum.node.settings.ConfigFile;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.port.Heap;
import io.kvorum.replication.members.StartupGate;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.JdkModules;
import io.kvorum.runtime.VertxContexts;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Kvorum node, as its owner sees it. It is started once and stopped once, outside the owner's context, and a stop
 * waits for the start to end. {@link NodeWiring} has its parts, and {@link Supervisor} replaces them when the node
 * heals itself. Callable from any thread.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final Vertx vertx;
    private final String id;
    private final NodeTimers timers;
    private final Supervisor supervisor;
    private final Promise<Void> started = Promise.promise();
    /** It has no context, so that a caller still gets the result after Vert.x has closed. */
    private final Promise<Void> stopped = Promise.promise();

    private final VertxNodes neighbours;
    /** The context from which the node was started. */
    private final Context starter;

    private final Closeable whenStarterCloses = this::stopIfDeploymentFailed;
    private boolean isStopping;

    private Node(
            Vertx vertx,
            KvorumConfig config,
            boolean salvage,
            int eventLoops,
            NodeTimers timers,
            ConfigFile configFile,
            MeterRegistry applicationMeters,
            Heap heap) {
        this.vertx = vertx;
        this.id = config.node().id();
        this.timers = timers;
        this.neighbours = VertxNodes.of(vertx);
        this.starter = vertx.getOrCreateContext();
        BusRelay.Slot relays = new BusRelay.Slot();
        FileWatch files = new FileWatch();
        this.supervisor = new Supervisor(
                config,
                salvage,
                (mode, port) -> new NodeWiring(
                        vertx,
                        config,
                        mode,
                        port,
                        relays,
                        files,
                        eventLoops,
                        timers,
                        configFile,
                        applicationMeters,
                        heap));
    }

    /**
     * Starts a node embedded in an application.
     *
     * @param salvage whether to set damaged files aside and keep their intact records, instead of refusing to start
     * @return completes when the node serves requests. If startup fails, everything is stopped again before the future
     *     fails
     */
    public static Future<Node> start(Vertx vertx, KvorumConfig config, boolean salvage) {
        return start(vertx, config, salvage, null);
    }

    /** Starts an embedded node whose meters also appear in the application's registry. */
    public static Future<Node> start(Vertx vertx, KvorumConfig config, boolean salvage, MeterRegistry metersOrNull) {
        IneffectiveSettings.whenEmbedded(config).forEach(LOG::warn);
        int eventLoops = Objects.requireNonNullElse(config.node().eventLoops(), 1);
        return start(
                vertx,
                config,
                () -> new Node(
                        vertx,
                        config,
                        salvage,
                        eventLoops,
                        NodeTimers.DEFAULT,
                        null,
                        metersOrNull,
                        NodeOptions.embeddedHeap(config)));
    }

    /** Starts a node on this many event loops, regardless of the configuration. */
    public static Future<Node> start(Vertx vertx, KvorumConfig config, boolean salvage, int eventLoops) {
        return start(vertx, config, salvage, eventLoops, NodeTimers.DEFAULT);
    }

    /** Starts a node with custom timers. */
    public static Future<Node> start(
            Vertx vertx, KvorumConfig config, boolean salvage, int eventLoops, NodeTimers timers) {
        return start(vertx, config, salvage, eventLoops, timers, null);
    }

    /** Starts a node that reloads some settings when the given configuration file changes. */
    public static Future<Node> start(
            Vertx vertx,
            KvorumConfig config,
            boolean salvage,
            int eventLoops,
            NodeTimers timers,
            ConfigFile fileOrNull) {
        return start(
                vertx,
                config,
                () -> new Node(vertx, config, salvage, eventLoops, timers, fileOrNull, null, Heap.UNWATCHED));
    }

    private static Future<Node> start(Vertx vertx, KvorumConfig config, Supplier<Node> create) {
        Optional<String> problem = JdkModules.problem();
        if (problem.isPresent()) {
            return Future.failedFuture(new IllegalStateException(problem.orElseThrow()));
        }
        Future<Node> added = VertxNodes.of(vertx).add(config.node().id(), create);
        return added.succeeded() ? added.result().start() : added;
    }

    private Future<Node> start() {
        if (starter.deploymentID() != null) {
            VertxContexts.addCloseHook(starter, whenStarterCloses);
        }
        Promise<Node> result = VertxContexts.promise(starter);
        apart(vertx, () -> Future.<Void>succeededFuture()
                        .compose(begun -> supervise(Vertx.currentContext()))
                        .onComplete(started))
                .map(this)
                .recover(failure -> stop().transform(ignored -> Future.failedFuture(failure)))
                .onComplete(result);
        return result.future();
    }

    private Future<Void> supervise(Context own) {
        return supervisor.start(own, task -> own.runOnContext(now -> task.run()));
    }

    /**
     * A node may outlive the verticle that started it. But if that verticle's deployment fails, Vert.x may never call its
     * {@code stop}, and nobody else knows of the node. A deployment that succeeded is still listed while its hooks run.
     */
    private void stopIfDeploymentFailed(Completable<Void> closed) {
        if (vertx.deploymentIDs().contains(starter.deploymentID())) {
            closed.succeed();
        } else {
            stop().onComplete(closed);
        }
    }

    /**
     * Runs work in a new context, because the caller's may be gone before the work ends. Verticles deployed from the context
     * of an application's verticle would also become its children. They would be undeployed with it, all at once and before
     * it had a chance to stop the node.
     */
    static Future<Void> apart(Vertx vertx, Supplier<Future<Void>> work) {
        Promise<Void> done = Promise.promise();
        VertxContexts.create(vertx).runOnContext(now -> Future.<Void>succeededFuture()
                .compose(begun -> work.get())
                .onComplete(done));
        return done.future();
    }

    /**
     * Returns the HTTP server's actual port, which differs from a configured port of 0. Returns -1 if there is no
     * server.
     */
    public int port() {
        return supervisor.port();
    }

    /** Returns the ids of the known members, including this node. Call this only after the node has started. */
    public List<String> memberIds() {
        Topology known = supervisor.topology();
        return known.equals(Topology.NONE) ? List.of(id) : known.memberIds();
    }

    /** Returns a future that fails if the node cannot continue, for example after a failed fsync. It never succeeds. */
    public Future<Void> failure() {
        return supervisor.failure();
    }

    /** Succeeds while the node accepts requests, like {@code /health/ready}, and otherwise fails with the reason. */
    public Future<Void> ready() {
        NodeWiring parts = supervisor.wiring();
        HealthSource.Status status = parts.status();
        if (status == HealthSource.Status.UP) {
            return parts.isExcluded()
                    ? Future.failedFuture(new KvorumException(FailureCode.NOT_READY, StartupGate.EXCLUDED))
                    : Future.succeededFuture();
        }
        String stage = stopped.future().isComplete() ? "has stopped" : "is " + status.wireName();
        String reason = failure().failed() ? "has failed: " + describe(failure().cause()) : stage;
        return Future.failedFuture(new KvorumException(FailureCode.NOT_READY, "The node " + reason));
    }

    /** An error's message, such as "Java heap space", says little without its class. */
    private static String describe(Throwable cause) {
        return cause instanceof Error || cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** Whether Vert.x has begun to close. It then stops the node, after the application's verticles. */
    public boolean isVertxClosing() {
        return neighbours.isClosing();
    }

    NodeTimers timers() {
        return timers;
    }

    /** Returns the result of {@link #stop}, whoever calls it. */
    public Future<Void> stopped() {
        return stopped.future();
    }

    /** Stops the node gracefully. Later calls return the result of the first. */
    public synchronized Future<Void> stop() {
        if (!isStopping) {
            isStopping = true;
            LOG.info("Node {} is stopping", id);
            // Wait for startup to end. A half-deployed verticle could not be undeployed, and would use the disk after
            // the lock is released.
            supervisor
                    .beginStop(started.future())
                    .transform(ended ->
                            apart(vertx, () -> supervisor.wiring().stop().andThen(done -> release())))
                    .onComplete(stopped);
        }
        return stopped.future();
    }

    /** The id is freed last, because its next node registers meters of the same names. */
    private void release() {
        try {
            VertxContexts.removeCloseHook(starter, whenStarterCloses);
            supervisor.wiring().closeMeters();
        } finally {
            neighbours.remove(id);
        }
    }
}
