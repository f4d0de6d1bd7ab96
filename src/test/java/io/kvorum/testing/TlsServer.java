package io.kvorum.testing;

import io.kvorum.access.Certified;
import io.kvorum.config.TlsMode;
import io.kvorum.http.server.Connections;
import io.kvorum.http.server.ServerLoad;
import io.kvorum.http.server.TlsPort;
import io.kvorum.http.server.TlsState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** An echo server with a node's real connection and TLS handling. It responds with the caller's identity, followed by the request body. */
public final class TlsServer {
    private static final long LONG_TIMEOUT_MILLIS = 3_600_000;

    /** The remote address and the reason of each refused handshake. */
    public final List<String> refusals = new CopyOnWriteArrayList<>();

    public final AtomicInteger requests = new AtomicInteger();
    public final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();
    private final Context loop;
    private final HttpServer server;
    private volatile TlsMode mode = TlsMode.OPTIONAL;

    public TlsServer(Vertx vertx, TlsFiles files, String... settings) {
        loop = vertx.getOrCreateContext();
        ServerLoad load = new ServerLoad(Configs.of(settings).limits(), false, 1, () -> 0, meters);
        Connections connections = new Connections(load, LONG_TIMEOUT_MILLIS, LONG_TIMEOUT_MILLIS, scheduler);
        TlsPort port = new TlsPort(
                files.certificates, load, loop, scheduler, meters, (from, reason) -> refusals.add(from + " " + reason));
        server = Futures.await(vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
                .connectionHandler(connection -> {
                    open.add(connection);
                    connections.opened(connection, mode == TlsMode.OFF ? channel -> {} : port::receive);
                })
                .requestHandler(this::respond)
                .listen(0, "127.0.0.1"));
    }

    private void respond(HttpServerRequest request) {
        requests.incrementAndGet();
        TlsState state = TlsState.of(request.connection());
        if (state == null && mode == TlsMode.REQUIRED) {
            request.response()
                    .setStatusCode(400)
                    .end("{\"type\":\"urn:kvorum:problem:tls_required\",\"code\":\"tls_required\"}");
            return;
        }
        String caller = state == null ? "plain" : describe(state.certified());
        request.body()
                .onSuccess(body -> request.response().end(Buffer.buffer(caller).appendBuffer(body)));
    }

    private static String describe(Certified caller) {
        return caller == null ? "nobody" : (caller.isOfNode() ? "node " : "client ") + caller.commonName();
    }

    public int port() {
        return server.actualPort();
    }

    /** Switches the TLS mode, without closing open connections. */
    public void setMode(TlsMode newMode) {
        mode = newMode;
    }

    public void closeConnections() {
        open.forEach(connection -> Futures.await(connection.close()));
    }

    /** Advances the server's clock, and fires one timer if any is due. Both happen asynchronously on the event loop. */
    public void advanceAndFireTimer(long millis) {
        loop.runOnContext(now -> {
            clock.advanceMillis(millis);
            scheduler.runOne();
        });
    }

    public double handshakes(String result) {
        return meters.get("kvorum.tls.handshakes")
                .tag("result", result)
                .counter()
                .count();
    }

    public void awaitConnections(int count) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> meters.get("kvorum.http.connections").gauge().value() == count);
    }
}
