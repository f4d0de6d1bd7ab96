package io.kvorum.peer;

import io.kvorum.access.Certified;
import io.kvorum.port.Clock;
import io.kvorum.tls.Certificates;
import io.kvorum.tls.NodeCredentials;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * A {@link Dialer} that uses TLS and checks that the peer is the intended node. If TLS is optional, a peer that
 * responds to the handshake in cleartext HTTP is called without TLS. The member list cannot record which peers use TLS,
 * because a joining node has no list and the list is outdated after a restart. A restart closes all connections, so TLS
 * is tried again whenever a cleartext connection closes.
 */
public final class TlsDialer implements Dialer {
    /** How long to use cleartext before trying TLS again, in case a proxy between the nodes keeps connections open. */
    private static final long PLAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /**
     * The period over which connections are closed after a certificate renewal, so that calls do not wait for all
     * handshakes at once.
     */
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<NodeCredentials> credentials;
    private final boolean isOptional;
    private final boolean hasSecret;
    private final String sharedName;
    private final Clock clock;
    private final Map<String, Long> plainSince = new HashMap<>();
    private final Map<HttpConnection, Known> connections = new HashMap<>();
    private NodeCredentials inForce;

    /**
     * @param isOptional whether peers without TLS are called too
     * @param hasSecret whether a peer may prove its identity with the cluster secret; its certificate then needs to
     *     match only its host
     * @param sharedName the common name of a certificate that is valid for any node; null for none
     */
    public TlsDialer(
            Supplier<NodeCredentials> credentials,
            boolean isOptional,
            boolean hasSecret,
            String sharedName,
            Clock clock) {
        this.sharedName = sharedName;
        this.hasSecret = hasSecret;
        this.credentials = credentials;
        this.isOptional = isOptional;
        this.clock = clock;
    }

    @Override
    public Future<HttpClientRequest> dial(HttpClient client, RequestOptions options, String node) {
        if (isPlain(options)) {
            return plain(client, options);
        }
        return client.request(options.setSsl(true))
                .compose(request -> checked(request, client, options, node), failure -> {
                    if (isOptional && TlsFailures.meansPlain(failure)) {
                        plainSince.put(address(options), clock.nanoTime());
                        return plain(client, options);
                    }
                    return Future.failedFuture(TlsFailures.ofHandshake(failure, options.getHost()));
                });
    }

    @Override
    public boolean turnToTls() {
        plainSince.clear();
        return true;
    }

    @Override
    public boolean isCertified(HttpConnection connection, String node) {
        Known known = connections.get(connection);
        return known != null && known.is(node);
    }

    private boolean isPlain(RequestOptions options) {
        if (plainSince.isEmpty()) {
            return false;
        }
        long now = clock.nanoTime();
        plainSince.values().removeIf(since -> now - since > PLAIN_NANOS);
        return plainSince.containsKey(address(options));
    }

    /** The peer's address, resolved if possible, because one host name may point to several nodes. */
    private static String address(RequestOptions options) {
        return (options.getServer() instanceof SocketAddress found ? found.host() : options.getHost()) + ":"
                + options.getPort();
    }

    private Future<HttpClientRequest> plain(HttpClient client, RequestOptions options) {
        String address = address(options);
        return client.request(options.setSsl(false)).andThen(dialed -> {
            if (dialed.succeeded()) {
                dialed.result().connection().closeHandler(closed -> plainSince.remove(address));
            } else if (dialed.cause() instanceof IOException) {
                plainSince.remove(address);
            }
        });
    }

    private Future<HttpClientRequest> checked(
            HttpClientRequest request, HttpClient client, RequestOptions options, String node) {
        noticeRenewal();
        if (!connections.containsKey(request.connection())
                && request.connection().sslSession() == null) {
            return Future.failedFuture(new ConnectException("the peer closed the connection"));
        }
        Known known = connections.computeIfAbsent(request.connection(), this::meet);
        if (known.endNanos != null && clock.nanoTime() - known.endNanos >= 0) {
            return hangUp(request).transform(closed -> dial(client, options, node));
        }
        if (hasSecret || !inForce.knowsNodes() || known.is(node)) {
            return Future.succeededFuture(request);
        }
        hangUp(request);
        return Future.failedFuture(TlsFailures.ofStranger(known.subject, known.node, node));
    }

    private Known meet(HttpConnection connection) {
        connection.closeHandler(closed -> connections.remove(connection));
        SSLSession session = connection.sslSession();
        Known known = new Known();

        if (inForce.supersedes(session)) {
            known.endNanos = clock.nanoTime();
            return known;
        }
        List<X509Certificate> chain = Certificates.ofPeer(session);
        known.subject = chain.isEmpty() ? "" : Certificates.subject(chain.get(0));
        Certified peer = inForce.certified(chain);
        known.node = peer != null && peer.isOfNode() ? peer.commonName() : null;
        return known;
    }

    /**
     * Schedules all connections to close if the credentials have changed. Pings would otherwise keep a connection open
     * forever, even after its certificate has expired or its CA has been removed.
     */
    private void noticeRenewal() {
        NodeCredentials latest = credentials.get();
        if (latest == inForce) {
            return;
        }
        inForce = latest;
        long end = clock.nanoTime();
        for (Known known : connections.values()) {
            if (known.endNanos == null) {
                known.endNanos = end;
            }
            end += RENEWAL_NANOS / connections.size();
        }
    }

    private static Future<Void> hangUp(HttpClientRequest request) {
        return request.exceptionHandler(closed -> {}).connection().close();
    }

    /** What is known about the peer of one connection. */
    private final class Known {
        private String subject;
        /** The node that the peer's certificate names; null if it is not a node certificate. */
        private String node;
        /** When the connection stops taking calls; null while its credentials are current. */
        private Long endNanos;

        /** @param meant the id of the expected node; null to accept any node */
        boolean is(String meant) {
            return node != null && (meant == null || meant.equals(node) || node.equals(sharedName));
        }
    }
}
