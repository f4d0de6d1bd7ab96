package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.Addition;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Conditional writes of one key in memory, which go wrong when a test says so. For one thread. */
public final class MemoryKvClient implements KvClient {
    /** What happens to a write. */
    public enum Fault {
        NONE,
        REFUSED,
        /** Applied, and its outcome is unknown. */
        ANSWER_LOST,
        /** Its outcome is unknown, and it arrives with {@link MemoryKvClient#deliver()}. */
        REQUEST_LATE,
        /** Applied, and answered with {@link MemoryKvClient#deliver()}. */
        ANSWER_LATE
    }

    private final LongSupplier wallMillis;
    private final Deque<Fault> planned = new ArrayDeque<>();
    private final Deque<Runnable> late = new ArrayDeque<>();
    private final List<Long> amounts = new ArrayList<>();
    private Supplier<Fault> otherwise = () -> Fault.NONE;
    private HybridTimestamp written = HybridTimestamp.ZERO;
    private Value value;
    private long endMillis;
    private boolean adds;
    private FailureCode refusal;
    private int longestAccepted;

    public MemoryKvClient(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** For the next writes, one each. */
    public void plan(Fault... faults) {
        planned.addAll(List.of(faults));
    }

    /** For the writes after those. */
    public void otherwise(Supplier<Fault> faults) {
        otherwise = faults;
    }

    /** Refuses all writes with this code, or none if it is null. */
    public void refuseWrites(FailureCode code) {
        refuseLongerThan(-1, code);
    }

    /** Refuses the writes of values that have more bytes. */
    public void refuseLongerThan(int bytes, FailureCode code) {
        longestAccepted = bytes;
        refusal = code;
    }

    /** Lets the oldest of what is late arrive, if there is any. */
    public void deliver() {
        if (!late.isEmpty()) {
            late.remove().run();
        }
    }

    /** Null when there is none. */
    public Value value() {
        if (wallMillis.getAsLong() >= endMillis) {
            value = null;
        }
        return value;
    }

    /** Forgets the key with its timestamp. */
    public void purge() {
        value = null;
        written = HybridTimestamp.ZERO;
    }

    /** The failure of a request that no node has taken. */
    public static UnavailableException outage() {
        return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "The test wants it so"));
    }

    private String etag() {
        return value == null ? null : "n:" + written.packed();
    }

    @Override
    public Future<GetResult> get(String key, GetOptions options) {
        if (key.startsWith("lock:")) {
            assertThat(options.r().text()).isEqualTo("linearizable");
        }
        List<SiblingView> found = value() == null ? List.of() : List.of(new SiblingView(value, null, Optional.empty()));
        return Future.succeededFuture(
                new GetResult(key, found, Map.of(), null, null, null, JsonObject.of("etag", etag())));
    }

    @Override
    public Future<PutResult> put(String key, Value next, PutOptions options) {
        if (refusal != null && next.bytes().length > longestAccepted) {
            Failure refused = Failure.of(refusal, "The test wants it so");
            return Future.failedFuture(
                    refusal.retryable() ? new UnavailableException(refused) : new RejectedException(refused));
        }
        Failure failure = Failure.of(FailureCode.UNAVAILABLE, "The test wants it so");
        Fault fault = planned.isEmpty() ? otherwise.get() : planned.remove();
        return switch (fault) {
            case NONE -> apply(key, next, options);
            case REFUSED -> Future.failedFuture(new UnavailableException(failure));
            case ANSWER_LOST ->
                apply(key, next, options).transform(any -> Future.failedFuture(new UnknownOutcomeException(failure)));
            case REQUEST_LATE -> {
                late.add(() -> apply(key, next, options));
                yield Future.failedFuture(new UnknownOutcomeException(failure));
            }
            case ANSWER_LATE ->
                apply(key, next, options)
                        .transform(answer -> Future.future(told -> late.add(() -> told.handle(answer))));
        };
    }

    private Future<PutResult> apply(String key, Value next, PutOptions options) {
        if ((value() != null && options.ifNoneMatch() != null)
                || (options.ifMatch() != null && !options.ifMatch().equals("\"" + etag() + "\""))) {
            return Future.failedFuture(new ConditionFailedException(
                    Failure.of(FailureCode.PRECONDITION_FAILED, "No"), etag(), null, null, null, null));
        }
        long now = wallMillis.getAsLong();
        value = next;
        written = written.next().max(HybridTimestamp.ofMillis(now));
        endMillis = options.ttl() == null ? Long.MAX_VALUE : now + options.ttl().toMillis();
        return Future.succeededFuture(
                new PutResult(key, Map.of(), written.toString(), null, null, List.of(), JsonObject.of("etag", etag())));
    }

    /** From now on it adds, as nodes do once all of them know how. */
    public void learnToAdd() {
        adds = true;
    }

    @Override
    public Future<AddResult> add(String key, long amount, AddOptions options) {
        Sibling found = value() == null ? null : new Sibling(new Dot("n", 1), written, value);
        OptionalLong sum = new Addition(amount, options.min(), options.max()).sum(found);
        if (!adds || sum.isEmpty()) {
            FailureCode code = adds ? FailureCode.PRECONDITION_FAILED : FailureCode.LEVEL_NOT_REACHED;
            return Future.failedFuture(new ConflictException(Failure.of(code, "No")));
        }
        amounts.add(amount);
        return put(key, Value.json(Long.toString(sum.getAsLong())), PutOptions.DEFAULT)
                .map(new AddResult(key, sum.getAsLong(), new JsonObject()));
    }

    /** Of the adds that were not refused. */
    public List<Long> amounts() {
        return amounts;
    }

    @Override
    public Future<DeleteResult> delete(String key, DeleteOptions options) {
        return put(
                        key,
                        null,
                        options.ifMatch() == null ? PutOptions.DEFAULT : PutOptions.DEFAULT.ifMatch(options.ifMatch()))
                .mapEmpty();
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
