import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** One caller's writes, each timed until a watcher has heard it. That may be before the writer has its answer. */
final class WatchedWrites implements Round.Call {
    static final String PREFIX = "watched/";

    private static final int KEYS = 100;
    private static final AtomicLong WRITES = new AtomicLong();

    private record Awaited(String text, CompletableFuture<Long> heardNanos) {}

    private final StoreClient writer;
    private volatile Awaited awaited = new Awaited("", new CompletableFuture<>());
    private long endedNanos;

    WatchedWrites(StoreClient writer) {
        this.writer = writer;
    }

    /** The watcher's listener. */
    void hear(String text) {
        Awaited now = awaited;
        if (now.text().equals(text)) {
            now.heardNanos().complete(System.nanoTime());
        }
    }

    @Override
    public void run() {
        long number = WRITES.incrementAndGet();
        awaited = new Awaited("write " + number, new CompletableFuture<>());
        writer.putText(PREFIX + number % KEYS, awaited.text());
        endedNanos = Round.await(awaited.heardNanos());
    }

    @Override
    public long endedNanos() {
        return endedNanos;
    }
}
