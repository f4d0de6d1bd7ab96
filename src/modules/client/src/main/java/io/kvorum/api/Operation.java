package io.kvorum.api;

import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One request of a {@link Kvorum#batch batch}. */
public final class Operation {
    /** A request whose value is encoded, and how its answer is read. */
    record Prepared(BatchRequest request, Function<BatchOutcome, Optional<Entry>> entry, boolean isRateLimit) {
        Prepared(BatchRequest request, Function<BatchOutcome, Optional<Entry>> entry) {
            this(request, entry, false);
        }
    }

    private final BiFunction<Conversion, Quorums, Prepared> preparation;

    private Operation(BiFunction<Conversion, Quorums, Prepared> preparation) {
        this.preparation = preparation;
    }

    /** See {@link Kvorum#getEntry(String)}. */
    public static Operation get(String key) {
        return get(key, ReadOptions.DEFAULT);
    }

    /** See {@link Kvorum#getEntry(String, ReadOptions)}. */
    public static Operation get(String key, ReadOptions options) {
        Objects.requireNonNull(key, "key");
        return new Operation((conversion, quorums) -> new Prepared(
                BatchRequest.get(key, quorums.forGet(options)), outcome -> Entry.of(outcome.got(), conversion)));
    }

    /** See {@link Kvorum#put(String, Object)}. */
    public static Operation put(String key, Object value) {
        return put(key, value, WriteOptions.DEFAULT);
    }

    /** See {@link Kvorum#put(String, Object, Duration)}. */
    public static Operation put(String key, Object value, Duration ttl) {
        return put(key, value, WriteOptions.DEFAULT.ttl(ttl));
    }

    /** See {@link Kvorum#put(String, Object, WriteOptions)}. The value is converted when the batch is sent. */
    public static Operation put(String key, Object value, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        return new Operation((conversion, quorums) -> {
            io.kvorum.version.Value sent = conversion.encode(value);
            return new Prepared(
                    BatchRequest.put(key, sent, quorums.forPut(options)),
                    outcome -> Optional.of(Entry.of(outcome.put(), sent, conversion)));
        });
    }

    /** See {@link Kvorum#delete(String)}. */
    public static Operation delete(String key) {
        return delete(key, WriteOptions.DEFAULT);
    }

    /** See {@link Kvorum#delete(String, WriteOptions)}. */
    public static Operation delete(String key, WriteOptions options) {
        Objects.requireNonNull(key, "key");
        return new Operation((conversion, quorums) ->
                new Prepared(BatchRequest.delete(key, quorums.forDelete(options)), outcome -> Optional.empty()));
    }

    /** See {@link Kvorum#add(String, long, AddOptions)}. The entry of its outcome contains the sum. */
    public static Operation add(String key, long amount, AddOptions options) {
        Objects.requireNonNull(key, "key");
        return new Operation((conversion, quorums) -> new Prepared(
                BatchRequest.add(key, amount, options.forAdd(quorums.w())),
                outcome -> Optional.of(Entry.of(outcome.added(), conversion))));
    }

    /** See {@link Kvorum#rateLimit(String, long, Duration, RateLimitOptions)}. Its outcome has a {@link Outcome#decision}. */
    public static Operation rateLimit(String key, long rate, Duration per, RateLimitOptions options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(per, "per");
        return new Operation((conversion, quorums) -> new Prepared(
                BatchRequest.rateLimit(key, rate, per, options.forRateLimit(quorums.w())),
                outcome -> Optional.empty(),
                true));
    }

    /** See {@link Kvorum#take(String, Class)}. The entry of its outcome contains the value that was taken. */
    public static Operation take(String key) {
        Objects.requireNonNull(key, "key");
        return new Operation((conversion, quorums) -> new Prepared(
                BatchRequest.take(key, quorums.forDelete(WriteOptions.DEFAULT)),
                outcome -> Entry.of(outcome.got(), conversion)));
    }

    Prepared prepare(Conversion conversion, Quorums quorums) {
        return preparation.apply(conversion, quorums);
    }
}
