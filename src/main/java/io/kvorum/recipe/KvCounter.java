package io.kvorum.recipe;

import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/** The operations of a {@link Counter}, each as an add or as a function from one number to the next. */
final class KvCounter implements Counter {
    private final LongFunction<Future<Long>> getAndAdd;
    private final Function<LongUnaryOperator, Future<Long>> getAndUpdate;

    /**
     * @param getAndAdd adds an amount atomically, and returns the previous value
     * @param getAndUpdate applies a function atomically, and returns the previous value
     */
    KvCounter(LongFunction<Future<Long>> getAndAdd, Function<LongUnaryOperator, Future<Long>> getAndUpdate) {
        this.getAndAdd = getAndAdd;
        this.getAndUpdate = getAndUpdate;
    }

    @Override
    public Future<Long> get() {
        return getAndAdd(0);
    }

    @Override
    public Future<Long> incrementAndGet() {
        return addAndGet(1);
    }

    @Override
    public Future<Long> getAndIncrement() {
        return getAndAdd(1);
    }

    @Override
    public Future<Long> decrementAndGet() {
        return addAndGet(-1);
    }

    @Override
    public Future<Long> addAndGet(long amount) {
        return getAndAdd(amount).map(before -> before + amount);
    }

    @Override
    public Future<Long> getAndAdd(long amount) {
        return getAndAdd.apply(amount);
    }

    @Override
    public Future<Boolean> compareAndSet(long expected, long next) {
        return getAndUpdate.apply(before -> before == expected ? next : before).map(before -> before == expected);
    }
}
