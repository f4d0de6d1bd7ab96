package io.kvorum.cli.warmup;

import io.kvorum.config.Address;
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
    private final List<Address> peers;

    PeerProbes(Vertx vertx, List<String> addresses) {
        this.vertx = vertx;
        this.client = vertx.createHttpClient();
        this.peers = addresses.stream().map(Address::parse).toList();
    }

    /** Fails as soon as one member is not usable, and names it. */
    Future<?> allUsable() {
        return Future.all(peers.stream().map(this::probe).toList());
    }

    /** Repeats {@link #allUsable} until it fails or Vert.x closes. */
    Future<Void> watch() {
        return vertx.timer(INTERVAL_MILLIS).compose(due -> allUsable()).compose(ready -> watch());
    }

    private Future<?> probe(Address peer) {
        RequestOptions options = new RequestOptions()
                .setHost(peer.host())
                .setPort(peer.port())
                .setURI("/health/usable")
                .setConnectTimeout(TIMEOUT_MILLIS)
                .setIdleTimeout(TIMEOUT_MILLIS);
        return client.request(options)
                .compose(HttpClientRequest::send)
                .expecting(HttpResponseExpectation.SC_OK)
                .recover(failure -> Future.failedFuture(
                        "the node at " + peer + " is down, sick or starting, so the cluster may need this node"));
    }
}
