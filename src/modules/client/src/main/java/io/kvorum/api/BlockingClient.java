package io.kvorum.api;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.RawClient;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.Leader;
import io.kvorum.recipe.LeaderObserver;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Waits for each of the {@link Calls}. */
final class BlockingClient implements Kvorum {
    private final KvClient client;
    private final KvSharedData shared;
    private final Conversion conversion;
    private final CallRunner caller;
    private final Calls calls;

    BlockingClient(KvClientOptions options, Quorums quorums, JsonCodec json, CallListener listener, Executor executor) {
        KvConnection connection = KvClient.connect(options);
        this.client = connection.client();
        this.shared = KvSharedData.create(connection);
        this.conversion = new Conversion(json);
        this.caller = new CallRunner(connection, listener, executor);
        this.calls =
                new Calls(connection, client, RawClient.http(connection.vertx(), options), quorums, conversion, caller);
    }

    @Override
    public <T> Optional<T> get(String key, Class<T> type) {
        return caller.await(calls.get(key, type));
    }

    @Override
    public Optional<Entry> getEntry(String key, ReadOptions options) {
        return caller.await(calls.getEntry(key, options));
    }

    @Override
    public Entry put(String key, Object value, WriteOptions options) {
        return caller.await(calls.put(key, value, options));
    }

    @Override
    public boolean putIfAbsent(String key, Object value) {
        return caller.await(calls.putIfAbsent(key, value, WriteOptions.DEFAULT));
    }

    @Override
    public boolean putIfAbsent(String key, Object value, Duration ttl) {
        return caller.await(calls.putIfAbsent(key, value, WriteOptions.DEFAULT.ttl(ttl)));
    }

    @Override
    public boolean replace(String key, String etag, Object value) {
        return caller.await(calls.replace(key, etag, value));
    }

    @Override
    public boolean remove(String key, String etag) {
        return caller.await(calls.remove(key, etag));
    }

    @Override
    public <T> T update(String key, Class<T> type, UnaryOperator<T> change, WriteOptions options) {
        return caller.await(calls.update(key, type, change, options));
    }

    @Override
    public void delete(String key, WriteOptions options) {
        caller.await(calls.delete(key, options));
    }

    @Override
    public boolean expire(String key, WriteOptions options) {
        return caller.await(calls.expire(key, options));
    }

    @Override
    public List<Outcome> batch(List<Operation> operations) {
        return caller.await(calls.batch(operations));
    }

    @Override
    public Page list(ListOptions options) {
        return caller.await(calls.list(options));
    }

    @Override
    public long count(String prefix) {
        return caller.await(calls.count(prefix));
    }

    @Override
    public FencedLock lock(String name, LockOptions options) {
        return caller.await(calls.lock(name, options));
    }

    @Override
    public Optional<FencedLock> tryLock(String name, LockOptions options) {
        return caller.await(calls.tryLock(name, options));
    }

    @Override
    public Optional<FencedLock> attachLock(String name, String secret, LockOptions options) {
        return caller.await(calls.attachLock(name, secret, options));
    }

    @Override
    public long add(String key, long amount, AddOptions options) {
        return caller.await(calls.add(key, amount, options));
    }

    @Override
    public RateLimitDecision rateLimit(String key, long rate, Duration per, RateLimitOptions options) {
        return caller.await(calls.rateLimit(key, rate, per, options));
    }

    @Override
    public <T> Optional<T> take(String key, Class<T> type) {
        return caller.await(calls.take(key, type));
    }

    @Override
    public <T> T once(String key, Class<T> type, Supplier<T> function, OnceOptions options) {
        return awaitOnce(key, type, function, options);
    }

    @Override
    public <T> T onceAs(String key, TypeRef<T> type, Supplier<T> function, OnceOptions options) {
        return awaitOnce(key, Objects.requireNonNull(type, "type").type(), function, options);
    }

    private <T> T awaitOnce(String key, Type type, Supplier<T> function, OnceOptions options) {
        Objects.requireNonNull(function, "function");
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Supplier<CompletableFuture<T>> staged = () -> {
            try {
                return CompletableFuture.completedFuture(function.get());
            } catch (Throwable own) {
                thrown.set(own);
                throw own;
            }
        };
        try {
            return caller.await(calls.once(key, type, staged, options));
        } catch (RuntimeException e) {
            // Kotlin and Lombok throw checked exceptions from a Supplier, and the wait has wrapped those.
            throw BlockingClient.<RuntimeException>rethrow(Objects.requireNonNullElse(thrown.get(), e));
        }
    }

    @SuppressWarnings("unchecked") // the cast is erased, which is its purpose
    private static <E extends Throwable> RuntimeException rethrow(Throwable failure) throws E {
        throw (E) failure;
    }

    @Override
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener) {
        return caller.await(calls.watch(options, listener));
    }

    @Override
    public Mirror mirror(WatchOptions options) {
        return caller.await(calls.mirror(options));
    }

    @Override
    public Optional<String> leader(String name) {
        return caller.await(calls.leader(name));
    }

    @Override
    public Health health() {
        return caller.await(calls.health());
    }

    @Override
    public Stream<String> keys(String prefix) {
        return stream("keys", ListOptions.prefix(prefix)).map(KeyEntry::key);
    }

    @Override
    public Stream<Entry> entries(String prefix) {
        return stream("entries", ListOptions.prefix(prefix).values()).map(entry -> Entry.of(entry, conversion));
    }

    private Stream<KeyEntry> stream(String name, ListOptions options) {
        EntryIterator entries = new EntryIterator(name, () -> client.stream(options.forList()), caller);
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED | Spliterator.NONNULL), false);
    }

    @Override
    public Candidate campaign(String name, LockOptions options, LeaderListener listener) {
        Objects.requireNonNull(listener, "listener");
        caller.requireOpen();
        return new Candidacy(name, shared.election(name), options, listener, caller);
    }

    @Override
    public Watch watchLeader(String name, Consumer<Optional<String>> listener) {
        Objects.requireNonNull(listener, "listener");
        caller.requireOpen();
        LeaderObserver observer = shared.election(name)
                .observe(leader -> caller.runAwaited(() -> listener.accept(leader.map(Leader::holder))));
        return new RunningWatch(observer, caller);
    }

    @Override
    public AsyncKvorum async() {
        return new AsyncClient(calls, caller);
    }

    @Override
    public void close() {
        caller.close();
    }
}
