package io.kvorum.recipe;

import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/** The operations of a {@link Counter}, each as a function from one number to the next. */
final class KvCounter implements Counter {
    private final Function<LongUnaryOperator, Future<Long>> getAndUpdate;

    /** @param getAndUpdate applies a function atomically, and yields the number that the function was given */
    KvCounter(Function<LongUnaryOperator, Future<Long>> getAndUpdate) {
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
        return getAndUpdate.apply(before -> Math.addExact(before, amount));
    }

    @Override
    public Future<Boolean> compareAndSet(long expected, long next) {
        return getAndUpdate.apply(before -> before == expected ? next : before).map(before -> before == expected);
    }
}
