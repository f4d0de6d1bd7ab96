package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import io.vertx.core.Closeable;
import io.vertx.core.Vertx;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.resolver.NameResolver;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Resolves names with the settings of a Vert.x instance, but bypasses its cache. Docker's DNS records live for ten minutes, although a
 * container may move at any time. The JDK's resolver supplies what that of Vert.x misses.
 *
 * <p>Callable on any context. Callbacks run outside any context, because a blocked worker would withhold the result from all other callers.
 */
public final class FreshNames implements Names {
    private static final int HOSTS_REFRESH_NANOS = 1_000_000_000;

    /** How long one resolver's answer waits for the other's. */
    private static final long MERGE_DELAY_MILLIS = 100;

    private final VertxInternal vertx;
    private final SystemNames system = new SystemNames("kvorum-client-names", Runnable::run);
    private final Names merged = new MergedNames(this::askVertx, system, this::afterDelay);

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

    @Override
    public void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        if (VertxNames.isResolverDisabled(vertx)) {
            system.lookUp(name, found, failed);
        } else if (hasOwnDns()) {
            askVertx(name, found, unknown -> system.lookUp(name, found, again -> failed.accept(unknown)));
        } else {
            merged.lookUp(name, found, failed);
        }
    }

    /** Whether the application has chosen name servers or search domains. Their answer counts, however slow it is. */
    private boolean hasOwnDns() {
        AddressResolverOptions options = vertx.nameResolver().options();
        return options.getServers() != null || options.getSearchDomains() != null;
    }

    private void afterDelay(Runnable task) {
        var unused =
                vertx.getOrCreateContext().nettyEventLoop().schedule(task, MERGE_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** @throws IllegalStateException after {@link #close} */
    private void askVertx(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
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

    /** Frees the sockets and threads. Closing twice is harmless. */
    public synchronized void close() {
        if (!closed && resolver != null) {
            resolver.close();
        }
        system.close();
        closed = true;
    }
}
