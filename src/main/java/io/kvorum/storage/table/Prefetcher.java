package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import io.kvorum.version.Record;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Warms the cache on other threads, so that the {@link Store} call with the same arguments does not wait for the disk.
 * A prefetch never changes the result of that call, and its failures are ignored.
 *
 * <p>Each method is called on the store's thread and runs {@code then} there, immediately if there is nothing to fetch.
 *
 * <p>Two methods also hand over what they have read, unless that failed or they read nothing. It includes every change before the
 * prefetch began, and may include later ones. That is enough for a client's list, but not to decide on a write.
 */
public interface Prefetcher {

    /**
     * So many ascending keys are read by one scan. Its seek reads a block of each file in level 0, so fewer keys are cheaper to look up.
     */
    int MIN_SCANNED_KEYS = 32;

    /** The prefetcher of a store that has everything in memory. */
    Prefetcher NONE = new Prefetcher() {};

    /** Prefetches keys that are about to be read, written or removed. */
    default void keys(Collection<String> keys, Runnable then) {
        then.run();
    }

    /** Prefetches as many of these ascending keys as one short scan finds. {@link #keys} is then quick for those. */
    default void scan(Collection<String> keys, Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#list}, and hands over the page. */
    default void list(
            String prefix,
            Directory directoryOrNull,
            String afterOrNull,
            int maxKeys,
            long maxBytes,
            long nowMillis,
            Consumer<Optional<ListedPage>> then) {
        then.accept(Optional.empty());
    }

    /**
     * Hands over the records of sorted keys that have few others between them.
     *
     * @param maxBytes the limit on the total length of the records. The first record is read regardless
     */
    default void adjacent(List<String> keys, long maxBytes, Consumer<Optional<List<Record>>> then) {
        then.accept(Optional.empty());
    }

    /** Prefetches for {@link Store#expired}. */
    default void expired(Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#countSlice}. */
    default void countSlice(Runnable then) {
        then.run();
    }

    /** Prefetches for {@link Store#digests}. */
    default void digests(Runnable then) {
        then.run();
    }
}
