package io.kvorum.recipe;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.InsertQueue;
import io.kvorum.client.KvClient;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.QueuedInsert;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.port.RetrySettings;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Keys with watches and queues in virtual time. Requests, answers and events each take {@link #HOP_MILLIS}. Expiry brings no event. */
final class WatchedCluster implements KvClient, InsertQueue, RetrySettings {
    static final long HOP_MILLIS = 2;

    /** How the cluster treats watches. */
    enum Watching {
        WORKS,
        REFUSED,
        /** Accepted, and no event arrives, as behind a proxy that buffers. */
        SILENT
    }

    /** How long a node holds a queued insert. */
    static final long HOLD_MILLIS = 2000;

    final VirtualTime time = new VirtualTime();
    final List<Stream> streams = new ArrayList<>();
    Watching watching = Watching.WORKS;

    /** Whether the nodes have room for inserts that wait. */
    boolean hasRoom = true;

    int requests;
    int reads;
    boolean failsReads;
    boolean retriesWrites = true;
    boolean isClosed;

    final List<Insert> queued = new ArrayList<>();

    /** The inserts that have asked to wait and are not answered yet, and the most that there have been. */
    private int connections;

    int mostConnections;

    private boolean inCloud;

    /** Until when the writes that have arrived keep the nodes busy. */
    private long busyUntilMillis;

    private final Random random = new Random(Seeds.seed());
    private final Map<String, MemoryKvClient> keys = new HashMap<>();

    /** A program with a client of its own. */
    final class Program {
        final Loop loop = new Loop(WatchedCluster.this, time.clock(), time.scheduler(), random::nextLong);
        final LockWatches watches = new LockWatches(loop, () -> {});
        private final LockQueues queues = new LockQueues(loop, () -> {});

        LockQueue queue(String name) {
            return queues.of(name);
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
        reads++;
        return request(() -> read(key, options));
    }

    private Future<GetResult> read(String key, GetOptions options) {
        return failsReads ? Future.failedFuture(MemoryKvClient.outage()) : delayed(key(key).get(key, options), 2);
    }

    @Override
    public QueuedInsert queue(String key, Value value, PutOptions options, long queueMillis, long waitedMillis) {
        return new Insert(key, () -> key(key).put(key, value, options), queueMillis, waitedMillis);
    }

    final class Insert implements QueuedInsert {
        private final long queueMillis;
        private final String key;
        private final Supplier<Future<PutResult>> apply;
        private final long sinceMillis;
        private final Promise<PutResult> applied = Promise.promise();
        private final Future<PutResult> result;
        private Scheduler.Cancellable timer = () -> {};
        private boolean wasQueued;

        Insert(String key, Supplier<Future<PutResult>> apply, long queueMillis, long waitedMillis) {
            this.key = key;
            this.apply = apply;
            this.queueMillis = queueMillis;
            this.sinceMillis = time.clock().wallMillis() - waitedMillis;
            mostConnections = Math.max(mostConnections, ++connections);
            this.result = request(this::arrive).andThen(ended -> connections--);
        }

        private Future<PutResult> arrive() {
            wasQueued = hasRoom && key(key).value() != null;
            if (wasQueued) {
                queued.add(this);
                timer = time.scheduler().after(Math.min(queueMillis, HOLD_MILLIS), this::run);
            } else {
                run();
            }
            return applied.future();
        }

        private void run() {
            timer.cancel();
            queued.remove(this);
            write(apply.get(), WatchEvent.Type.PUT, key).onComplete(applied);
        }

        @Override
        public Future<PutResult> result() {
            return result;
        }

        @Override
        public boolean wasQueued() {
            return wasQueued;
        }

        @Override
        public void stopWaiting() {
            hop(() -> {
                if (queued.contains(this)) {
                    run();
                }
            });
        }
    }

    @Override
    public Future<PutResult> put(String key, Value value, PutOptions options) {
        return request(() -> write(key(key).put(key, value, options), WatchEvent.Type.PUT, key));
    }

    @Override
    public Future<DeleteResult> delete(String key, DeleteOptions options) {
        return request(() -> {
            Future<DeleteResult> deleted = write(key(key).delete(key, options), WatchEvent.Type.DELETE, key);
            queued.stream()
                    .filter(insert -> insert.key.equals(key) && key(key).value() == null)
                    .min(Comparator.comparingLong(insert -> insert.sinceMillis))
                    .ifPresent(Insert::run);
            return deleted;
        });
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
    public boolean isClosed() {
        return isClosed;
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
