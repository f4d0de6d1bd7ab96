package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;

/**
 * Scans a member's store for what its journal cannot tell a watch: which keys exist, and which values have expired but are
 * not removed yet. Used on the storage loop, and so reads one bounded page at a time.
 */
final class WatchScans {
    private static final int PAGE_KEYS = 2_048;
    private static final int PAGE_BYTES = 1 << 20;

    private final StorageEngine engine;
    private final Scheduler scheduler;

    WatchScans(StorageEngine engine, Scheduler scheduler) {
        this.engine = engine;
        this.scheduler = scheduler;
    }

    /** Lists the next page of the keys that have a value at the given time. */
    Future<ListedPage> list(String prefix, String afterOrNull, long nowMillis) {
        Promise<Void> prefetched = Promise.promise();
        engine.store()
                .prefetcher()
                .list(prefix, null, afterOrNull, PAGE_KEYS, PAGE_BYTES, nowMillis, read -> prefetched.complete());
        return prefetched.future().compose(warm -> page(prefix, afterOrNull, nowMillis));
    }

    private Future<ListedPage> page(String prefix, String afterOrNull, long nowMillis) {
        Promise<ListedPage> listed = Promise.promise();
        engine.lists()
                .run(
                        engine.store().list(prefix, null, afterOrNull, PAGE_KEYS, PAGE_BYTES, nowMillis),
                        listed::complete);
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
