package io.kvorum.sim.cluster;

import io.kvorum.access.Caller;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StatusMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.NodeHealth;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.gateway.Admission;
import io.kvorum.gateway.FollowerLimit;
import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.QueueGateway;
import io.kvorum.http.InternalCalls;
import io.kvorum.http.health.HealthSource.Status;
import io.kvorum.node.SnapshotService;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.healing.HealingWait;
import io.kvorum.node.migration.LevelMigration;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.startup.Discovery;
import io.kvorum.node.startup.PeerStartupWait;
import io.kvorum.node.state.ConflictSetting;
import io.kvorum.node.state.NodeView;
import io.kvorum.node.state.StartingFiles;
import io.kvorum.node.state.StateDirectory;
import io.kvorum.node.state.StoredState;
import io.kvorum.node.storage.StorageQueue;
import io.kvorum.node.storage.StorageService;
import io.kvorum.peer.Wire;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Entropy;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.request.Abandonment;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.runtime.SimBus;
import io.kvorum.sim.runtime.SimLoop;
import io.kvorum.sim.runtime.SimStoreThread;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.testing.NodeStatuses;
import io.kvorum.testing.SimTable;
import io.kvorum.testing.SimTables;
import io.kvorum.version.Build;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One incarnation of a {@link SimNode}, from its start until it exits or crashes. It wires the production storage, discovery and
 * coordinator services to simulated ports, as the verticles of a real node wire them to real ones.
 */
public final class SimProcess {
    private static final long REQUEST_GRACE_MILLIS = 250;

    private final KvorumConfig config;
    private final ConflictSetting conflicts;
    private final String address;
    private final SimLoop loop;
    private final SimBus bus;
    private final List<SimFront> fronts;
    private final NodeTimers timers;
    private final Clock clock;
    private final Disk disk;
    private final SimListener listener;
    private final CoordinatorService.Ports ports;
    private final NodeView view;
    private final Gateway gateway;
    private final QueueGateway queues;
    private final InternalCalls calls;
    /** One callback per request in flight, which resets the caller's connection if the process is killed. */
    private final Set<Runnable> connectionResets = new LinkedHashSet<>();

    private Status status = Status.STARTING;
    /** Whether responses to peers carry the node's health diagnosis. They do only in tuned runs. */
    private boolean reportsSickness;
    /** Whether responses to peers announce a shutdown. */
    private boolean isDraining;
    /** Null unless the node heals itself. Its status then says nothing of damage. */
    private HealingWait healing;
    /** This and the following fields are null until startup reaches them. */
    private Executor storeThread;

    private StorageService storage;
    private SnapshotService snapshots;
    private SimTables tables;
    private StoredState stored;
    private Discovery discovery;
    private CoordinatorService coordinator;

    SimProcess(
            ConflictSetting conflicts,
            SimLoop loop,
            SimBus bus,
            List<SimFront> fronts,
            BusyThresholds busy,
            NodeTimers timers,
            Wire wire,
            Clock clock,
            Entropy entropy,
            Disk disk,
            SimListener listener) {
        this.conflicts = conflicts;
        this.config = conflicts.config();
        this.address = config.http().advertisedAddress(config.http().port());
        this.loop = loop;
        this.bus = bus;
        this.fronts = fronts;
        this.timers = timers;
        this.clock = clock;
        this.disk = disk;
        this.listener = listener;
        listener.onDroppedBatch(() -> countUnsyncedPromises("unsynced promise met a full disk"));
        this.ports = new CoordinatorService.Ports(
                new NodeBus(bus, config.node().id()),
                wire,
                loop,
                new ClusterClock(clock, config.clock().maxSkewMs()),
                entropy,
                () -> Long.MAX_VALUE,
                busy);
        this.view = new NodeView(config.node().id());
        view.refusal().onSuccess(listener::fatal);
        NodeBus ofServer = busOfAnyServer();
        this.gateway = new Gateway(
                ofServer, conflicts::config, clock, loop, new Admission(Integer.MAX_VALUE, () -> Long.MAX_VALUE));
        this.queues = new QueueGateway(
                ofServer, clock, new FollowerLimit(config.limits().followers()));
        this.calls = new InternalCalls(ofServer, queues, conflicts::config, clock, view, () -> status);
    }

    /** Returns the bus on which a request enters: that of a random front loop, or the home loop's if there are none. */
    private NodeBus busOfAnyServer() {
        return fronts.isEmpty()
                ? ports.bus()
                : fronts.get(Math.floorMod(ports.entropy().nextLong(), fronts.size()))
                        .bus();
    }

    /**
     * Starts storage, discovery and the coordinator in that order, as {@link io.kvorum.node.Node} does.
     *
     * @param thread the disk engine's thread, or null for the memory engine, which runs on the loop
     */
    Future<Void> start(
            StorageSettings settings, SimTables tables, SimStoreThread thread, Tuning tuning, long snapshotMillis) {
        this.tables = tables;
        reportsSickness = !tuning.equals(Tuning.NONE);
        storeThread = thread == null ? Runnable::run : thread;
        StoragePorts storagePorts = thread == null
                ? new StoragePorts(disk, loop, ports.clock(), loop, ports.entropy(), tables, loop.sideThread())
                : new StoragePorts(
                        disk, thread.disk(), ports.clock(), thread, ports.entropy(), tables, thread.readers());
        try {
            conflicts.read(new StateDirectory(disk, clock, false));
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
        return StorageService.open(storagePorts, settings, NodeOptions.retention(config), listener, tuning.scans())
                .compose(opened -> {
                    storage = opened;
                    if (tuning.scrubs()) {
                        opened.startScrub();
                    }
                    opened.allowDeletingCopies(view::holdsItsData);
                    view.watch(opened::writeProgress);
                    view.watchPromises(opened::futurePromises);
                    view.watchQuotas(opened::quotas);
                    opened.setQuotas(tuning.quotas());
                    StorageQueue queue = opened.queue(
                            loop,
                            storeThread,
                            settings.memory().queueBytes(),
                            config.quorum().maxTimeoutMs());
                    ports.bus().serve(NodeBus.Part.STORAGE, thread == null ? opened::handle : queue::handle);
                    startSnapshots();
                    return readState(settings.salvage());
                })
                .compose(found -> discoverCluster())
                .onSuccess(ready -> {
                    status = Status.UP;
                    snapshotEvery(snapshotMillis);
                });
    }

    private Future<Void> readState(boolean salvage) {
        Promise<Void> read = Promise.promise();
        loop.run(
                () -> {
                    StateDirectory directory = new StateDirectory(disk, clock, salvage);
                    return StoredState.read(directory, ports.entropy(), conflicts, address, storage);
                },
                known -> {
                    stored = known;
                    fronts.forEach(front -> front.start(config));
                    discovery = Discovery.of(config, stored, address, view, ports);
                    PeerStartupWait wait = new PeerStartupWait(discovery, () -> coordinator, view, ports, timers);
                    ports.bus().serve(NodeBus.Part.REQUESTS, wait.wrap(CoordinatorService::request));
                    ports.bus().serve(NodeBus.Part.COORDINATOR, wait.wrap((begun, message) -> begun.clusterHandlers()
                            .dispatch(message)));
                    read.complete();
                },
                read::fail);
        return read.future();
    }

    /** Completes when the coordinator has started, or discovery is waiting for peers that may start only after this node is ready. */
    private Future<Void> discoverCluster() {
        Promise<Void> ready = Promise.promise();
        discovery.unhurried().onSuccess(waits -> ready.tryComplete());
        discovery
                .run()
                .compose(this::startCoordinator)
                .onSuccess(begun -> ready.tryComplete())
                .onFailure(failure -> {
                    if (!ready.tryFail(failure)) {
                        listener.fatal(failure);
                    }
                });
        return ready.future();
    }

    private Future<Void> startCoordinator(BootstrapDecision.Start start) {
        Future<StartingState> read = LevelMigration.run(stored, ports.bus(), this::blocking)
                .compose(migrated -> blocking(() -> StartingFiles.read(migrated, start, config)));
        return read.compose(starting -> {
            coordinator = new CoordinatorService(
                    conflicts.config(),
                    starting,
                    address,
                    view,
                    ports,
                    new CoordinatorService.Listeners(listener, listener));
            coordinator.clusterHandlers().on(StatusMessages.GetStatus.class, get -> status());
            fronts.forEach(front -> front.startCoordinating(conflicts.config(), coordinator, view, ports, listener));
            return coordinator.start(timers);
        });
    }

    private <T> Future<T> blocking(Callable<T> work) {
        return Future.future(done -> loop.run(work::call, done::complete, done::fail));
    }

    /** Builds the part of the status that moves and healing need. A real node takes it from its metrics, which are not simulated. */
    private Future<NodeStatus> status() {
        return ports.bus()
                .ask(new StorageMessages.GetStats(), REQUEST_GRACE_MILLIS)
                .map(stats -> NodeStatus.builder(
                                isReceiving() ? NodeStatus.RECEIVING : NodeStatus.UP,
                                topology().epoch())
                        .keys((long) stats.keys())
                        .sickness(diagnosis().confirmed())
                        .voting(voting())
                        .build())
                .map(basic -> healing == null
                        ? basic
                        : NodeStatuses.withHealing(
                                basic,
                                diagnosis().confirmed(),
                                view.oldFiles(),
                                view.layout().spec(),
                                view.healing()));
    }

    /** Makes the process report damage, and wait for its turn to heal. Call this before {@link #start}. */
    HealingWait enableHealing(SimTables ofDisk, Build build) {
        healing = new HealingWait(
                config,
                build,
                address,
                view,
                new HealingWait.Ports(disk, ofDisk, loop, ports.wire(), loop, clock, Optional::empty));
        listener.damage().onSuccess(message -> loop.enqueue(() -> healing.whileRunning(message)));
        return healing;
    }

    Future<Void> restartRequired() {
        return view.restartRequired();
    }

    public HealingStatus healingStatus() {
        return view.healing();
    }

    /** An urgent request goes straight to the store's thread. The bus's hops take no virtual time, and would only renumber the seeds. */
    private void startSnapshots() {
        snapshots = new SnapshotService(
                () -> ports.bus().ask(new StorageMessages.TakeSnapshot(), 3_600_000),
                () -> Future.future(answer -> storeThread.execute(() ->
                        storage.handle(new StorageMessages.TakeUrgentSnapshot()).onComplete(answer))),
                loop,
                listener);
        storage.onUrgentSnapshot(() -> loop.enqueue(snapshots::takeUrgent));
    }

    private void snapshotEvery(long millis) {
        loop.after(millis, () -> {
            if (status == Status.UP) {
                snapshots.intervalElapsed().onComplete(taken -> snapshotEvery(millis));
            }
        });
    }

    public ConflictPolicy conflicts() {
        return conflicts.policy();
    }

    public boolean isUp() {
        return status == Status.UP;
    }

    /** Returns the current topology, or null before the node has one. */
    public Topology topology() {
        return view.topology();
    }

    /** The number of requests to which this node's copies have yielded. */
    public long countedRequests() {
        return view.requests();
    }

    /** The replicas of the key, as this node sees them now. */
    public List<String> replicasOf(String key) {
        return view.layout().ring().replicas(key).nodes();
    }

    /** Whether some reads are refused because ranges are still being received. */
    public boolean isReceiving() {
        return view.readGate().isClosed();
    }

    /** Returns the coordinator, or null until discovery has finished. */
    public CoordinatorService coordinator() {
        return coordinator;
    }

    /** Returns the Paxos voting status, or null until the coordinator exists. */
    public VotingStatus voting() {
        return coordinator == null ? null : coordinator.paxos().voters().status();
    }

    /** Whether its data or its vote keeps the node from passing {@code /health/serving}. */
    public boolean isRecovering() {
        return coordinator == null
                || isReceiving()
                || coordinator.paxos().voters().isRegainingVote();
    }

    /** Returns the move that {@code cluster status} would show, or null if there is none. */
    public MoveStatus moveStatus() {
        return coordinator
                .clusterHandlers()
                .dispatch(new CoordinatorMessages.GetCluster())
                .result()
                .move();
    }

    List<SimFront> fronts() {
        return fronts;
    }

    public NodeHealth.Diagnosis diagnosis() {
        return view.health().diagnosis();
    }

    public ClusterClock clock() {
        return ports.clock();
    }

    /** Counts the rows that the disk engine has read; 0 with the memory engine. */
    public long rowsRead() {
        return tables.latest() == null ? 0 : tables.latest().rowsRead();
    }

    /** Makes the compaction of the disk engine's table lag, or catch up. */
    public void setLagging(boolean lagging) {
        tables.latest().setLagging(lagging);
    }

    /** Returns the disk engine's table; null if this process has opened none. */
    public SimTable table() {
        return tables.latest();
    }

    public StorageService storage() {
        return storage;
    }

    /** Returns the level whose formats the node writes, or 0 before it is known. */
    public int level() {
        Levels levels = view.levels();
        return levels == null ? 0 : levels.own().uses();
    }

    /** Sends a request to the coordinator, as the HTTP server does for a client. */
    public <A> Future<A> request(BusMessage<A> message, long timeoutMillis) {
        return busOfAnyServer().ask(message, timeoutMillis + REQUEST_GRACE_MILLIS);
    }

    /** Runs a client's batch, and yields the results in the order of the items. */
    public Future<List<JsonObject>> batch(List<JsonObject> items) {
        return SimBatch.run(gateway, items);
    }

    /** Runs an insert that may wait for its key, as the HTTP server does for a client that stays until {@code hangUp} completes. */
    Future<WriteAnswer> queue(String key, Value value, RequestOptions options, Future<Void> hangUp) {
        Abandonment abandonment =
                () -> hangUp.isComplete() ? Optional.of("The client closed the connection") : Optional.empty();
        return Coordinator.guarded(() -> queues.insert(
                gateway.queuedInsert(Caller.ANYBODY, key, value, options, SimSettings.TIMEOUT_MILLIS, abandonment),
                cutShort -> hangUp.onComplete(now -> cutShort.run())));
    }

    /**
     * Tracks a request in flight from a peer or a client.
     *
     * @param onReset runs instead of the response callback if the process is killed first
     */
    <T> void receive(Future<T> work, Consumer<Future<T>> onResponse, Runnable onReset) {
        connectionResets.add(onReset);
        work.onComplete(ended -> {
            if (connectionResets.remove(onReset)) {
                onResponse.accept(work);
            }
        });
    }

    Future<Wire.Reply> handlePeerCall(Wire.Call call) {
        return calls.answer(call).map(reply -> SickReply.of(reply, sickness()));
    }

    private String sickness() {
        if (isDraining) {
            return Status.STOPPING.wireName();
        }
        Sickness suspected = reportsSickness ? diagnosis().suspected() : null;
        return suspected == null ? null : suspected.wireName();
    }

    /** Counts the event if this process has promises that are only in memory. */
    void countUnsyncedPromises(String event) {
        if (storage != null && storage.unsyncedPromises() > 0) {
            listener.count(event);
            if (view.layout().isMoving()) {
                listener.count(event + " during a move");
            }
        }
    }

    /** Announces a shutdown to peers, but keeps serving them. */
    public void drain() {
        isDraining = true;
    }

    /** Shuts down gracefully, closing storage last. */
    Future<Void> stop() {
        status = Status.STOPPING;
        queues.stop();
        if (discovery != null) {
            discovery.stop();
        }
        if (coordinator != null) {
            coordinator.stop();
        }
        bus.close();
        return storage == null
                ? Future.succeededFuture()
                : Future.future(
                        closed -> storeThread.execute(() -> storage.close().onComplete(closed)));
    }

    /** Terminates the process immediately. Callers see a connection reset after a kill, but nothing after a power loss. */
    void terminate(boolean resetsConnections) {
        loop.terminate();
        if (resetsConnections) {
            connectionResets.forEach(Runnable::run);
        }
        connectionResets.clear();
    }
}
