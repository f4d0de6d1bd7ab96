package io.kvorum.client;

import io.kvorum.client.watch.ListenerThreads;
import io.kvorum.runtime.CallbackPool;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The listener threads of a {@link KvConnection}, and the code that starts watches and mirrors on them. Thread-safe. */
final class Listeners implements ListenerThreads {
    private final CallbackPool pool = new CallbackPool("kvorum-client-listener");
    private final AbstractKvClient client;

    Listeners(AbstractKvClient client) {
        this.client = client;
    }

    @Override
    public Executor executor() {
        return pool.forCaller();
    }

    @Override
    public Future<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return open(options).start(listener, toldByTheWatch -> {});
    }

    @Override
    public Future<KvMirror> mirror(WatchOptions options) {
        Watch watch = open(KvMirror.watchOf(options));
        KvMirror mirror = new KvMirror(watch::close);
        Future<Watch> unused = watch.start(mirror::apply, mirror::end);
        return mirror.ready();
    }

    /** Applies the client's timeout by default, because a blocked caller must not wait forever for a cluster that is down. */
    private Watch open(WatchOptions options) {
        WatchOptions limited = options.timeout() == null ? options.timeout(client.defaultTimeout) : options;
        return new Watch(client.watch(limited), executor());
    }

    void close() {
        pool.close();
    }
}
