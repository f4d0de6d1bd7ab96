package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvConnection;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import java.net.SocketException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member with its connection to Kvorum. The connection has a Vert.x of its own, because the application's closes its clients before it
 * stops its verticles and leaves the cluster. Heartbeats and leases thus also continue while the application blocks an event loop.
 */
final class Session implements LoopTimers, Network {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final long RETRY_MILLIS = 500;
    private static final int PROBE_MILLIS = 3_000;
    private static final long DISCONNECT_MILLIS = 500;

    private final String id;
    private final KvConnection connection;
    private final KvClient ownClient;
    private final Duration timeout;
    private final Context loop;
    private final NodeEvents events;
    private final ClusterData data;
    private final KvStore store;
    private final EventBusMember member;
    private final Locks locks;
    private final Throttle throttle;
    private final NetClient probes;
    private final Duration joinTimeout;

    /** Must be called on a thread that may block, and that belongs to no Vert.x. */
    Session(String id, ManagerSettings settings, Vertx application, Routing routing, NodeEvents events) {
        this.connection = KvClient.connect(settings.client());
        this.loop = connection.vertx().getOrCreateContext();
        SharedStore shared = new KvStore(connection.client(), settings.clusterName());
        this.throttle = new Throttle(this, shared::isTransient);
        try {
            this.data = new ClusterData(application, connection, settings, loop, throttle);
        } catch (IllegalArgumentException e) {
            connection.close();
            throw e;
        }
        this.timeout = settings.client().timeout();
        this.joinTimeout = settings.joinTimeout();
        this.probes = connection.vertx().createNetClient(new NetClientOptions().setConnectTimeout(PROBE_MILLIS));
        this.events = events;
        // Heartbeats must wait neither behind the application's calls, nor so long for one key that the member looks
        // dead.
        Duration heartbeatTimeout =
                Collections.min(List.of(timeout, settings.memberTimeout().dividedBy(2)));
        this.ownClient = KvClient.http(connection.vertx(), settings.client().timeout(heartbeatTimeout));
        this.store = new KvStore(ownClient, settings.clusterName());
        this.id = id;
        this.member =
                new EventBusMember(id, settings.memberTimeout().toMillis(), store, this, this, routing, events::report);
        this.locks = new Locks(member, shared, this, settings.clusterName(), settings.lockTerms());
    }

    Future<Lock> lock(String name, long timeoutMillis) {
        if (timeoutMillis < 0) {
            throw new IllegalArgumentException("The timeout of a lock must not be negative, got " + timeoutMillis);
        }
        return call(own -> locks.acquire(name, timeoutMillis)).map(held -> data.wrap(name, held));
    }

    ClusterData data() {
        return data;
    }

    /** Runs work on the member's event loop. The result fails if the session is closed first. */
    <T> Future<T> call(Function<EventBusMember, Future<T>> work) {
        return Future.fromCompletionStage(connection.begin(() -> Future.<T>future(result -> loop.runOnContext(
                now -> Future.succeededFuture(member).compose(work).onComplete(result)))));
    }

    Future<Void> join() {
        // A founder forgets the HA deployments of the old cluster, or the first failover would deploy them again.
        return call(own -> own.membership().join(joinTimeout.toMillis(), () -> data.internalMap(SyncMap.HA)
                        .compose(AsyncMap::clear)))
                .recover(cause -> Future.failedFuture(new VertxException(
                        "Cannot join the Vert.x cluster under the Kvorum keys " + store.root() + ". "
                                + cause.getMessage(),
                        cause)));
    }

    /** Blocks until the member has left, or has given up on the store. The others then remove it like a dead one. */
    void close() {
        try {
            Future<Boolean> released = call(own -> locks.close());
            boolean isPublished = awaitWhileClosing(own -> own.publisher().publish());
            boolean hasStore = await(released) && isPublished;
            events.awaitClosed(hasStore ? timeout : Duration.ZERO);
            if (!awaitWhileClosing(own -> own.membership().leave())) {
                LOG.warn(
                        "Kvorum has not confirmed that this member has left. If it is still listed, the others will remove it");
            }
        } finally {
            disconnect();
        }
    }

    private void disconnect() {
        loop.runOnContext(now -> throttle.failWaiting(new IllegalStateException("This member has left the cluster")));
        ownClient.close();
        connection.client().close();
        // The connection waits for the calls in flight, which a store that is down would never answer.
        CompletableFuture.runAsync(
                        connection::close, work -> NodeEvents.newThread(work).start())
                .completeOnTimeout(null, DISCONNECT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns whether a step of the shutdown has succeeded in time. */
    boolean awaitWhileClosing(Function<EventBusMember, Future<?>> step) {
        return await(call(own -> own.whileClosing(step.apply(own))));
    }

    <K, V> Map<K, V> syncMap(String name) {
        return new SyncMap<>(connection.await(data.<K, V>internalMap(name)), id, this, events);
    }

    /** The members according to the store, which the listener may not have heard of yet. */
    Future<List<String>> currentMembers() {
        return call(
                own -> own.membership().refresh().map(read -> own.membership().members()));
    }

    <T> T await(Future<T> call) {
        return connection.await(call);
    }

    /** Repeats a call until the store is back, or the session is closed. */
    <T> T awaitPatiently(Supplier<Future<T>> call) {
        while (true) {
            try {
                return await(call.get());
            } catch (KvClientException e) {
                if (store.isPermanent(e) || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                await(after(RETRY_MILLIS));
            }
        }
    }

    @Override
    public Future<Void> after(long millis) {
        if (millis > 0) {
            return connection.vertx().timer(millis);
        }
        Promise<Void> soon = Promise.promise();
        loop.runOnContext(soon::complete);
        return soon.future();
    }

    @Override
    public Future<Boolean> isReachable(NodeInfo eventBus) {
        // An unknown host proves nothing, because the application's Vert.x may have another resolver.
        return probes.connect(eventBus.port(), eventBus.host())
                .onSuccess(NetSocket::close)
                .transform(probe -> Future.succeededFuture(!(probe.cause() instanceof SocketException)));
    }

    @Override
    public long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
