package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.request.ListedValue;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Scans a member's store for what its journal cannot tell a watch: which keys exist, and which values have expired but are
 * not removed yet. Used on the storage loop, and so reads one bounded page at a time.
 */
final class WatchScans {
    /** The limit for the keys of a page, and in a sweep also for its values. */
    private static final int PAGE_BYTES = 1 << 20;

    private final StorageEngine engine;
    private final Scheduler scheduler;
    private final int pageKeys;

    WatchScans(StorageEngine engine, Scheduler scheduler, int pageKeys) {
        this.engine = engine;
        this.scheduler = scheduler;
        this.pageKeys = pageKeys;
    }

    /**
     * Lists the next page of the keys that have a value at the given time, whose records are then quick to find. The page
     * is listed after the wait for them, or it could lack a key that was written meanwhile.
     */
    Future<ListedPage> sweep(String prefix, String afterOrNull, long nowMillis) {
        return prefetchPage(prefix, afterOrNull, nowMillis)
                .compose(read -> read.map(this::prefetchRecords).orElseGet(Future::succeededFuture))
                .compose(warm -> page(prefix, afterOrNull, nowMillis))
                .map(WatchScans::limitValues);
    }

    private Future<ListedPage> list(String prefix, String afterOrNull, long nowMillis) {
        return prefetchPage(prefix, afterOrNull, nowMillis).compose(warm -> page(prefix, afterOrNull, nowMillis));
    }

    private Future<Optional<ListedPage>> prefetchPage(String prefix, String afterOrNull, long nowMillis) {
        Promise<Optional<ListedPage>> read = Promise.promise();
        engine.store().prefetcher().list(prefix, null, afterOrNull, pageKeys, PAGE_BYTES, nowMillis, read::complete);
        return read.future();
    }

    private Future<Void> prefetchRecords(ListedPage page) {
        Promise<Void> read = Promise.promise();
        List<String> keys =
                limitValues(page).keys().stream().map(ListedKey::key).toList();
        engine.store().prefetcher().keys(keys, read::complete);
        return read.future();
    }

    /** Ends the page where its values reach the limit. Large ones are neither hashed nor sent, so they count only in part. */
    private static ListedPage limitValues(ListedPage page) {
        List<ListedKey> keys = page.keys();
        long bytes = 0;
        for (int i = 0; i < keys.size() - 1; i++) {
            for (ListedValue value : keys.get(i).values()) {
                bytes += Math.min(value.bytes(), Record.SMALL_BYTES);
            }
            if (bytes >= PAGE_BYTES) {
                return new ListedPage(keys.subList(0, i + 1), keys.get(i).key());
            }
        }
        return page;
    }

    private Future<ListedPage> page(String prefix, String afterOrNull, long nowMillis) {
        Promise<ListedPage> listed = Promise.promise();
        engine.lists()
                .run(engine.store().list(prefix, null, afterOrNull, pageKeys, PAGE_BYTES, nowMillis), listed::complete);
        return listed.future();
    }

    /**
     * Adds the keys whose value expired between the request's two times. The scan ends early once there are more than
     * {@code maxKeys}.
     */
    Future<Void> findExpired(Replay request, Set<String> keys, int maxKeys) {
        Promise<Void> found = Promise.promise();
        String prefix = request.filter().prefix();
        if (!request.filter().exact()) {
            findExpired(request, null, keys, maxKeys, found);
            return found.future();
        }
        if (engine.store().fingerprint(prefix, request.endedAfterMillis())
                != engine.store().fingerprint(prefix, request.nowMillis())) {
            keys.add(prefix);
        }
        return Future.succeededFuture();
    }

    private void findExpired(Replay request, String afterOrNull, Set<String> keys, int maxKeys, Promise<Void> found) {
        Coordinator.guarded(() -> list(request.filter().prefix(), afterOrNull, request.endedAfterMillis()))
                .onFailure(found::fail)
                .onSuccess(page -> {
                    page.keys().stream()
                            .filter(listed -> listed.values().stream()
                                    .anyMatch(value -> value.expiresMillis() <= request.nowMillis()))
                            .map(ListedKey::key)
                            .forEach(keys::add);
                    if (page.upTo() == null || keys.size() > maxKeys) {
                        found.complete();
                    } else {
                        scheduler.after(1, () -> findExpired(request, page.upTo(), keys, maxKeys, found));
                    }
                });
    }
}
