import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** What the workloads need of a store's own client. All threads share it. A call blocks for a limited time, and throws if it fails. */
interface StoreClient {
    void putText(String key, String text);

    void putJson(String key, String json);

    void putBytes(String key, byte[] bytes);

    /** Reads text or JSON. A missing key is a failure. */
    String getText(String key);

    byte[] getBytes(String key);

    /** Returns the values of so many keys with the prefix, beginning at the first key. */
    List<String> scan(String prefix, String firstKey, int count);

    /** Changes an existing JSON value atomically, however many others change it too. */
    void update(String key, UnaryOperator<String> change);

    /**
     * Writes if the key has the given version, and returns the new one.
     *
     * @param version null if the key must be absent
     */
    String compareAndSet(String key, String version, String text);

    /** Adds 1 to an existing number atomically. */
    void increment(String key);

    /** Prepares the key of a rate limit, if the store needs that. */
    default void createLimit(String key) {}

    /** Takes a token from a bucket that gains so many a day, and holds as many. Throws if none is left. */
    void admit(String key, long perDay);

    /** Waits for a lock, and returns what releases it. Only one thread of a client may use locks at a time. */
    Runnable lock(String name);

    /** Like {@link #lock}, but empty at once if the lock is held. */
    Optional<Runnable> tryLock(String name);

    /** The listener gets each text that is written under the prefix after this has returned. */
    AutoCloseable watch(String prefix, Consumer<String> listener);
}
