import java.util.concurrent.atomic.AtomicLong;

/** One caller's conditional writes, none of which should fail: it creates a key, may replace it, and goes on to a new one. */
final class CompareAndSets implements Round.Call {
    private static final String TEXT = "x".repeat(100);
    private static final AtomicLong KEYS = new AtomicLong();

    private final StoreClient store;
    private final int writesPerKey;
    private String key;
    private String version;
    private int writesLeft;

    CompareAndSets(StoreClient store, int writesPerKey) {
        this.store = store;
        this.writesPerKey = writesPerKey;
    }

    @Override
    public void run() {
        if (writesLeft == 0) {
            key = "conditional/" + KEYS.incrementAndGet();
            version = null;
            writesLeft = writesPerKey;
        }
        try {
            version = store.compareAndSet(key, version, TEXT);
            writesLeft--;
        } catch (RuntimeException e) {
            // The key's version is unknown now.
            writesLeft = 0;
            throw e;
        }
    }
}
