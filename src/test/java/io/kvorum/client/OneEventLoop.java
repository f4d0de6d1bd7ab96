package io.kvorum.client;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.junit5.VertxProvider;

/** For tests that need the client and the fake nodes to take turns on one thread. */
public final class OneEventLoop implements VertxProvider {
    @Override
    public Vertx get() {
        return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    }
}
