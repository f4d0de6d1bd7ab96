package io.kvorum.client.connection;

import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.dns.AddressCache;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A periodic check that closes the connections of watches and long polls to an address that their host name no longer
 * resolves to, and that does not respond. A pod that vanishes closes no connections, so these requests would wait for a
 * long time. An old address that still responds keeps its connections, because some name servers return only a few of
 * their addresses at a time. Thread-safe.
 */
public final class OldAddressCheck {
    private static final long INTERVAL_MILLIS = 1000;

    private final Vertx vertx;
    private final AddressCache addresses;
    private final BiFunction<Endpoint, SocketAddress, Future<?>> askHealth;
    private final Map<Server, Set<HttpConnection>> open = new HashMap<>();

    private record Server(Endpoint endpoint, SocketAddress address) {}

    /** Creates the check. {@code askHealth} probes an address, and fails if there is no response. */
    public OldAddressCheck(
            Vertx vertx, AddressCache addresses, BiFunction<Endpoint, SocketAddress, Future<?>> askHealth) {
        this.vertx = vertx;
        this.addresses = addresses;
        this.askHealth = askHealth;
    }

    /** Checks the address for as long as the connection is open. */
    public void add(Endpoint endpoint, SocketAddress address, HttpConnection connection) {
        Server server = new Server(endpoint, address);
        synchronized (this) {
            if (open.putIfAbsent(server, new HashSet<>()) == null) {
                // Timers on the caller's context would be cancelled with its verticle.
                Context own = VertxContexts.create(vertx);
                own.runOnContext(now -> checkLater(server));
            }
            open.get(server).add(connection);
        }
        connection.closeHandler(closed -> remove(server, connection));
    }

    private synchronized void remove(Server server, HttpConnection connection) {
        if (open.containsKey(server)) {
            open.get(server).remove(connection);
        }
    }

    private synchronized Set<HttpConnection> connections(Server server) {
        return Set.copyOf(open.getOrDefault(server, Set.of()));
    }

    private synchronized void checkLater(Server server) {
        if (open.getOrDefault(server, Set.of()).isEmpty()) {
            open.remove(server);
        } else {
            vertx.setTimer(INTERVAL_MILLIS, due -> check(server));
        }
    }

    private void check(Server server) {
        addresses
                .of(server.endpoint().target(), INTERVAL_MILLIS)
                .compose(found -> found.contains(server.address().host())
                        ? Future.succeededFuture()
                        : askHealth.apply(server.endpoint(), server.address()).mapEmpty())
                .onComplete(checked -> {
                    if (checked.failed()) {
                        for (HttpConnection connection : connections(server)) {
                            remove(server, connection);
                            connection.close();
                        }
                    }
                    checkLater(server);
                });
    }

    public synchronized void close() {
        open.clear();
    }
}
