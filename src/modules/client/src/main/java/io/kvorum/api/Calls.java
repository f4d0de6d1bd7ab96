package io.kvorum.api;

import io.kvorum.client.AddResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvConnection;
import io.kvorum.client.KvMirror;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.Leader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Maps each API method to a request on the underlying client. The blocking and asynchronous APIs share these definitions. */
final class Calls {
    private final KvClient client;
    private final RawClient raw;
    private final KvConnection connection;
    private final Quorums quorums;
    private final KvSharedData shared;
    private final Conversion conversion;
    private final CallRunner caller;

    Calls(
            KvConnection connection,
            KvClient client,
            RawClient raw,
            Quorums quorums,
            Conversion conversion,
            CallRunner caller) {
        this.client = client;
        this.raw = raw;
        this.connection = connection;
        this.quorums = quorums;
        this.shared = KvSharedData.create(connection);
        this.conversion = conversion;
        this.caller = caller;
    }

    <T> Call<?, Optional<T>> get(String key, Class<T> type) {
        Objects.requireNonNull(key, "key");
        return Call.read(
                "get", () -> client.get(key, quorums.forGet(ReadOptions.DEFAULT)), read -> Entry.of(read, conversion)
                        .map(entry -> entry.as(type)));
    }

    Call<?, Optional<Entry>> getEntry(String key, ReadOptions options) {
        Objects.requireNonNull(key, "key");
        return Call.read(
                "getEntry", () -> client.get(key, quorums.forGet(options)), read -> Entry.of(read, conversion));
    }

    Call<?, Entry> put(String key, Object value, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        io.kvorum.version.Value sent = conversion.encode(value);
        return Call.write(
                "put",
                () -> client.put(key, sent, quorums.forPut(options)),
                write -> Entry.of(write, sent, conversion));
    }

    Call<?, Boolean> putIfAbsent(String key, Object value, WriteOptions options) {
        return putIf("putIfAbsent", key, value, options.ifAbsent());
    }

    Call<?, Boolean> replace(String key, String etag, Object value) {
        return putIf("replace", key, value, WriteOptions.DEFAULT.ifMatch(etag));
    }

    private Call<?, Boolean> putIf(String name, String key, Object value, WriteOptions condition) {
        Objects.requireNonNull(key, "key");
        io.kvorum.version.Value sent = conversion.encode(value);
        return whether(name, () -> client.put(key, sent, quorums.forPut(condition)), FailureCode.PRECONDITION_FAILED);
    }

    Call<?, Boolean> remove(String key, String etag) {
        Objects.requireNonNull(key, "key");
        return whether(
                "remove",
                () -> client.delete(key, quorums.forDelete(WriteOptions.DEFAULT.ifMatch(etag))),
                FailureCode.PRECONDITION_FAILED);
    }

    Call<?, Boolean> expire(String key, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        return whether("expire", () -> client.expire(key, quorums.forPut(options)), FailureCode.NOT_FOUND);
    }

    /** A write that returns true on success, and false if it fails with the given code. */
    private static Call<?, Boolean> whether(String name, Supplier<Future<?>> write, FailureCode no) {
        return Call.write(
                name,
                () -> write.get()
                        .map(true)
                        .recover(failure -> ExceptionTranslator.is(failure, no)
                                ? Future.succeededFuture(false)
                                : Future.failedFuture(failure)),
                done -> done);
    }

    Call<?, Void> delete(String key, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        return Call.write("delete", () -> client.delete(key, quorums.forDelete(options)), deleted -> null);
    }

    <T> Call<?, T> update(String key, Class<T> type, UnaryOperator<T> change, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        AtomicReference<T> last = new AtomicReference<>();
        UnaryOperator<io.kvorum.version.Value> converted = before -> {
            T argument = before == null ? null : conversion.of(key).decode(before, type);
            String base = conversion.baseOf(argument);
            last.set(change.apply(argument));
            io.kvorum.version.Value after =
                    last.get() == null ? null : conversion.encodeLike(before, base, last.get(), type);
            // Compare the encoded values, because the function may have modified its argument and returned it.
            return Objects.equals(after, before) && !options.setsExpiry() ? before : copy(after);
        };
        Function<ApplicationThread, Future<io.kvorum.version.Value>> request = application -> client.updateAsync(
                key,
                before -> Future.fromCompletionStage(application.run(() -> converted.apply(before))),
                quorums.forPut(options));
        return new Call<>("update", true, request, stored -> last.get(), stored -> {});
    }

    /** Forces a write, which the underlying client skips if it gets back the same instance that it read. */
    private static io.kvorum.version.Value copy(io.kvorum.version.Value value) {
        return value == null ? null : new io.kvorum.version.Value(value.bytes(), value.contentType(), value.isJson());
    }

    Call<?, Long> add(String key, long amount, AddOptions options) {
        Objects.requireNonNull(key, "key");
        return Call.write("add", () -> client.add(key, amount, options.forAdd(quorums.w())), AddResult::value);
    }

    Call<?, RateLimitDecision> rateLimit(String key, long rate, Duration per, RateLimitOptions options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(per, "per");
        return Call.write(
                "rateLimit",
                () -> client.rateLimit(key, rate, per, options.forRateLimit(quorums.w())),
                RateLimitDecision::of);
    }

    <T> Call<?, Optional<T>> take(String key, Class<T> type) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(type, "type");
        return Call.write("take", () -> client.take(key, quorums.forDelete(WriteOptions.DEFAULT)), taken -> Entry.of(
                        taken, conversion)
                .map(entry -> entry.as(type)));
    }

    /** Counts as a read, because a pending entry whose function never began has no lasting effect. */
    <T> Call<?, T> once(String key, Type type, Supplier<? extends CompletionStage<T>> function, OnceOptions options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(type, "type");
        OnceFunction run = new OnceFunction(function, conversion);
        return new Call<io.kvorum.version.Value, T>(
                "once",
                false,
                thread -> shared.onceEncoded(key, () -> run.runOn(thread, caller), options.forOnce()),
                stored -> run.decode(key, stored, type),
                stored -> {},
                run::explain);
    }

    Call<?, List<Outcome>> batch(List<Operation> operations) {
        List<Operation.Prepared> prepared =
                operations.stream().map(one -> one.prepare(conversion, quorums)).toList();
        return Call.write(
                "batch",
                () -> client.batch(
                        prepared.stream().map(Operation.Prepared::request).toList()),
                outcomes -> IntStream.range(0, outcomes.size())
                        .mapToObj(i -> new Outcome(prepared.get(i), outcomes.get(i)))
                        .toList());
    }

    Call<?, Page> list(ListOptions options) {
        return Call.read(
                "list",
                () -> options.isReadableOnly()
                        ? client.listReadable(options.forList())
                        : client.list(options.forList()),
                page -> new Page(page, conversion));
    }

    Call<?, Long> count(String prefix) {
        Objects.requireNonNull(prefix, "prefix");
        return Call.read("count", () -> client.count(prefix), count -> count);
    }

    Call<?, Watch> watch(WatchOptions options, Consumer<WatchEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        Consumer<io.kvorum.client.WatchEvent> converting = event -> listener.accept(new WatchEvent(event, conversion));
        Function<ApplicationThread, Future<io.kvorum.client.Watch>> request =
                thread -> Future.fromCompletionStage(thread.either(
                        () -> connection.watch(options.forWatch(), converting),
                        () -> connection.async().watch(options.forWatch(), converting)));
        return new Call<>("watch", false, request, RunningWatch::new, io.kvorum.client.Watch::close);
    }

    Call<?, Mirror> mirror(WatchOptions options) {
        io.kvorum.client.WatchOptions keys = options.forWatch();
        Function<ApplicationThread, Future<KvMirror>> request = thread -> Future.fromCompletionStage(thread.either(
                () -> options.isOptional() ? connection.optionalMirror(keys) : connection.mirror(keys),
                () -> options.isOptional()
                        ? connection.async().optionalMirror(keys)
                        : connection.async().mirror(keys)));
        return new Call<>("mirror", false, request, mirror -> new RunningMirror(mirror, conversion), KvMirror::close);
    }

    /** Acquiring a lock counts as a read, because a lock that arrives too late for its caller is released. */
    Call<?, FencedLock> lock(String name, LockOptions options) {
        return new Call<LockAdapter, FencedLock>(
                "lock",
                false,
                application -> acquire(name, application, cancelled -> shared.lock(name, options.forLock(), cancelled)),
                lock -> lock,
                lock -> releaseUnused(name, lock));
    }

    Call<?, Optional<FencedLock>> tryLock(String name, LockOptions options) {
        return optionalLock("tryLock", name, cancelled -> shared.lock(name, options.forTryLock(), cancelled)
                .recover(failure -> failure instanceof io.kvorum.recipe.LockHeldException
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure)));
    }

    Call<?, Optional<FencedLock>> attachLock(String name, String secret, LockOptions options) {
        return optionalLock(
                "attachLock", name, cancelled -> shared.attachLock(name, secret, options.forLock(), cancelled));
    }

    /** The request yields the lock itself or null, because the connection must recognize a lock that arrives as it closes. */
    private Call<?, Optional<FencedLock>> optionalLock(
            String operation, String name, Function<Future<Void>, Future<KvLock>> request) {
        return new Call<LockAdapter, Optional<FencedLock>>(
                operation,
                false,
                application -> acquire(name, application, request),
                Optional::ofNullable,
                taken -> Optional.ofNullable(taken).ifPresent(lock -> releaseUnused(name, lock)));
    }

    /** A caller that stops waiting leaves the lock's queue. */
    private Future<LockAdapter> acquire(
            String name, ApplicationThread application, Function<Future<Void>, Future<KvLock>> request) {
        Promise<Void> cancelled = Promise.promise();
        Future<KvLock> lock = request.apply(cancelled.future());
        application.left().whenComplete((result, failure) -> {
            if (!lock.isComplete()) {
                cancelled.complete();
            }
        });
        return lock.map(taken ->
                taken == null ? null : new LockAdapter(name, taken, caller, secret -> releaseDetached(name, secret)));
    }

    private void releaseDetached(String name, String secret) {
        Future<Void> released = shared.attachLock(name, secret)
                .compose(lock -> lock == null ? Future.succeededFuture() : lock.unlockNow());
        Release.logFailure(name, connection.async().stage(released));
    }

    /** No job has run under this lock, so it must not keep others out for its {@link LockOptions#atLeast}. */
    private void releaseUnused(String name, LockAdapter lock) {
        Release.logFailure(name, connection.async().stage(lock.unlockNow()));
    }

    Call<?, Optional<String>> leader(String name) {
        return Call.read("leader", () -> shared.election(name).leader(), leader -> leader.map(Leader::holder));
    }

    /** Checks readiness first, to fail over to a ready node. A node that is not ready also responds to {@code /health}. */
    Call<?, Health> health() {
        Function<JsonObject, Future<JsonObject>> details = ready -> raw.health()
                .recover(failure -> ExceptionTranslator.is(failure, FailureCode.FORBIDDEN)
                        ? Future.succeededFuture(ready)
                        : Future.failedFuture(failure));
        return Call.read("health", () -> raw.ready().compose(details), Health::new);
    }
}
