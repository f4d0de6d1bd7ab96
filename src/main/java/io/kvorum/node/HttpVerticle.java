package io.kvorum.node;

import io.kvorum.bus.NodeBus;
import io.kvorum.bus.VertxBus;
import io.kvorum.config.Address;
import io.kvorum.config.BuildVersion;
import io.kvorum.config.HttpConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.SocketErrors;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.http.HttpApi;
import io.kvorum.http.internal.TakenCalls;
import io.kvorum.http.server.ServerLoad;
import io.kvorum.http.server.TlsPort;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.node.state.NodeView;
import io.kvorum.port.Clock;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.tls.NodeCertificates;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The verticle that runs the HTTP server of one event loop, unless HTTP is disabled. */
final class HttpVerticle extends VerticleBase {
    private static final int MAX_FAREWELLS = 8;

    private final int loop;
    private final Future<SocketAddress> address;
    private final KvorumConfig config;
    private final Supplier<KvorumConfig> currentConfig;
    private final NodeTimers timers;
    private final Clock clock;
    private final PrometheusMeterRegistry registry;
    private final NodeState state;
    private final NodeView view;
    private final TakenCalls taken;
    private final ServerLoad load;
    private final AccessControl access;
    /** Null without TLS. */
    private final NodeCertificates certificates;

    private HttpApi api;
    private HttpServer server;
    private volatile int actualPort;

    /**
     * Creates the verticle.
     *
     * @param loop {@link NodeBus#HOME_LOOP}, or the number of a front loop
     * @param address the result of {@link #addressOf}, which all servers of the node share
     */
    HttpVerticle(
            int loop,
            Future<SocketAddress> address,
            Supplier<KvorumConfig> currentConfig,
            NodeTimers timers,
            Clock clock,
            PrometheusMeterRegistry registry,
            NodeState state,
            NodeView view,
            TakenCalls taken,
            ServerLoad load,
            AccessControl access,
            NodeCertificates certificates) {
        this.loop = loop;
        this.address = address;
        this.config = currentConfig.get();
        this.currentConfig = currentConfig;
        this.timers = timers;
        this.clock = clock;
        this.registry = registry;
        this.state = state;
        this.view = view;
        this.taken = taken;
        this.load = load;
        this.access = access;
        this.certificates = certificates;
    }

    @Override
    public Future<?> start() {
        if (!config.http().listens()) {
            actualPort = HttpConfig.NO_PORT;
            return Future.succeededFuture();
        }
        api = new HttpApi(
                vertx,
                new NodeBus(new VertxBus(vertx), config.node().id(), loop),
                currentConfig,
                clock,
                registry,
                state,
                view,
                view.serving(),
                taken,
                load,
                access,
                BuildVersion.read());
        HttpServer bare = vertx.createHttpServer(api.serverOptions());
        server = certificates == null ? api.attachTo(bare) : api.attachTo(bare, tlsPort()::receive);
        Promise<SocketAddress> here = VertxContexts.promise(context);
        address.onComplete(here);
        return here.future()
                .compose(server::listen)
                .onSuccess(listening -> actualPort = listening.actualPort())
                .recover(failure -> Future.failedFuture(new IOException(
                        "Cannot listen on "
                                + new Address(
                                        config.http().host(), config.http().port()) + " (http.host, http.port): "
                                + SocketErrors.describe(failure),
                        failure)));
    }

    private TlsPort tlsPort() {
        return new TlsPort(
                certificates,
                load,
                context,
                new VertxScheduler(vertx, context, clock),
                registry,
                (from, why) -> access.audit().refused(from, "code", "tls_handshake", "detail", why));
    }

    /**
     * Returns a listen address that only this node's servers share. If two nodes in one Vert.x instance bind the same
     * host and port, Vert.x does not fail the second but alternates connections between them, so a key written to one
     * would be read from the other. Vert.x identifies servers by host name, so each node uses a unique name, and the
     * operating system refuses the second bind. A random port is shared under a random id instead.
     */
    static Future<SocketAddress> addressOf(Vertx vertx, HttpConfig http, int port) {
        if (!http.listens()) {
            return Future.succeededFuture();
        }
        UUID own = UUID.randomUUID();
        return vertx.executeBlocking(() -> {
            InetAddress host = InetAddress.getByName(http.host());
            return port == 0
                    ? SocketAddress.sharedRandomPort(1 + (own.hashCode() >>> 2), host.getHostAddress())
                    : SocketAddress.inetSocketAddress(
                            new InetSocketAddress(InetAddress.getByAddress("kvorum-" + own, host.getAddress()), port));
        });
    }

    /** Callable from any thread after deployment. */
    boolean isCatchingUp() {
        return api != null && api.isCatchingUp();
    }

    int actualPort() {
        return actualPort;
    }

    /**
     * Shuts down gracefully: ends watches and waiting reads, stops accepting connections, finishes the requests in
     * flight, and closes. Before that, each busy client learns from a response that its connection is closing, so it
     * sends no write that would never be read.
     */
    @Override
    public Future<?> stop() {
        if (server == null) {
            return Future.succeededFuture();
        }
        Future<?> told = api.isBusy() ? farewell(MAX_FAREWELLS) : Future.succeededFuture();
        return Future.join(told, api.endFollowers())
                .compose(now -> server.shutdown(config.quorum().maxTimeoutMs(), TimeUnit.MILLISECONDS))
                .onComplete(closed -> api.close());
    }

    /**
     * Waits until requests stop arriving, for at most {@code maxPeriods} periods. Each response closes one connection, and a
     * client may have a whole pool of them.
     */
    private Future<Void> farewell(int maxPeriods) {
        return vertx.timer(timers.farewellMillis(), TimeUnit.MILLISECONDS)
                .compose(over -> maxPeriods > 1 && api.idleMillis() < timers.farewellMillis()
                        ? farewell(maxPeriods - 1)
                        : Future.succeededFuture());
    }
}
