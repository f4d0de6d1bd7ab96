import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** One measurement: callers that begin together, each on a thread of its own. Only calls that succeed have a rate and a latency. */
final class Round {
    /** The default of {@code kvorum-client}. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    interface Call {
        void run();

        /** When the last run had its result, if that was before it returned. */
        default long endedNanos() {
            return System.nanoTime();
        }
    }

    private final Duration length;
    private final List<Runnable> callers = new ArrayList<>();
    private final Histogram micros = new AtomicHistogram(TimeUnit.HOURS.toMicros(1), 3);

    /** A call that ends late counts with the share of it that was in time. So one slow call does not lengthen the round for all. */
    private final DoubleAdder callsInTime = new DoubleAdder();

    private final LongAdder failed = new LongAdder();
    private volatile RuntimeException lastFailure;
    private volatile long beganNanos;

    Round(Duration length) {
        this.length = length;
    }

    /** Adds callers that each begin a call as soon as their last has ended. */
    Round closedLoop(int count, Supplier<Call> callOfCaller) {
        return add(count, () -> {
            Call call = callOfCaller.get();
            for (long now = System.nanoTime(); isInTime(now); now = System.nanoTime()) {
                measure(call, now);
            }
        });
    }

    /** Adds so many calls a second. A latency counts from when its call was due, so it includes the wait for a free caller. */
    Round openLoop(int count, int perSecond, Call call) {
        return atRate(count, perSecond, dueNanos -> measure(call, dueNanos));
    }

    /** The same for calls that only disturb the measured ones. Their failures count. */
    Round background(int count, int perSecond, Call call) {
        return atRate(count, perSecond, dueNanos -> succeeds(call));
    }

    private Round atRate(int count, int perSecond, LongConsumer callDueAt) {
        AtomicLong taken = new AtomicLong();
        return add(count, () -> {
            while (true) {
                long dueNanos = beganNanos + TimeUnit.SECONDS.toNanos(taken.getAndIncrement()) / perSecond;
                if (!isInTime(dueNanos)) {
                    return;
                }
                while (System.nanoTime() - dueNanos < 0) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
                if (System.nanoTime() - dueNanos < TIMEOUT.toNanos()) {
                    callDueAt.accept(dueNanos);
                } else {
                    fail(new IllegalStateException("all callers were busy until the call's timeout"));
                }
            }
        });
    }

    /** Adds callers that together make so many calls, however long that takes, or stop at the first failure. */
    Round times(int count, int calls, Call call) {
        AtomicLong left = new AtomicLong(calls);
        return add(count, () -> {
            while (lastFailure == null && left.getAndDecrement() > 0) {
                succeeds(call);
            }
        });
    }

    private Round add(int count, Runnable caller) {
        for (int i = 0; i < count; i++) {
            callers.add(caller);
        }
        return this;
    }

    /** Returns when the last call has ended. */
    Round run() {
        Phaser start = new Phaser(callers.size()) {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                beganNanos = System.nanoTime();
                return true;
            }
        };
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (Runnable caller : callers) {
            Runnable together = () -> {
                start.arriveAndAwaitAdvance();
                caller.run();
            };
            running.add(CompletableFuture.runAsync(together, THREADS));
        }
        running.forEach(CompletableFuture::join);
        return this;
    }

    private boolean isInTime(long nanos) {
        return nanos - beganNanos < length.toNanos();
    }

    private void measure(Call call, long sinceNanos) {
        if (succeeds(call)) {
            long endedNanos = call.endedNanos();
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(endedNanos - sinceNanos));
            long leftNanos = beganNanos + length.toNanos() - sinceNanos;
            callsInTime.add(isInTime(endedNanos) ? 1 : (double) leftNanos / (endedNanos - sinceNanos));
        }
    }

    private boolean succeeds(Call call) {
        try {
            call.run();
            return true;
        } catch (RuntimeException e) {
            fail(e);
            return false;
        }
    }

    private void fail(RuntimeException failure) {
        failed.increment();
        lastFailure = failure;
    }

    /** Null if no call failed. */
    RuntimeException lastFailure() {
        return lastFailure;
    }

    Map<String, Object> figures() {
        long calls = micros.getTotalCount();
        Map<String, Object> figures = new HashMap<>();
        figures.put("calls", calls);
        figures.put("per_second", callsInTime.sum() * 1e9 / length.toNanos());
        figures.put("p50_ms", calls == 0 ? null : micros.getValueAtPercentile(50) / 1e3);
        figures.put("p99_ms", calls == 0 ? null : micros.getValueAtPercentile(99) / 1e3);
        figures.put("failed", failed.sum());
        figures.put("last_failure", lastFailure == null ? null : lastFailure.toString());
        return figures;
    }

    /** Fails the call unless the condition holds. */
    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Fails the call unless the result comes within the timeout. */
    static <T> T await(Future<T> result) {
        try {
            return result.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
