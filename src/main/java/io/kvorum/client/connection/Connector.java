package io.kvorum.client.connection;

import io.kvorum.runtime.dns.AddressCache;
import io.kvorum.runtime.dns.AddressCache.Target;
import io.kvorum.runtime.dns.AddressFallback;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Opens connections to the current addresses of a host name. Vert.x pools connections by address, so those to an old
 * address are not reused. An address that accepts connections, but where no node responds, is tried last from then on.
 */
public final class Connector {
    /**
     * A request that the client abandons sooner says nothing about its address. It has usually spent its time on a silent
     * address, which must not come first again.
     */
    private static final long LEAST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Function<RequestOptions, Future<HttpClientRequest>> pool;
    private final AddressCache addresses;
    private final AddressFallback fallback;
    private final LongSupplier nanoTime;

    public Connector(
            Function<RequestOptions, Future<HttpClientRequest>> pool, AddressCache addresses, LongSupplier nanoTime) {
        this.pool = pool;
        this.addresses = addresses;
        this.fallback = AddressFallback.forClient(addresses, nanoTime);
        this.nanoTime = nanoTime;
    }

    /**
     * Opens a request on a connection to the host.
     *
     * @param options must have a connect timeout, which covers all addresses together. If the host is a name, their
     *     server is set to the chosen address
     */
    public Future<HttpClientRequest> request(RequestOptions options) {
        return fallback.connect(options, options.getConnectTimeout(), this::dial);
    }

    private Future<HttpClientRequest> dial(RequestOptions options) {
        Future<HttpClientRequest> connected = pool.apply(options);
        if (options.getServer() instanceof SocketAddress server) {
            connected.onSuccess(request -> watchResponse(request, Target.of(options), server.host()));
        }
        return connected;
    }

    private void watchResponse(HttpClientRequest request, Target target, String address) {
        long connectedNanos = nanoTime.getAsLong();
        request.response().onComplete(response -> {
            boolean wasAbandonedAtOnce = response.cause() instanceof StreamResetException
                    && nanoTime.getAsLong() - connectedNanos < LEAST_WAIT_NANOS;
            if (response.failed() ? !wasAbandonedAtOnce : isForeignError(response.result())) {
                addresses.tryLast(target, address);
            }
        });
    }

    private static boolean isForeignError(HttpClientResponse response) {
        return response.statusCode() >= 400
                && !String.valueOf(response.getHeader("Content-Type")).startsWith("application/problem+json");
    }
}
