import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Writes that are each timed until a watcher has heard them. That may be before the writer has its answer. */
final class WatchedWrites {
    static final String PREFIX = "watched/";

    private static final int KEYS = 100;
    private static final AtomicLong WRITES = new AtomicLong();

    private final StoreClient writer;
    private final int keysPerCaller;
    private final AtomicInteger callers = new AtomicInteger();

    /** By the text that was written: when it was heard. */
    private final Map<String, CompletableFuture<Long>> awaited = new ConcurrentHashMap<>();

    WatchedWrites(StoreClient writer, int callers) {
        this.writer = writer;
        this.keysPerCaller = Math.max(1, KEYS / callers);
    }

    /** The watcher's listener. */
    void hear(String text) {
        CompletableFuture<Long> heardNanos = awaited.remove(text);
        if (heardNanos != null) {
            heardNanos.complete(System.nanoTime());
        }
    }

    /** Each caller has its own keys, because a watch may skip a value that is overwritten at once. */
    Round.Call caller() {
        int firstKey = callers.getAndIncrement() * keysPerCaller;
        return new Round.Call() {
            private long endedNanos;

            @Override
            public void run() {
                long number = WRITES.incrementAndGet();
                String text = "write " + number;
                CompletableFuture<Long> heardNanos = new CompletableFuture<>();
                awaited.put(text, heardNanos);
                writer.putText(PREFIX + (firstKey + number % keysPerCaller), text);
                endedNanos = Round.await(heardNanos);
            }

            @Override
            public long endedNanos() {
                return endedNanos;
            }
        };
    }
}
