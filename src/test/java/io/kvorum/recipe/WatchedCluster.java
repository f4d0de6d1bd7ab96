package io.kvorum.recipe;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.port.RetrySettings;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Keys with watches in virtual time. Requests, answers and events each take {@link #HOP_MILLIS}. Expiry brings no event. */
final class WatchedCluster implements KvClient, RetrySettings {
    static final long HOP_MILLIS = 2;

    /** How the cluster treats watches. */
    enum Watching {
        WORKS,
        REFUSED,
        /** Accepted, and no event arrives, as behind a proxy that buffers. */
        SILENT
    }

    final VirtualTime time = new VirtualTime();
    final List<Stream> streams = new ArrayList<>();
    Watching watching = Watching.WORKS;
    int requests;
    boolean failsReads;
    boolean retriesWrites = true;

    private boolean inCloud;

    /** Until when the writes that have arrived keep the nodes busy. */
    private long busyUntilMillis;

    private final Random random = new Random(Seeds.seed());
    private final Map<String, MemoryKvClient> keys = new HashMap<>();

    /** A program with a client of its own. */
    final class Program {
        final Loop loop = new Loop(WatchedCluster.this, time.clock(), time.scheduler(), random::nextLong);
        final LockWatches watches = new LockWatches(loop, () -> {});
        private final Map<String, LockQueue> queues = new HashMap<>();

        LockQueue queue(String name) {
            return queues.computeIfAbsent(
                    name,
                    any -> new LockQueue(
                            loop, name, () -> watches.of(name), () -> watches.ifOpen(name), () -> queues.remove(name)));
        }
    }

    /**
     * With 2.4 ms a round trip and 2.3 ms an fsync, a write takes 9 ms and a read 6 ms. Writes run one after another, and a failed
     * condition holds up the next for 2 ms.
     */
    static WatchedCluster inCloud() {
        WatchedCluster cluster = new WatchedCluster();
        cluster.inCloud = true;
        return cluster;
    }

    Program program() {
        return new Program();
    }

    /** Reaches a key at once, and unheard by watches. */
    MemoryKvClient key(String key) {
        return keys.computeIfAbsent(
                key, any -> new MemoryKvClient(() -> time.clock().wallMillis()));
    }

    /** Lets time pass until the future has succeeded. */
    <T> T await(Future<T> future) {
        time.runUntil(future::isComplete, 60_000);
        if (!future.succeeded()) {
            throw new AssertionError("The future has not succeeded", future.cause());
        }
        return future.result();
    }

    private <T> Future<T> request(Supplier<Future<T>> apply) {
        requests++;
        return Future.future(answer -> hop(() -> apply.get().onComplete(outcome -> hop(() -> answer.handle(outcome)))));
    }

    private <T> Future<T> write(Future<T> applied, WatchEvent.Type type, String key) {
        long nowMillis = time.clock().wallMillis();
        busyUntilMillis = Math.max(busyUntilMillis, nowMillis) + (applied.succeeded() ? 4 + random.nextInt(3) : 2);
        return delayed(applied, busyUntilMillis - nowMillis).onSuccess(any -> tellAll(type, key));
    }

    private <T> Future<T> delayed(Future<T> outcome, long cloudMillis) {
        return inCloud
                ? Future.future(later -> time.scheduler().after(cloudMillis, () -> outcome.onComplete(later)))
                : outcome;
    }

    private void hop(Runnable arrival) {
        time.scheduler().after(HOP_MILLIS, arrival);
    }

    @Override
    public Future<GetResult> get(String key, GetOptions options) {
        return request(() ->
                failsReads ? Future.failedFuture(MemoryKvClient.outage()) : delayed(key(key).get(key, options), 2));
    }

    @Override
    public Future<PutResult> put(String key, Value value, PutOptions options) {
        return request(() -> write(key(key).put(key, value, options), WatchEvent.Type.PUT, key));
    }

    @Override
    public Future<DeleteResult> delete(String key, DeleteOptions options) {
        return request(() -> write(key(key).delete(key, options), WatchEvent.Type.DELETE, key));
    }

    /** @param key null for an event of no key */
    void tellAll(WatchEvent.Type type, String key) {
        streams.forEach(stream -> stream.tell(type, key));
    }

    @Override
    public WatchStream watch(WatchOptions options) {
        return new Stream(options);
    }

    @Override
    public boolean retriesWrites() {
        return retriesWrites;
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }

    final class Stream implements WatchStream {
        private final WatchOptions options;
        private Handler<WatchEvent> handler;
        private Handler<Throwable> failed;

        Stream(WatchOptions options) {
            this.options = options;
        }

        private void tell(WatchEvent.Type type, String key) {
            if (watching == Watching.WORKS && (key == null || !options.exact() || key.equals(options.prefix()))) {
                hop(() -> handler.handle(new WatchEvent(type, key, null, null, null)));
            }
        }

        @Override
        public WatchStream handler(Handler<WatchEvent> each) {
            handler = each;
            if (watching == Watching.REFUSED) {
                hop(() -> failed.handle(new IllegalStateException("The test wants it so")));
                return this;
            }
            streams.add(this);
            if (options.state()) {
                tell(WatchEvent.Type.RESYNC, null);
                keys.keySet().stream()
                        .filter(key -> key(key).value() != null)
                        .forEach(key -> tell(WatchEvent.Type.PUT, key));
            }
            tell(WatchEvent.Type.SYNCED, null);
            return this;
        }

        @Override
        public WatchStream exceptionHandler(Handler<Throwable> failure) {
            failed = failure;
            return this;
        }

        @Override
        public WatchStream endHandler(Handler<Void> end) {
            return this;
        }

        @Override
        public WatchStream pause() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchStream resume() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchStream fetch(long amount) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            streams.remove(this);
        }
    }
}
