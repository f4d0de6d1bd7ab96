package io.kvorum.peer;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;

/** Finds the connection for a call: a plain one, or one with TLS. Used on the coordinator's event loop. */
public interface Dialer {
    /** For a node without TLS. */
    Dialer PLAIN = (client, options, node) -> client.request(options);

    /**
     * A request of which nothing is sent yet.
     *
     * @param node who must be there; null for any node
     */
    Future<HttpClientRequest> dial(HttpClient client, RequestOptions options, String node);

    /** Hears that a peer refused a plain call for being plain; yields whether the next one will not be. */
    default boolean turnToTls() {
        return false;
    }

    /**
     * Whether the peer of a connection has shown the certificate of this node.
     *
     * @param node null for any node
     */
    default boolean isCertified(HttpConnection connection, String node) {
        return false;
    }
}
