package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Warms the cache on other threads, so that the {@link Store} call with the same arguments does not wait for the disk. A prefetch
 * decides nothing: the call answers as it would have without it. Its failure is thrown away.
 *
 * <p>Each method is called on the store's thread and runs {@code then} there, at once if there is nothing to fetch.
 */
public interface Prefetcher {

    /** Of a store that has everything in memory. */
    Prefetcher NONE = new Prefetcher() {};

    /** Before these keys are read, written or removed. */
    default void keys(Collection<String> keys, Runnable then) {
        then.run();
    }

    /** Before {@link Store#list}. */
    default void list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long nowMillis, Runnable then) {
        then.run();
    }

    /** Before {@link Store#expired}. */
    default void expired(Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Runnable then) {
        then.run();
    }

    /** Before {@link Store#countSlice}. */
    default void countSlice(Runnable then) {
        then.run();
    }

    /** Before {@link Store#digests}. */
    default void digests(Runnable then) {
        then.run();
    }
}
