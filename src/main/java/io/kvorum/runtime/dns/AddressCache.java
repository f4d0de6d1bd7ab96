package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.VertxContexts;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.RequestOptions;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A DNS cache for clients and nodes. The HTTP client of Vert.x would keep an address for five minutes regardless of its TTL, but a
 * restarted container may have a new one. This cache refreshes the names in use in the background. If a lookup fails, the last addresses
 * are kept, so that a DNS outage does not take down the store.
 */
public final class AddressCache {
    private static final Duration CLIENT_REFRESH = Duration.ofSeconds(1);
    private static final Duration CLIENT_GRACE = Duration.ofMillis(200);
    private static final Duration PEER_REFRESH = Duration.ofSeconds(2);

    private final Names names;
    private final LongSupplier nanoTime;
    private final Scheduler timers;
    private final Supplier<Promise<List<String>>> promises;
    private final long refreshNanos;

    /** After an idle period, how long calls wait for a fresh lookup before trying the old addresses. */
    private final long graceNanos;

    private final Map<Target, Host> hosts = new HashMap<>();

    /** A host name and a port. Each port has its own order of addresses, so a dead node does not affect others on its host. */
    public record Target(String name, int port) {
        public static Target of(RequestOptions options) {
            return new Target(options.getHost(), options.getPort());
        }
    }

    private static final class Host {
        private final Set<Promise<List<String>>> waiting = new LinkedHashSet<>();
        private List<String> addresses = List.of();
        private boolean isLookingUp;
        private long askedNanos;
        private long answeredNanos;
        private long graceEndsNanos;
    }

    private AddressCache(
            Names names,
            LongSupplier nanoTime,
            Scheduler timers,
            Supplier<Promise<List<String>>> promises,
            Duration refresh,
            Duration grace) {
        this.names = names;
        this.nanoTime = nanoTime;
        this.timers = timers;
        this.promises = promises;
        this.refreshNanos = refresh.toNanos();
        this.graceNanos = grace.toNanos();
    }

    /**
     * A thread-safe cache for a client's endpoints. Its results complete on the caller's context.
     *
     * @param names is called on any context, and may answer on any thread
     * @param timers is called on any context
     */
    public static AddressCache forClient(Vertx vertx, Names names, LongSupplier nanoTime, Scheduler timers) {
        return new AddressCache(
                names,
                nanoTime,
                timers,
                () -> VertxContexts.promise(vertx.getOrCreateContext()),
                CLIENT_REFRESH,
                CLIENT_GRACE);
    }

    /** A cache for a node's peers, used on the loop of {@code timers}. Calls wait only for a name that has no known address. */
    public static AddressCache forPeers(Names names, LongSupplier nanoTime, Scheduler timers) {
        return new AddressCache(names, nanoTime, timers, Promise::promise, PEER_REFRESH, Duration.ZERO);
    }

    /** Whether the host is an IP address. */
    public static boolean isLiteral(String host) {
        return host.startsWith("[") || NetUtil.isValidIpV4Address(host);
    }

    /**
     * The addresses of a name, the most promising first. IPv6 addresses have brackets.
     *
     * @return completes within {@code patienceMillis}, and fails only if no address is known by then
     */
    public Future<List<String>> of(Target target, long patienceMillis) {
        String name = target.name();
        Host host;
        boolean isDue;
        Future<List<String>> result;
        synchronized (this) {
            host = hosts.computeIfAbsent(target, first -> new Host());
            long now = nanoTime.getAsLong();
            long age = now - host.answeredNanos;
            isDue = !host.isLookingUp && (host.addresses.isEmpty() || age >= refreshNanos);
            if (isDue) {
                host.isLookingUp = true;
                // A name server that missed the grace last time would only delay each call after a pause.
                boolean wasSlow = host.answeredNanos - host.askedNanos > graceNanos;
                host.askedNanos = now;
                host.graceEndsNanos = age < 2 * refreshNanos || wasSlow ? now : now + graceNanos;
            }
            long waitMillis = host.addresses.isEmpty()
                    ? Math.max(1, patienceMillis)
                    : Math.min(patienceMillis / 2, TimeUnit.NANOSECONDS.toMillis(host.graceEndsNanos - now));
            result = host.isLookingUp && waitMillis > 0
                    ? awaitLookup(name, host, waitMillis)
                    : Future.succeededFuture(host.addresses);
        }
        if (isDue) {
            try {
                names.lookUp(name, found -> answered(host, found, null), failure -> answered(host, List.of(), failure));
            } catch (RuntimeException failure) {
                answered(host, List.of(), failure);
            }
        }
        return result;
    }

    private Future<List<String>> awaitLookup(String name, Host host, long millis) {
        Promise<List<String>> waiter = promises.get();
        host.waiting.add(waiter);
        Scheduler.Cancellable timer = timers.after(
                millis, () -> tell(host, waiter, new UnknownHostException("DNS lookup for " + name + " timed out")));
        return waiter.future().andThen(told -> timer.cancel());
    }

    /** Vert.x takes an IPv6 address only in brackets, and without a zone such as {@code %lo0}. */
    private static String asUrlHost(String address) {
        return address.contains(":") ? "[" + address.replaceFirst("%.*", "") + "]" : address;
    }

    private void answered(Host host, List<String> answer, Throwable failure) {
        List<String> found = answer.stream().map(AddressCache::asUrlHost).toList();
        List<Promise<List<String>>> waiters;
        synchronized (this) {
            if (!found.isEmpty()) {
                // Name servers shuffle their answers. Keeping our order keeps the connections in use.
                Set<String> order = new LinkedHashSet<>(host.addresses);
                order.retainAll(found);
                order.addAll(found);
                host.addresses = List.copyOf(order);
            }
            host.isLookingUp = false;
            host.answeredNanos = nanoTime.getAsLong();
            waiters = List.copyOf(host.waiting);
        }
        waiters.forEach(waiter -> tell(host, waiter, failure));
    }

    private void tell(Host host, Promise<List<String>> waiter, Throwable ifUnknown) {
        List<String> addresses;
        synchronized (this) {
            host.waiting.remove(waiter);
            addresses = host.addresses;
        }
        if (addresses.isEmpty()) {
            waiter.tryFail(ifUnknown);
        } else {
            waiter.tryComplete(addresses);
        }
    }

    /** Evicts the names that are no longer in use. */
    public synchronized void retain(Set<Target> inUse) {
        hosts.keySet().retainAll(inUse);
    }

    /** Moves an address to the end of the name's list, because the intended node did not respond there. */
    public synchronized void tryLast(Target target, String address) {
        Host host = hosts.get(target);
        if (host == null) {
            return;
        }
        List<String> order = new ArrayList<>(host.addresses);
        if (order.remove(address)) {
            order.add(address);
            host.addresses = List.copyOf(order);
        }
    }
}
