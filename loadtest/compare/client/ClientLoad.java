import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A closed loop: so many calls at once, each followed by the next as soon as it has ended. */
final class ClientLoad {
    private final Store store;
    private final Store.Op op;
    private final String prefix;
    private final int keys;
    /** Whether each key is taken once, in order, and the load ends with the last. Otherwise keys are taken at random. */
    private final boolean once;

    private final int calls;
    private final String value;
    private final long endNanos;
    private final CountDownLatch running;
    private final AtomicInteger taken = new AtomicInteger();
    private final Histogram micros = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(10), 3);
    private final LongAdder failed = new LongAdder();
    private volatile Throwable lastFailure;

    ClientLoad(Store store, Map<String, String> load) {
        this.store = store;
        this.op = Store.Op.valueOf(load.get("op"));
        this.prefix = load.get("prefix");
        this.keys = Integer.parseInt(load.get("keys"));
        this.once = Boolean.parseBoolean(load.get("once"));
        this.value = "x".repeat(Integer.parseInt(load.get("bytes")));
        this.endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Integer.parseInt(load.get("seconds")));
        this.calls = Integer.parseInt(load.get("calls"));
        this.running = new CountDownLatch(calls);
    }

    String run() throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (int i = 0; i < calls; i++) {
            call();
        }
        running.await();
        return String.format(
                Locale.ROOT,
                """
                {"microseconds":%d,"requests":%d,"failed":%d,"lastFailure":%s,\
                "p50":%d,"p99":%d,"p999":%d,"max":%d}""",
                (System.nanoTime() - beganNanos) / 1000,
                micros.getTotalCount(),
                failed.sum(),
                Loads.json(lastFailure),
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                micros.getValueAtPercentile(99.9),
                micros.getMaxValue());
    }

    /** Makes one call, and the next one when that has ended. */
    private void call() {
        long beganNanos = System.nanoTime();
        int number = once ? taken.incrementAndGet() : 1 + ThreadLocalRandom.current().nextInt(keys);
        if (beganNanos - endNanos >= 0 || number > keys) {
            running.countDown();
            return;
        }
        store.call(op, Loads.key(prefix, number), value).whenComplete((result, failure) -> {
            micros.recordValue((System.nanoTime() - beganNanos) / 1000);
            if (failure == null) {
                call();
                return;
            }
            failed.increment();
            lastFailure = failure;
            // A client without a node may fail each call before it returns, and a direct call would then overflow the
            // stack.
            ForkJoinPool.commonPool().execute(this::call);
        });
    }
}
