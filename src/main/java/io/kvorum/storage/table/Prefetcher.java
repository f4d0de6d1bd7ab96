package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Warms the cache on other threads, so that the {@link Store} call with the same arguments does not wait for the disk.
 * A prefetch never changes the result of that call, and its failures are ignored.
 *
 * <p>Each method is called on the store's thread and runs {@code then} there, immediately if there is nothing to fetch.
 */
public interface Prefetcher {

    /** The prefetcher of a store that has everything in memory. */
    Prefetcher NONE = new Prefetcher() {};

    /** Prefetches keys that are about to be read, written or removed. */
    default void keys(Collection<String> keys, Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#list}. */
    default void list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long nowMillis, Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#expired}. */
    default void expired(Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#countSlice}. */
    default void countSlice(Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#digests()}. */
    default void digests(Runnable then) {
        then.run();
    }
}
