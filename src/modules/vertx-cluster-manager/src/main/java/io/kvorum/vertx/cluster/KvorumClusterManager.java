package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxMeterRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.Shareable;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Clusters Vert.x instances through a Kvorum cluster, of which it is a client and can run a node. Vert.x finds it on the class path, or
 * takes it from {@code Vertx.builder().withClusterManager}. Each instance serves one Vert.x instance, once.
 */
public final class KvorumClusterManager implements ClusterManager {
    private record Registered(KvorumClusterManager manager) implements Shareable {}

    private final Supplier<ManagerSettings> source;
    private final String id = UUID.randomUUID().toString();
    private final NodeEvents events = new NodeEvents();
    private final AtomicReference<Session> session = new AtomicReference<>();
    private final CompletableFuture<Void> nodeFailure = new CompletableFuture<>();
    private volatile RegistrationListener registrationListener;
    private volatile Vertx vertx;
    private volatile Context context;
    private volatile Routing routing;
    private volatile ManagerSettings settings;
    private volatile NodeInfo nodeInfo;
    private volatile EmbeddedNode node;
    private volatile MeterRegistry meters;
    private volatile ApplicationClients clients;

    /** A field, because Vert.x refers to its close hooks only weakly. */
    private volatile Closeable closeHook;

    /**
     * Creates a manager that reads its settings when it joins, from system properties such as
     * {@code vertx.kvorum.endpoints} and environment variables such as {@code VERTX_KVORUM_ENDPOINTS}.
     */
    public KvorumClusterManager() {
        requireVertx5();
        // Every Vert.x instance calls this constructor, clustered or not.
        this.source = () -> ManagerSettings.of(null, ManagerSettings.collect(System.getenv(), System.getProperties()));
    }

    /**
     * Creates a manager with the given settings: those of {@link KvClientOptions#fromJson}, and {@code clusterName},
     * {@code host}, {@code node}, {@code memberTimeoutMs}, {@code joinTimeoutMs}, {@code lockLeaseMs} and {@code allowedClasses}.
     *
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    public KvorumClusterManager(JsonObject settings) {
        requireVertx5();
        ManagerSettings checked = ManagerSettings.of(null, settings);
        this.source = () -> checked;
    }

    /**
     * Creates a manager whose client has options that JSON cannot express, such as a token supplier.
     *
     * @param settings the manager's own settings; see {@link #KvorumClusterManager(JsonObject)}
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    public KvorumClusterManager(KvClientOptions client, JsonObject settings) {
        requireVertx5();
        ManagerSettings checked = ManagerSettings.of(Objects.requireNonNull(client, "client"), settings);
        this.source = () -> checked;
    }

    /** To get this far on Vert.x 4, the class must pass verification without loading any type that is new in Vert.x 5. */
    private static void requireVertx5() {
        try {
            Class.forName("io.vertx.core.spi.cluster.RegistrationListener", false, Vertx.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "kvorum-vertx-cluster-manager requires Vert.x 5.0 or newer, but the class path has"
                            + " an older vertx-core. Upgrade Vert.x, or remove the cluster manager");
        }
    }

    /** Returns the manager of a Vert.x instance that Kvorum clusters, also if Vert.x found it on the class path. */
    public static Optional<KvorumClusterManager> find(Vertx vertx) {
        return registered(vertx).values().stream().findAny().map(Registered::manager);
    }

    private static LocalMap<String, Registered> registered(Vertx vertx) {
        return vertx.sharedData().getLocalMap("kvorum-cluster-manager");
    }

    /**
     * Shows the meters of this manager's node in a registry. Otherwise they appear in the default registry of
     * vertx-micrometer-metrics, if the application uses that.
     *
     * @throws IllegalStateException if Vert.x has already started with this manager
     */
    public synchronized KvorumClusterManager meters(MeterRegistry registry) {
        if (vertx != null) {
            throw new IllegalStateException(
                    "Vert.x has already started with this manager. Call meters() before buildClustered()");
        }
        meters = Objects.requireNonNull(registry, "registry");
        return this;
    }

    /**
     * Returns a client with this manager's endpoints and credentials. Do not close it. A verticle's client lasts until
     * that verticle has stopped, and any other caller's until Vert.x begins to close.
     *
     * @throws IllegalStateException if this member has not joined yet, or has left
     */
    public KvClient client() {
        if (!isActive()) {
            throw notAMember();
        }
        return clients.ofCaller();
    }

    /**
     * Succeeds while this manager is active and its node, if it has one, accepts requests. Otherwise it fails with the
     * reason. Like {@code /health/ready}, it does not depend on other nodes.
     */
    public Future<Void> ready() {
        EmbeddedNode own = node;
        return active().compose(member -> own == null ? Future.succeededFuture() : own.ready());
    }

    /**
     * Returns a future that fails with the cause if this manager's node cannot continue. The node then stays stopped
     * until the application restarts, while the member uses the other nodes. The future never succeeds.
     */
    public Future<Void> failure() {
        Context caller = Vertx.currentContext();
        return caller == null
                ? Future.fromCompletionStage(nodeFailure)
                : Future.fromCompletionStage(nodeFailure, caller);
    }

    @Override
    public synchronized void init(Vertx application) {
        if (vertx != null) {
            throw new IllegalStateException(
                    "This cluster manager already belongs to a Vert.x instance. Create one for each");
        }
        vertx = application;
        context = application.getOrCreateContext();
    }

    @Override
    public void join(Completable<Void> joined) {
        registered(vertx).put(id, new Registered(this));
        routing = new Routing(id, context, registrationListener);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        // The task starts an event loop of the application, which keeps the JVM alive if main() returns meanwhile.
        context.runOnContext(now -> events.execute(() -> connect(joined).onComplete(any -> ended.complete(null))));
        if (isCalledByImpatientLauncher()) {
            ended.join();
        }
    }

    /** Unless told otherwise, Vert.x's launcher exits two minutes after {@link #join} has returned. The store may come later. */
    private static boolean isCalledByImpatientLauncher() {
        return !Context.isOnVertxThread()
                && System.getenv("VERTX_STARTUP_TIMEOUT_SECONDS") == null
                && !System.getProperty("sun.java.command", "").contains("-startup-timeout")
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().startsWith("io.vertx.launcher.")));
    }

    private Future<Void> connect(Completable<Void> joined) {
        return Future.succeededFuture()
                .compose(now -> {
                    settings = source.get();
                    if (settings.node() != null) {
                        node = new EmbeddedNode(
                                settings.node(), meters != null ? meters : VertxMeterRegistry.of(vertx));
                        // Not on the node's event loop, which must stay free to stop it.
                        node.failure()
                                .onFailure(cause ->
                                        context.runOnContext(later -> nodeFailure.completeExceptionally(cause)));
                        settings = settings.withDefaultEndpoints(node.endpoints());
                    }
                    clients = new ApplicationClients(vertx, settings.client());
                    session.set(new Session(id, settings, vertx, routing, events));
                    return session.get().join();
                })
                .compose(listed -> {
                    closeHook = closed ->
                            call(EventBusMember::beginClose).otherwiseEmpty().onComplete(onContext(closed));
                    VertxContexts.addCloseHook(vertx, closeHook);
                    return node == null ? Future.<Void>succeededFuture() : node.awaitServing(settings.client());
                })
                // Behind the events so far, so that getNodes() has the members.
                .onComplete((ended, failure) ->
                        events.execute(() -> onContext(joined).complete(null, failure)));
    }

    @Override
    public void leave(Completable<Void> left) {
        events.close();
        Session leaving = session.getAndSet(null);
        EmbeddedNode stopping = node;
        node = null;
        if (leaving == null && stopping == null) {
            left.succeed();
            return;
        }
        // Not on a worker of the application, whose caller may be waiting on the only one.
        new Thread(
                        () -> Future.<Void>future(closed -> {
                                    close(leaving, stopping);
                                    closed.complete();
                                })
                                .onComplete(left),
                        "kvorum-cluster-manager-leave")
                .start();
    }

    private static void close(Session leaving, EmbeddedNode stopping) {
        try {
            if (leaving != null) {
                leaving.close();
            }
        } finally {
            if (stopping != null) {
                stopping.stop();
            }
        }
    }

    @Override
    public boolean isActive() {
        return session.get() != null;
    }

    @Override
    public String getNodeId() {
        return id;
    }

    @Override
    public List<String> getNodes() {
        return events.nodes();
    }

    @Override
    public void nodeListener(NodeListener listener) {
        events.listener(listener);
    }

    @Override
    public String clusterHost() {
        return settings == null ? null : settings.host();
    }

    @Override
    public NodeInfo getNodeInfo() {
        return nodeInfo;
    }

    @Override
    public void setNodeInfo(NodeInfo info, Completable<Void> done) {
        nodeInfo = info;
        call(member -> member.listenAt(info)).onComplete(onContext(done));
    }

    @Override
    public void getNodeInfo(String nodeId, Completable<NodeInfo> result) {
        call(member -> member.nodeInfo(nodeId)).onComplete(onContext(result));
    }

    @Override
    public void registrationListener(RegistrationListener listener) {
        registrationListener = listener;
    }

    @Override
    public void addRegistration(String address, RegistrationInfo registration, Completable<Void> done) {
        call(member -> member.subscribe(address, registration)).onComplete(onContext(done));
    }

    @Override
    public void removeRegistration(String address, RegistrationInfo registration, Completable<Void> done) {
        // A member that has left has no subscriptions.
        call(member -> member.unsubscribe(address, registration))
                .otherwiseEmpty()
                .onComplete(onContext(done));
    }

    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> result) {
        routing.lookup(address, answer -> readRegistrations(address, answer), result);
    }

    private void readRegistrations(String address, Completable<List<RegistrationInfo>> answer) {
        // Answered from the member's event loop, so that no later update can overtake the answer.
        call(member -> member.subscriptions(address).andThen(found -> answer.succeed(found.result())))
                .onFailure(answer::fail);
    }

    @Override
    public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> result) {
        active().compose(own -> own.data().<K, V>map(name)).onComplete(result);
    }

    @Override
    public <K, V> Map<K, V> getSyncMap(String name) {
        // Not by await(), which Vert.x 5.0 refuses on a worker.
        Session current = session.get();
        if (current == null) {
            throw notAMember();
        }
        return current.syncMap(name);
    }

    @Override
    public void getCounter(String name, Completable<Counter> result) {
        active().compose(own -> own.data().counter(name)).onComplete(result);
    }

    /** The lock is a {@link io.kvorum.recipe.KvLock}, which has a fencing token and can tell whether it is still held. */
    @Override
    public void getLockWithTimeout(String name, long timeout, Completable<Lock> result) {
        active().compose(own -> own.lock(name, timeout)).onComplete(result);
    }

    private Future<Session> active() {
        Session current = session.get();
        return current != null ? Future.succeededFuture(current) : Future.failedFuture(notAMember());
    }

    private static IllegalStateException notAMember() {
        return new IllegalStateException("This Vert.x instance is not a member of the cluster");
    }

    private <T> Future<T> call(Function<EventBusMember, Future<T>> work) {
        return active().compose(own -> own.call(work));
    }

    /** Keeps the application's code off the member's event loop, and results in order with the updates of {@link Routing}. */
    private <T> Completable<T> onContext(Completable<T> result) {
        return (value, failure) -> context.runOnContext(now -> result.complete(value, failure));
    }
}
