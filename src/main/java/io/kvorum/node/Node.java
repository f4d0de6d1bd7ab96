package io.kvorum.node;

import io.kvorum.access.Audit;
import io.kvorum.bus.NodeBus;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.HttpConfig;
import io.kvorum.config.IgnoredSettings;
import io.kvorum.config.KvorumConfig;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.http.health.HealthSource;
import io.kvorum.http.health.WarmUp;
import io.kvorum.http.internal.TakenCalls;
import io.kvorum.http.server.ServerLoad;
import io.kvorum.node.meters.DiskMeters;
import io.kvorum.node.meters.JvmMeters;
import io.kvorum.node.meters.QuotaMeters;
import io.kvorum.node.meters.ReplicationMeters;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.settings.ConfigFile;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.settings.QuotaSetting;
import io.kvorum.node.settings.RequestMemory;
import io.kvorum.node.state.NodeView;
import io.kvorum.node.state.StateDirectory;
import io.kvorum.node.state.StoredState;
import io.kvorum.node.storage.StorageService;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.runtime.FileDisk;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.MachineMemory;
import io.kvorum.runtime.MemoryTrimmer;
import io.kvorum.runtime.NodeDirectory;
import io.kvorum.runtime.RocksTables;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.tls.Credentials;
import io.kvorum.tls.NodeCertificates;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Level;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Closeable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: takes its data directory, starts its verticles from the ground up and stops them from the roof down. May be
 * used from any thread.
 *
 * <p>Start: the HTTP server first, so that liveness can be seen and everything else is answered "not ready" while the
 * log is replayed; then storage, coordinator and snapshots; then the node looks for its cluster. Stop: HTTP finishes what is
 * in flight and takes no more, then the snapshots end, the coordinator does as HTTP did with requests over the event bus, and
 * storage ends with a last snapshot and the mark of a clean shutdown.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final long LOOK_MILLIS = 1_000;

    private final Vertx vertx;
    private final KvorumConfig config;
    private final NodeTimers timers;
    private final boolean salvage;
    private final EventLoops loops;
    private final Clock clock = new SystemClock();
    private final Entropy entropy = new SecureEntropy();
    private final NodeState state = new NodeState(clock, this::timeForIds, this::quotasInForce);
    private final NodeView view;
    /** The time of the data. Certificates, tokens and signatures go by the machine's. */
    private final ClusterClock clusterClock;

    private final AccessControl access;
    /** Null without TLS. */
    private final NodeCertificates certificates;

    private final TakenCalls taken = new TakenCalls();
    private final FileWatch files = new FileWatch();
    /** Null unless the configuration came from a file. */
    private final ConfigFile configFile;

    private final QuotaSetting quotas;
    private final RequestMemory memory;
    private final Promise<Void> started = Promise.promise();
    private final Promise<Void> failed = Promise.promise();
    private final Closeable whenClosing = closing -> stop().onComplete(closing);
    private final List<String> servers = new ArrayList<>();
    private final Deque<String> deployed = new ArrayDeque<>();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final StorageMeters storageMeters = new StorageMeters(registry, clock, this::fail);
    private final ReplicationMeters replicationMeters = new ReplicationMeters(registry);
    private FileDisk disk;
    private RocksTables tables;
    private DiskMeters diskMeters;
    private volatile ServerLoad load;
    private HttpVerticle http;
    private LoopPorts.Shared shared;
    private List<FrontVerticle> fronts;
    private volatile CoordinatorVerticle coordinator;
    private boolean isRestart;
    private long filesTimer = -1;
    private long trimTimer = -1;
    private Future<Void> stopped;

    private Node(
            Vertx vertx,
            KvorumConfig config,
            boolean salvage,
            int eventLoops,
            NodeTimers timers,
            ConfigFile configFile) {
        this.loops = new EventLoops(vertx, eventLoops);
        this.vertx = vertx;
        this.config = config;
        this.timers = timers;
        this.salvage = salvage;
        this.configFile = configFile;
        this.quotas = new QuotaSetting(config);
        this.memory = new RequestMemory(NodeOptions.heapBytes(config));
        this.view = new NodeView(config.node().id(), state.node());
        this.clusterClock = new ClusterClock(clock, config.clock().maxSkewMs());
        this.access = new AccessControl(config, clock, registry);
        this.certificates = config.tls().isOn()
                ? new NodeCertificates(config, clock, inForce -> Audit.event("certificates", "detail", inForce))
                : null;
    }

    /**
     * Starts a node inside an application.
     *
     * @param salvage whether damaged files are set aside and all that is good in them is kept, instead of refusing to
     *     start
     * @return completes when the node serves requests; fails, with everything stopped again, when it cannot
     */
    public static Future<Node> start(Vertx vertx, KvorumConfig config, boolean salvage) {
        IgnoredSettings.whenEmbedded(config).forEach(LOG::warn);
        return start(
                vertx, config, salvage, Objects.requireNonNullElse(config.node().eventLoops(), 1));
    }

    /** The same on so many loops of the Vert.x, whatever the configuration says. */
    public static Future<Node> start(Vertx vertx, KvorumConfig config, boolean salvage, int eventLoops) {
        return start(vertx, config, salvage, eventLoops, NodeTimers.DEFAULT);
    }

    /** The same with other timers. */
    public static Future<Node> start(
            Vertx vertx, KvorumConfig config, boolean salvage, int eventLoops, NodeTimers timers) {
        return start(vertx, config, salvage, eventLoops, timers, null);
    }

    /** The same for a configuration from a file, whose quotas the node follows. */
    public static Future<Node> start(
            Vertx vertx,
            KvorumConfig config,
            boolean salvage,
            int eventLoops,
            NodeTimers timers,
            ConfigFile fileOrNull) {
        Node node = new Node(vertx, config, salvage, eventLoops, timers, fileOrNull);
        // Vert.x itself would end all verticles at once.
        VertxContexts.addCloseHook(vertx, node.whenClosing);
        // In its own context: that of the caller may be gone when the start ends.
        return apart(vertx, () -> Future.<Void>succeededFuture()
                        .compose(begun -> node.startInOrder())
                        .onComplete(node.started))
                .map(node)
                .recover(failure -> node.stop().transform(ignored -> Future.failedFuture(failure)));
    }

    /**
     * Does something in a context of its own. Deployed in that of an application's verticle the node's would be that one's
     * children, and end with it, all at once and before it has a chance to stop the node.
     */
    private static Future<Void> apart(Vertx vertx, Supplier<Future<Void>> work) {
        Promise<Void> done = VertxContexts.promise(vertx.getOrCreateContext());
        VertxContexts.create(vertx).runOnContext(now -> Future.<Void>succeededFuture()
                .compose(begun -> work.get())
                .onComplete(done));
        return done.future();
    }

    private Future<Void> startInOrder() {
        List<String> later = config.replicaWarnings();
        config.warnings().stream().filter(warning -> !later.contains(warning)).forEach(LOG::warn);
        Path home = Path.of(System.getProperty("user.home"));
        Path directory =
                NodeDirectory.find(config.node().dataDir(), config.node().id(), Path.of(""), home);
        NodeOptions.cappedLimits(config, MachineMemory.heapBytes()).forEach(LOG::warn);
        StorageSettings storage = NodeOptions.storage(config, salvage);
        if (NodeOptions.hasSurplusHeap(config)) {
            trimTimer = MemoryTrimmer.start(vertx);
        }
        JvmMeters.register(registry);
        load = new ServerLoad(
                config.limits(), NodeOptions.isOnDisk(config), loops.ofHttp().size(), memory::bodyBytes, registry);
        shared = new LoopPorts.Shared(
                config,
                timers,
                clock,
                clusterClock,
                entropy,
                registry,
                () -> memory.readBytes() / loops.count(),
                access,
                certificates);
        fronts = loops.fronts().stream()
                .map(number -> new FrontVerticle(number, shared, view, replicationMeters))
                .toList();
        Future<?> jsonLoaded = vertx.executeBlocking(Node::loadJsonMapper, false);
        return vertx.<Void>executeBlocking(this::watchFiles)
                .compose(read -> vertx.<Void>executeBlocking(() -> openDisk(directory)))
                .compose(opened -> listen())
                .compose(listening -> {
                    StorageVerticle opening = new StorageVerticle(
                            storage,
                            NodeOptions.retention(config),
                            storage.engine() == EngineType.MEMORY ? disk::overwrittenBy : (loop, owner) -> disk,
                            tables,
                            clusterClock,
                            entropy,
                            storageMeters,
                            diskMeters);
                    return deploy(opening)
                            .compose(recovered -> followQuotas(opening))
                            .map(inForce -> opening.service())
                            .onSuccess(service -> memory.watch(service::takenMemory))
                            .onSuccess(service -> view.watch(service::writeProgress));
                })
                .compose(recovered -> vertx.executeBlocking(() -> newCoordinator(recovered)))
                .compose(made -> inOrder(loops.fronts(), loop -> deploy(fronts.get(loop - 1), loop, deployed::push))
                        .map(made))
                .compose(this::deploy)
                .compose(deployed -> deploy(new SnapshotVerticle(
                        config.node().id(), config.snapshot().intervalSeconds() * 1_000L, storageMeters)))
                .compose(deployed -> jsonLoaded)
                .compose(loaded -> coordinator.open(this::loseCluster))
                .onSuccess(ready -> becomeReady());
    }

    /**
     * The first use of Vert.x's JSON loads hundreds of classes, which takes seconds on a fraction of a core. On an event loop, that would
     * make the node miss its peers' calls and refuse the writes that waited.
     */
    private static JsonObject loadJsonMapper() {
        return new JsonObject(JsonObject.of("list", JsonArray.of(1L, "text")).toBuffer());
    }

    private void becomeReady() {
        if (isRestart) {
            view.serving().requireWarmUp(new WarmUp(clock, JvmMeters::compilerMillis, timers.warmUpMillis()));
        }
        state.enter(HealthSource.Status.UP);
        ConsoleUrl.of(config, port()).ifPresent(url -> LOG.info("The console is at {}", url));
    }

    /** Completes when the first quotas are in force. */
    private Future<Void> followQuotas(StorageVerticle storage) {
        view.watchQuotas(storage.service()::quotas);
        QuotaMeters meters = new QuotaMeters(registry);
        Promise<Void> first = VertxContexts.promise(vertx.getOrCreateContext());
        quotas.listen(all -> storage.setQuotas(all)
                .onComplete(
                        inForce -> {
                            meters.show(inForce);
                            first.tryComplete();
                        },
                        first::tryFail));
        return first.future();
    }

    private Future<Void> listen() {
        Future<SocketAddress> address = HttpVerticle.addressOf(vertx, config.http());
        return inOrder(loops.ofHttp(), loop -> {
            http = new HttpVerticle(
                    loop, address, config, timers, clock, registry, state, view, taken, load, access, certificates);
            return deploy(http, loop, servers::add);
        });
    }

    private static Future<Void> inOrder(List<Integer> loops, IntFunction<Future<Void>> step) {
        Future<Void> done = Future.succeededFuture();
        for (int loop : loops) {
            done = done.compose(before -> step.apply(loop));
        }
        return done;
    }

    /** Reads the files that the settings name, and goes on to look whether they change. */
    private Void watchFiles() {
        if (certificates == null) {
            NodeCertificates.showNone(registry);
        } else {
            certificates.watch(files, Credentials.bestEngine(), registry);
        }
        access.watch(files, vertx);
        if (configFile != null) {
            quotas.watch(files, configFile);
        }
        StartingAccess.requireShut(config, access);
        if (config.isGuarded()) {
            StartingAccess.audit(config);
        }
        Gauge.builder("kvorum.files.stale", files, FileWatch::stale)
                .description("Certificate, account or secret files that failed to reload")
                .register(registry);
        if (!files.isEmpty()) {
            filesTimer = vertx.setPeriodic(LOOK_MILLIS, now -> {
                access.audit().closePeriod();
                files.lookInBackground();
                if (certificates != null) {
                    vertx.executeBlocking(Executors.callable(certificates::checkDates));
                }
            });
        }
        return null;
    }

    private CoordinatorVerticle newCoordinator(StorageService recovered) throws IOException {
        StateDirectory directory = new StateDirectory(disk, clock, salvage);
        StoredState stored = StoredState.read(directory, entropy, config, address(), recovered);
        if (stored.topology() == null || stored.topology().layout().quorum() == null) {
            config.replicaWarnings().forEach(LOG::warn);
        }
        isRestart = stored.topology() != null;
        requireReachable(stored.topology());
        StartingAccess.requireProof(config, access, stored.topology());
        coordinator =
                new CoordinatorVerticle(shared, stored, address(), view, replicationMeters, load.followers(), fronts);
        return coordinator;
    }

    /** The configuration may name no peers, and the disk remember some. */
    private void requireReachable(Topology known) {
        if (!config.http().listens() && known != null && known.memberIds().size() > 1) {
            throw new IllegalStateException(
                    "http.port is " + HttpConfig.NO_PORT + " (disabled), but this node belongs to a cluster (members: "
                            + String.join(", ", known.memberIds())
                            + "). Set a port so that the other members can reach it");
        }
    }

    /** A new node that was ready has found a cluster that does not take it. */
    private void loseCluster(Throwable cause) {
        LOG.error("Node {} cannot continue: {}", config.node().id(), cause.getMessage());
        fail(cause);
    }

    /** Whoever embeds the node may take a while to stop it: nobody should send it requests meanwhile. */
    private void fail(Throwable cause) {
        state.enter(HealthSource.Status.STOPPING);
        if (coordinator != null) {
            coordinator.shut();
        }
        failed.tryFail(cause);
    }

    private Void openDisk(Path directory) {
        for (Path unused : NodeDirectory.unusedBeside(directory)) {
            LOG.info(
                    "Node {} is starting with no data, but {} contains data for {}. Check whether node.id was changed",
                    directory.getFileName(),
                    unused,
                    unused.getFileName());
        }
        disk = FileDisk.open(directory);
        tables = new RocksTables(disk.directory(), NodeOptions.tableBytes(config));
        LOG.info("The data directory is {}", directory.toAbsolutePath().normalize());
        diskMeters =
                new DiskMeters(registry, disk, tables::bytes, config.limits().diskReserveBytes());
        view.watchSetAside(() -> diskMeters.setAside(directory.toAbsolutePath().normalize()));
        return null;
    }

    private Quotas quotasInForce() {
        return view.quotas();
    }

    private long timeForIds() {
        Levels levels = view.levels();
        boolean takesIds = config.conflicts() == ConflictPolicy.LWW
                && levels != null
                && levels.own().uses() >= Level.RETRYABLE_WRITES.number()
                && !clusterClock.state().isTimeUnknown();
        return takesIds ? clusterClock.fastestMillis() : 0;
    }

    /** Where others reach this node; known once the HTTP server listens. */
    private String address() {
        return config.http().advertisedAddress(port());
    }

    private Future<Void> deploy(VerticleBase verticle) {
        return deploy(verticle, NodeBus.HOME_LOOP, deployed::push);
    }

    private Future<Void> deploy(VerticleBase verticle, int loop, Consumer<String> remember) {
        if (state.status() == HealthSource.Status.STOPPING) {
            return Future.failedFuture(new IllegalStateException("A shutdown is in progress"));
        }
        return loops.deploy(verticle, loop).map(id -> {
            remember.accept(id);
            return null;
        });
    }

    /** The HTTP servers first, for they still pass on what is in flight; then the others as they were built, backwards. */
    private Future<Void> undeployAll() {
        vertx.cancelTimer(filesTimer);
        vertx.cancelTimer(trimTimer);
        return Future.join(servers.stream().map(vertx::undeploy).toList())
                .transform(closed -> undeployRest(closed.cause()));
    }

    private Future<Void> undeployRest(Throwable failure) {
        if (deployed.isEmpty()) {
            return failure == null ? Future.succeededFuture() : Future.failedFuture(failure);
        }
        return vertx.undeploy(deployed.poll())
                .transform(done -> undeployRest(failure == null ? done.cause() : failure));
    }

    /** The port that the HTTP server listens on; differs from the configured one when that was 0. -1 without a server. */
    public int port() {
        return http.actualPort();
    }

    /** The ids of the members that the node knows, itself included; to be called once it has started. */
    public List<String> memberIds() {
        Topology known = view.topology();
        return known.equals(Topology.NONE) ? List.of(config.node().id()) : known.memberIds();
    }

    /** Fails when the node cannot go on, for example because an fsync failed; never completes otherwise. */
    public Future<Void> failure() {
        return failed.future();
    }

    /** Stops the node gracefully; the second call yields the first one's result. */
    public synchronized Future<Void> stop() {
        if (stopped == null) {
            if (load != null) {
                load.stopListening();
            }
            state.enter(HealthSource.Status.STOPPING);
            LOG.info("Node {} is stopping", config.node().id());
            // Of no context: whoever asks again when Vert.x is closed has to be answered too.
            Promise<Void> done = Promise.promise();
            stopped = done.future();
            if (coordinator != null && !started.future().isComplete()) {
                coordinator.giveUp();
            }
            // What is only half there could not be undeployed, and would use the disk after its lock is gone.
            started.future()
                    .transform(ended -> undeployAll())
                    .transform(result -> vertx.<Void>executeBlocking(this::closeDisk)
                            .compose(closed -> result.succeeded()
                                    ? Future.<Void>succeededFuture()
                                    : Future.failedFuture(result.cause())))
                    .onComplete(ended -> VertxContexts.removeCloseHook(vertx, whenClosing))
                    .onComplete(done);
        }
        return stopped;
    }

    private Void closeDisk() throws Exception {
        if (disk != null) {
            tables.close();
            disk.close();
        }
        return null;
    }
}
