package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.kvorum.tls.NodeCredentials;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * TLS support for a cleartext HTTP server, on the same port. Vert.x supports only one or the other on a port, and
 * reports a TLS connection only after the handshake, which is too late to count or limit it. Created and used on the
 * server's event loop.
 */
public final class TlsPort {
    private static final int MAX_HANDSHAKES = 2_048;
    /**
     * The maximum number of handshake steps in one loop turn. Each step leaves the loop a little work, which delays its
     * requests.
     */
    private static final int STEPS = 8;

    private static final int IPV6_NETWORK_BYTES = 8;

    /** The reason why a connection was closed before its first request. */
    enum Refusal {
        FAILED,
        LATE,
        CROWDED
    }

    private final Supplier<NodeCredentials> credentials;
    private final Scheduler scheduler;
    private final Handshakes handshakes;
    private final BiConsumer<String, String> trail;
    private final Counter done;
    private final Map<Refusal, Counter> refusals = new EnumMap<>(Refusal.class);

    /**
     * @param context the server's context
     * @param trail receives the address and the reason of each refusal
     */
    public TlsPort(
            Supplier<NodeCredentials> credentials,
            ServerLoad load,
            Context context,
            Scheduler scheduler,
            MeterRegistry meters,
            BiConsumer<String, String> trail) {
        this.credentials = credentials;
        this.scheduler = scheduler;
        this.trail = trail;
        // Handshakes may use half of the connections; the other half is for clients that are already connected.
        int max = Math.max(1, Math.min(MAX_HANDSHAKES, load.limits().open() / 2) / load.servers());
        this.handshakes = new Handshakes(max, STEPS, step -> apart(context, step));
        this.done = counter(meters, "ok");
        for (Refusal refusal : Refusal.values()) {
            refusals.put(refusal, counter(meters, refusal.name().toLowerCase(Locale.ROOT)));
        }
    }

    /**
     * Runs a step on a worker thread, one step at a time. The timer lets the loop poll its sockets before the next step
     * begins.
     */
    private static Future<?> apart(Context context, Runnable step) {
        return context.executeBlocking(Executors.callable(step))
                .eventually(() -> context.owner().timer(1, TimeUnit.NANOSECONDS));
    }

    private static Counter counter(MeterRegistry meters, String result) {
        return Counter.builder("kvorum.tls.handshakes")
                .description("Incoming TLS handshakes, by result")
                .tag("result", result)
                .register(meters);
    }

    /** Adds TLS detection to a connection from which nothing has been read yet. */
    public void receive(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress from) {
            channel.pipeline().addFirst(new Handshake(this, from.getAddress(), credentials, scheduler));
        }
    }

    Handshakes.Place begin(InetAddress from, Runnable displaced) {
        // IPv6 sources count by network, because a client with one address has the whole network.
        byte[] address = from.getAddress();
        return handshakes.begin(
                HexFormat.of().formatHex(address, 0, Math.min(address.length, IPV6_NETWORK_BYTES)), displaced);
    }

    void succeeded() {
        done.increment();
    }

    void refused(InetAddress from, Refusal refusal, String why) {
        refusals.get(refusal).increment();
        trail.accept(from.getHostAddress(), why);
    }
}
