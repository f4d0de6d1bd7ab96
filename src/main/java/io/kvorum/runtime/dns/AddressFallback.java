package io.kvorum.runtime.dns;

import io.kvorum.runtime.dns.AddressCache.Target;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tries the addresses of a host name in turn until one connects. A name often has an IPv4 and an IPv6 address, while its
 * server listens on only one of them. An address that fails is tried last by later calls. Thread-safe.
 */
public final class AddressFallback {
    private final AddressCache cache;
    private final LongSupplier nanoTime;
    private final boolean splitsTimeout;
    private final Predicate<Throwable> isHandshakeFailure;

    private AddressFallback(
            AddressCache cache, LongSupplier nanoTime, boolean splitsTimeout, Predicate<Throwable> isHandshakeFailure) {
        this.cache = cache;
        this.nanoTime = nanoTime;
        this.splitsTimeout = splitsTimeout;
        this.isHandshakeFailure = isHandshakeFailure;
    }

    /**
     * Each address may use the whole timeout, so that a call keeps its place in the queue for a pooled connection. The HTTP
     * client's own, shorter connect timeout ends an attempt at a silent address.
     */
    public static AddressFallback forClient(AddressCache cache, LongSupplier nanoTime) {
        return new AddressFallback(cache, nanoTime, false, failure -> false);
    }

    /**
     * Each address gets an equal share of the remaining time.
     *
     * @param isHandshakeFailure recognizes TLS failures that the caller reports as a {@link SocketException}
     */
    public static AddressFallback forPeers(
            AddressCache cache, LongSupplier nanoTime, Predicate<Throwable> isHandshakeFailure) {
        return new AddressFallback(cache, nanoTime, true, isHandshakeFailure);
    }

    /**
     * Connects to the host of the options. If that is a name, their server and connect timeout are set for each attempt.
     *
     * @param timeoutMillis covers the lookup and all addresses together
     * @param dial connects without sending a request
     */
    public <T> Future<T> connect(RequestOptions options, long timeoutMillis, Function<RequestOptions, Future<T>> dial) {
        if (AddressCache.isLiteral(options.getHost())) {
            return dial.apply(options);
        }
        Attempts<T> attempts = new Attempts<>(options, timeoutMillis, dial);
        return cache.of(attempts.target, timeoutMillis).compose(attempts::tryEach);
    }

    /** The attempts of one call. */
    private final class Attempts<T> {
        private final RequestOptions options;
        private final Target target;
        private final long deadlineNanos;
        private final Function<RequestOptions, Future<T>> dial;

        /** The failure that says most about the server; null before the first one. */
        private Throwable reported;

        /** The address at which {@link #reported} occurred. */
        private String reportedAt;

        Attempts(RequestOptions options, long timeoutMillis, Function<RequestOptions, Future<T>> dial) {
            this.options = options;
            this.target = Target.of(options);
            this.deadlineNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            this.dial = dial;
        }

        Future<T> tryEach(List<String> addresses) {
            String address = addresses.get(0);
            long millis = splitsTimeout ? millisLeft() / addresses.size() : millisLeft();
            return tryOne(address, millis).recover(failure -> {
                if (failure instanceof ConnectionPoolTooBusyException) {
                    return Future.failedFuture(failure);
                }
                cache.tryLast(target, address);
                remember(address, failure);
                if (millisLeft() <= 0) {
                    return Future.failedFuture(reported);
                }
                if (addresses.size() > 1) {
                    return tryEach(addresses.subList(1, addresses.size()));
                }
                // A slow server gets the time that the refusing addresses have not used.
                return reported instanceof TimeoutException && !reportedAt.equals(address)
                        ? tryOne(reportedAt, millisLeft())
                        : Future.failedFuture(reported);
            });
        }

        private Future<T> tryOne(String address, long millis) {
            try {
                return dial.apply(options.setServer(SocketAddress.inetSocketAddress(target.port(), address))
                        .setConnectTimeout(Math.max(1, millis)));
            } catch (RuntimeException failure) {
                return Future.failedFuture(failure);
            }
        }

        /**
         * A failure at one address must not hide a more telling one at another. Among equals, that of IPv4
         * counts, because IPv6 may be turned off on this machine.
         */
        private void remember(String address, Throwable thrown) {
            Throwable failure = thrown instanceof UnsupportedAddressTypeException
                    ? new ConnectException("its address is " + address + ", but this JVM has no IPv6")
                    : thrown;
            if (reported == null
                    || rank(failure) > rank(reported)
                    || (rank(failure) == rank(reported) && reportedAt.startsWith("["))) {
                reported = failure;
                reportedAt = address;
            }
        }

        /** A refusal says least, a timeout more, and anything else, such as a bad certificate, most. */
        private int rank(Throwable failure) {
            if (failure instanceof TimeoutException || failure instanceof ConnectTimeoutException) {
                return 1;
            }
            return failure instanceof SocketException && !isHandshakeFailure.test(failure) ? 0 : 2;
        }

        private long millisLeft() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nanoTime.getAsLong());
        }
    }
}
