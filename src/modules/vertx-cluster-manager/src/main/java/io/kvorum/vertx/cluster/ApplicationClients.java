package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Vertx;

/**
 * The clients that the application gets. They run on its Vert.x, so that its callbacks cannot delay a heartbeat. Each
 * verticle has its own, because Vert.x closes connections together with the verticle that opened them. Thread-safe.
 */
final class ApplicationClients {
    private record Owned(KvClient client) implements Closeable {
        @Override
        public void close(Completable<Void> closed) {
            client.close().onComplete(closed);
        }
    }

    private final Vertx vertx;
    private final KvClientOptions options;
    private Owned outsideVerticles;

    ApplicationClients(Vertx vertx, KvClientOptions options) {
        this.vertx = vertx;
        this.options = options;
    }

    synchronized KvClient ofCaller() {
        Context caller = Vertx.currentContext();
        if (caller == null || !vertx.equals(caller.owner()) || caller.deploymentID() == null) {
            if (outsideVerticles == null) {
                outsideVerticles = new Owned(KvClient.http(vertx, options));
                VertxContexts.addCloseHook(vertx, outsideVerticles);
            }
            return outsideVerticles.client();
        }
        Owned owned = caller.get(this);
        if (owned == null) {
            owned = new Owned(KvClient.http(vertx, options));
            caller.put(this, owned);
            VertxContexts.addCloseHook(caller, owned);
        }
        return owned.client();
    }
}
