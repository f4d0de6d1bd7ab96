package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.vertx.core.Closeable;
import io.vertx.core.Vertx;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.resolver.NameResolver;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * Resolves names with the settings of a Vert.x instance, but bypasses its cache. Docker's DNS records live for ten minutes, although a
 * container may move at any time.
 *
 * <p>Callable on any context. Callbacks run outside any context, because a blocked worker would withhold the result from all other callers.
 */
public final class FreshNames implements Names {
    private static final int HOSTS_REFRESH_NANOS = 1_000_000_000;

    private final VertxInternal vertx;
    private final Names system = new SystemNames("kvorum-client-names", Runnable::run);

    /** A field, because Vert.x refers to its close hooks only weakly. */
    private final Closeable closeHook;

    /** Null before the first lookup. */
    private NameResolver resolver;

    private boolean closed;

    /** Inside a verticle it is closed with that verticle, as an HTTP client is. */
    public FreshNames(Vertx vertx) {
        this.vertx = (VertxInternal) vertx;
        this.closeHook = done -> {
            close();
            done.succeed();
        };
        ContextInternal context = this.vertx.getContext();
        (context == null ? this.vertx.closeFuture() : context.closeFuture()).add(closeHook);
    }

    /** @throws IllegalStateException after {@link #close} */
    @Override
    public void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        if (vertx.nameResolver().nettyAddressResolverGroup() instanceof DefaultAddressResolverGroup) {
            // With its DNS resolver disabled, Vert.x would ask the JDK on the event loop, and block it.
            system.lookUp(name, found, failed);
            return;
        }
        var lookup = resolver()
                .nettyAddressResolverGroup()
                .getResolver(vertx.getOrCreateContext().nettyEventLoop())
                .resolveAll(InetSocketAddress.createUnresolved(name, 0));
        var unused = lookup.addListener(done -> {
            if (lookup.isSuccess()) {
                found.accept(lookup.getNow().stream()
                        .map(address -> address.getAddress().getHostAddress())
                        .toList());
            } else {
                failed.accept(lookup.cause());
            }
        });
    }

    private synchronized NameResolver resolver() {
        if (closed) {
            throw new IllegalStateException("The client is closed");
        }
        if (resolver == null) {
            AddressResolverOptions options = new AddressResolverOptions(
                            vertx.nameResolver().options())
                    .setCacheMinTimeToLive(0)
                    .setCacheMaxTimeToLive(1)
                    .setCacheNegativeTimeToLive(0);
            if (options.getHostsRefreshPeriod() == 0) {
                options.setHostsRefreshPeriod(HOSTS_REFRESH_NANOS);
            }
            resolver = new NameResolver(vertx, options);
        }
        return resolver;
    }

    /** Frees the sockets. Closing twice is harmless. */
    public synchronized void close() {
        if (!closed && resolver != null) {
            resolver.close();
        }
        closed = true;
    }
}
