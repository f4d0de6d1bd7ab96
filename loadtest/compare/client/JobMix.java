import io.kvorum.api.AddOptions;
import io.kvorum.api.FencedLock;
import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumException;
import io.kvorum.api.OnceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The load of the mode {@code endurance}: sessions, {@code once}, rate limits and locks in equal parts. Every job makes
 * one new key, which ends within seconds. Prints the totals so far as a line of JSON each second.
 */
public final class JobMix {
    private static final int CALLERS = 64;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final AddOptions LIMIT = AddOptions.DEFAULT.max(100).ttl(TTL);
    private static final OnceOptions ONCE = OnceOptions.DEFAULT.ttl(TTL);

    /** The sizes of values, and how many of a hundred values have each. */
    private static final int[] SIZES = {100, 1_000, 10_000, 100_000};

    private static final int[] PERCENTS = {70, 22, 7, 1};

    /** A paced load makes up for no longer a stall than this, or the rest of the run would be at full speed. */
    private static final long MAX_ARREARS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Kvorum kv;
    private final long endNanos;

    /** The time between the starts of two jobs; 0 at the highest rate. */
    private final long gapNanos;

    private final AtomicLong nextStartNanos = new AtomicLong(System.nanoTime());
    private final List<String> values = new ArrayList<>();
    private final LongAdder sessions = new LongAdder();
    private final LongAdder reserved = new LongAdder();
    private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();

    private JobMix(Kvorum kv, int seconds, double jobsPerSecond) {
        this.kv = kv;
        this.endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        this.gapNanos = jobsPerSecond == 0 ? 0 : (long) (1e9 / jobsPerSecond);
        Random random = new Random(1);
        for (int size = 0; size < SIZES.length; size++) {
            for (int copy = 0; copy < PERCENTS[size]; copy++) {
                byte[] bytes = new byte[SIZES[size] * 3 / 4];
                random.nextBytes(bytes);
                values.add(Base64.getEncoder().encodeToString(bytes));
            }
        }
    }

    /** The arguments are the nodes' URLs with commas between them, the seconds, and the jobs a second or 0 for no limit. */
    public static void main(String[] args) throws InterruptedException {
        KvorumStore.silenceLog();
        try (Kvorum kv = Kvorum.connect(args[0])) {
            new JobMix(kv, Integer.parseInt(args[1]), Double.parseDouble(args[2])).run();
        }
    }

    private void run() throws InterruptedException {
        List<Thread> callers = new ArrayList<>();
        for (int number = 0; number < CALLERS; number++) {
            Random random = new Random(number);
            callers.add(new Thread(() -> call(random)));
        }
        callers.forEach(Thread::start);
        while (System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            printTotals();
        }
        for (Thread caller : callers) {
            caller.join();
        }
        printTotals();
    }

    private void call(Random random) {
        while (awaitStart()) {
            try {
                runJob(random);
            } catch (RuntimeException failure) {
                String cause = failure instanceof KvorumException known
                        ? known.code()
                        : failure.getClass().getSimpleName();
                failures.computeIfAbsent(cause, first -> reportFirst(failure)).increment();
            }
        }
    }

    /** Returns the counter for a new cause. The cause alone would not say which call failed, or why. */
    private static LongAdder reportFirst(RuntimeException failure) {
        failure.printStackTrace();
        return new LongAdder();
    }

    /** Returns false at the end of the run. */
    private boolean awaitStart() {
        long earliest = System.nanoTime() - MAX_ARREARS_NANOS;
        long start = nextStartNanos.updateAndGet(last -> Math.max(last, earliest) + gapNanos);
        LockSupport.parkNanos(start - System.nanoTime());
        return System.nanoTime() - endNanos < 0;
    }

    private void runJob(Random random) {
        String id = Long.toHexString(random.nextLong());
        String value = values.get(random.nextInt(values.size()));
        switch (random.nextInt(4)) {
            case 0 -> {
                kv.put("session:" + id, value, TTL);
                sessions.increment();
                kv.get("session:" + id);
            }
            case 1 -> {
                kv.once("charge:" + id, String.class, () -> value, ONCE);
                reserved.increment();
            }
            case 2 -> {
                kv.add("rate:" + id, 1, LIMIT);
                reserved.increment();
            }
            default -> {
                FencedLock lock = kv.lock("order:" + id);
                reserved.increment();
                lock.close();
            }
        }
    }

    private void printTotals() {
        String failed = failures.entrySet().stream()
                .map(cause -> "\"" + cause.getKey() + "\":" + cause.getValue())
                .collect(Collectors.joining(",", "{", "}"));
        System.out.println("{\"plain\":" + sessions + ",\"reserved\":" + reserved + ",\"failed\":" + failed + "}");
    }
}
