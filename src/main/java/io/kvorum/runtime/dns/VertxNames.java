package io.kvorum.runtime.dns;

import io.kvorum.port.Names;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.function.Consumer;

/** Falls back to Vert.x for names that the system cannot resolve, because the application may have configured hosts there. */
public final class VertxNames implements Names {
    private final Names system;
    private final VertxInternal vertx;

    /** @param system is asked first */
    public VertxNames(Names system, Vertx vertx) {
        this.system = system;
        this.vertx = (VertxInternal) vertx;
    }

    /** Whether Vert.x has its DNS resolver disabled. It would then ask the JDK on the event loop, and block it. */
    static boolean isResolverDisabled(VertxInternal vertx) {
        return vertx.nameResolver().nettyAddressResolverGroup() instanceof DefaultAddressResolverGroup;
    }

    @Override
    public void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed) {
        if (isResolverDisabled(vertx)) {
            system.lookUp(name, found, failed);
            return;
        }
        system.lookUp(name, found, unknown -> vertx.nameResolver().resolveAll(name, answer -> {
            if (answer.succeeded()) {
                found.accept(answer.result().stream()
                        .map(address -> address.getAddress().getHostAddress())
                        .toList());
            } else {
                failed.accept(unknown);
            }
        }));
    }
}
