package io.kvorum.peer;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;

/** A source of connections to peers, with or without TLS. Used on the event loop of its {@link HttpWire}. */
public interface Dialer {
    /** The dialer of a node without TLS. */
    Dialer PLAIN = (client, options, node) -> client.request(options);

    /**
     * Obtains a connection and opens a request on it, without sending anything yet.
     *
     * @param node the id of the node expected at the address; null to accept any node
     */
    Future<HttpClientRequest> dial(HttpClient client, RequestOptions options, String node);

    /** Reports that a peer refused a call for lack of TLS, and returns whether the next call will use TLS. */
    default boolean turnToTls() {
        return false;
    }

    /**
     * Whether the peer on a connection has presented a certificate for the given node.
     *
     * @param node the id of the expected node; null to accept any node
     */
    default boolean isCertified(HttpConnection connection, String node) {
        return false;
    }
}
