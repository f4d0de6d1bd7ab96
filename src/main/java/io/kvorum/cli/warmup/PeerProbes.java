package io.kvorum.cli.warmup;

import io.kvorum.config.Address;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.runtime.dns.AddressCache;
import io.kvorum.runtime.dns.AddressFallback;
import io.kvorum.runtime.dns.SystemNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.RequestOptions;
import java.util.List;

/** Asks the other members whether they are usable, by the probe that needs neither TLS nor an account. */
final class PeerProbes {
    private static final long INTERVAL_MILLIS = 500;
    private static final long TIMEOUT_MILLIS = 3_000;

    private final Vertx vertx;
    private final HttpClient client;
    private final Scheduler loop;
    private final AddressFallback fallback;
    private final List<Address> peers;

    PeerProbes(Vertx vertx, List<String> addresses) {
        this.vertx = vertx;
        this.client = vertx.createHttpClient();
        Clock clock = new SystemClock();
        this.loop = new VertxScheduler(vertx, vertx.getOrCreateContext(), clock);
        AddressCache cache =
                AddressCache.forPeers(new SystemNames("kvorum-probe-names", loop::soon), clock::nanoTime, loop);
        this.fallback = AddressFallback.forPeers(cache, clock::nanoTime, failure -> false);
        this.peers = addresses.stream().map(Address::parse).toList();
    }

    /** Fails as soon as one member is not usable, and names it. */
    Future<?> allUsable() {
        return Future.future(onLoop -> loop.soon(onLoop::complete))
                .compose(now -> Future.all(peers.stream().map(this::probe).toList()));
    }

    /** Repeats {@link #allUsable} until it fails or Vert.x closes. */
    Future<Void> watch() {
        return vertx.timer(INTERVAL_MILLIS).compose(due -> allUsable()).compose(ready -> watch());
    }

    private Future<?> probe(Address peer) {
        RequestOptions options = new RequestOptions()
                .setHost(peer.host().contains(":") ? "[" + peer.host() + "]" : peer.host())
                .setPort(peer.port())
                .setURI("/health/usable")
                .setConnectTimeout(TIMEOUT_MILLIS)
                .setIdleTimeout(TIMEOUT_MILLIS);
        return fallback.connect(options, TIMEOUT_MILLIS, client::request)
                .compose(HttpClientRequest::send)
                .expecting(HttpResponseExpectation.SC_OK)
                .recover(failure -> Future.failedFuture(
                        "the node at " + peer + " is down, sick or starting, so the cluster may need this node"));
    }
}
