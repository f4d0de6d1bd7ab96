package io.kvorum.client.connection;

import io.kvorum.runtime.dns.AddressCache;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Opens connections to the current addresses of a host name. Vert.x pools connections by address, so those to an old
 * address are not reused. If one address of a name cannot be reached, the others are tried, because {@code localhost}
 * may also resolve to {@code ::1}.
 */
public final class Connector {
    private final HttpClient http;
    private final AddressCache addresses;
    private final LongSupplier nanoTime;

    public Connector(HttpClient http, AddressCache addresses, LongSupplier nanoTime) {
        this.http = http;
        this.addresses = addresses;
        this.nanoTime = nanoTime;
    }

    /**
     * Opens a request on a connection to the host.
     *
     * @param options must have a connect timeout, which covers all addresses together. If the host is a name, their
     *     server is set to the chosen address
     */
    public Future<HttpClientRequest> request(RequestOptions options) {
        if (AddressCache.isLiteral(options.getHost())) {
            return http.request(options);
        }
        long deadlineNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(options.getConnectTimeout());
        return addresses
                .of(options.getHost(), options.getConnectTimeout())
                .compose(found -> request(options, found, 0, deadlineNanos));
    }

    private Future<HttpClientRequest> request(
            RequestOptions options, List<String> found, int index, long deadlineNanos) {
        String address = found.get(index);
        options.setServer(SocketAddress.inetSocketAddress(options.getPort(), address))
                .setConnectTimeout(Math.max(1, millisUntil(deadlineNanos)));
        Future<HttpClientRequest> connected = http.request(options);
        if (found.size() == 1) {
            return connected;
        }
        connected.compose(HttpClientRequest::response).onComplete(answer -> {
            if (answer.failed() || isForeignError(answer.result())) {
                addresses.tryLast(options.getHost(), address);
            }
        });
        return connected.recover(
                failure -> isAbsence(failure) && index + 1 < found.size() && millisUntil(deadlineNanos) > 0
                        ? request(options, found, index + 1, deadlineNanos)
                        : Future.failedFuture(failure));
    }

    private long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - nanoTime.getAsLong());
    }

    private static boolean isForeignError(HttpClientResponse response) {
        return response.statusCode() >= 400
                && !String.valueOf(response.getHeader("Content-Type")).startsWith("application/problem+json");
    }

    /** Whether connecting failed, as opposed to the pool having no free connection. */
    private static boolean isAbsence(Throwable failure) {
        return failure instanceof SocketException;
    }
}
