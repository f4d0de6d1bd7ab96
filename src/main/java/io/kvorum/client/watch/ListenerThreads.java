package io.kvorum.client.watch;

import io.kvorum.client.KvMirror;
import io.kvorum.client.Watch;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The threads on which a {@code KvConnection} runs the application's listeners. They may block, and are separate from the threads that
 * complete stages, so that nothing here queues behind a flood of calls. {@code io.kvorum.api} uses both kinds and has no threads of its
 * own. The connection registers this object with its Vert.x instance, because an accessor would become part of the public API.
 */
public interface ListenerThreads extends Shareable {
    String NAME = "kvorum-listener-threads";

    /** Returns the listener threads of the open connection that owns this Vert.x instance. */
    static ListenerThreads of(Vertx vertx) {
        return vertx.sharedData().<String, ListenerThreads>getLocalMap(NAME).get(NAME);
    }

    /** Returns the executor for tasks that the current thread causes, and may wait for. */
    Executor executor();

    /** Starts a watch. The result completes once the listener has received the first {@code SYNCED}. */
    Future<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener);

    /** Starts a mirror. The result completes once the mirror is fully loaded. */
    Future<KvMirror> mirror(WatchOptions options);
}
