package io.kvorum.client;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Starts the watches and mirrors of a {@link KvConnection}, whose listeners run outside the event loops. */
final class Listeners {
    private final KvClient client;
    private final Supplier<Executor> callbacks;
    private final Duration timeout;

    /** @param timeout for options that name none: a caller who blocks must not wait for ever for a cluster that is away */
    Listeners(KvClient client, Supplier<Executor> callbacks, Duration timeout) {
        this.client = client;
        this.callbacks = callbacks;
        this.timeout = timeout;
    }

    Future<Watch> watch(WatchOptions options, Consumer<WatchEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return open(options).start(listener, toldByTheWatch -> {});
    }

    Future<KvMirror> mirror(WatchOptions options) {
        Watch watch = open(KvMirror.watchOf(options));
        KvMirror mirror = new KvMirror(watch::close);
        Future<Watch> unused = watch.start(mirror::apply, mirror::end);
        return mirror.ready();
    }

    private Watch open(WatchOptions options) {
        return new Watch(client.watch(options.timeout() == null ? options.timeout(timeout) : options), callbacks.get());
    }
}
