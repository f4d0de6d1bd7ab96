package io.kvorum.node;

import io.kvorum.bus.StorageMessages.NextSlice;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Walks over the store slice by slice, so that the storage loop is never held up for long. Other nodes take over key ranges by
 * them; this one compares its records with theirs, and finds what to remove. Each walk sees every record that was there when it
 * began, but for those that are removed meanwhile. Used on the storage loop.
 */
final class StoreWalks {
    /** Each node that takes over ranges needs one, and this one up to three; walks left idle are forgotten. */
    private static final int MAX_WALKS = 32;

    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int SLICE_RECORDS = 1_024;
    private static final int SLICE_BYTES = 1 << 20;

    private final Function<Selection, Walk> store;
    private final boolean reservedOnly;
    private final Clock clock;
    private final Map<Long, OpenWalk> walks = new LinkedHashMap<>();
    private long opened;

    /**
     * @param store begins a walk
     * @param reservedOnly whether these walks show only keys that have a promise
     */
    StoreWalks(Function<Selection, Walk> store, boolean reservedOnly, Clock clock) {
        this.store = store;
        this.reservedOnly = reservedOnly;
        this.clock = clock;
    }

    private static final class OpenWalk {
        private final long id;
        private final Walk records;
        private boolean hasMore;
        private int page;
        private long total;
        private long usedNanos;

        OpenWalk(long id, Walk records) {
            this.id = id;
            this.records = records;
        }

        String cursor() {
            return id + "-" + page;
        }
    }

    /** @throws KvorumException INVALID_REQUEST when the cursor is not that of the walk's last slice */
    Future<Slice> next(NextSlice asked) {
        long now = clock.nanoTime();
        walks.values().removeIf(walk -> now - walk.usedNanos > IDLE_NANOS);
        OpenWalk walk = asked.cursor() == null ? open(asked) : find(asked.cursor());
        walk.usedNanos = now;
        // The cursor is used up now, or a second question with it could take a slice during the prefetch.
        walk.page++;
        Promise<Void> prefetched = Promise.promise();
        walk.records.prefetch(prefetched::complete);
        return prefetched.future().map(warm -> slice(walk, asked));
    }

    private Slice slice(OpenWalk walk, NextSlice asked) {
        List<byte[]> lines = new ArrayList<>();
        List<RecordDigest> digests = new ArrayList<>();
        take(walk, lines, asked.digested() ? digests : null);
        walk.total += lines.size();
        if (walk.hasMore) {
            return new Slice(lines, digests, walk.cursor(), walk.total);
        }
        walks.remove(walk.id);
        return new Slice(lines, digests, null, walk.total);
    }

    private OpenWalk open(NextSlice asked) {
        if (walks.size() == MAX_WALKS) {
            throw new KvorumException(
                    FailureCode.OVERLOADED, MAX_WALKS + " walks over the records are under way; try again later");
        }
        OpenWalk walk =
                new OpenWalk(opened++, store.apply(new Selection(asked.wanted(), reservedOnly, asked.deletedBefore())));
        walks.put(walk.id, walk);
        return walk;
    }

    private OpenWalk find(String cursor) {
        for (OpenWalk walk : walks.values()) {
            if (walk.cursor().equals(cursor)) {
                return walk;
            }
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST, "The cursor " + cursor + " is not known any more; begin again");
    }

    /** @param digests null when none are wanted */
    private void take(OpenWalk walk, List<byte[]> lines, List<RecordDigest> digests) {
        long[] bytes = new long[1];
        walk.hasMore = walk.records.next(clock.wallMillis(), record -> {
            byte[] line = record.line();
            lines.add(line);
            bytes[0] += line.length;
            if (digests != null) {
                digests.add(record.digest());
            }
            return lines.size() < SLICE_RECORDS && bytes[0] < SLICE_BYTES;
        });
    }
}
