package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import io.kvorum.request.ListedValue;
import io.kvorum.version.Attributes;
import io.kvorum.version.HybridTimestamp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Lists the live keys of a {@link KeyTable} in order. The first list request builds a {@link KeyIndex}, which is kept
 * up to date from then on. If the index does not fit in memory, each request scans the table instead, so a full node
 * can still list its keys. Not thread-safe.
 *
 * <p>Tombstones are not indexed. Expired values are, and a node skips at most 4,096 per call. A node without memory for
 * its index may scan its table once per large subdirectory.
 */
final class KeyList {
    /** The maximum number of keys examined for one page. Some of them may no longer be live. */
    private static final int MAX_LOOKED_AT = 4_096;

    /** A seek reads half an index block, which takes about as long as examining this many keys. */
    private static final int LOOKS_PER_SEEK = 4;

    private static final int SAMPLE = 1_000;
    /** Bytes that an entry may need in addition to its key while the index is built. */
    private static final int ENTRY_BYTES = 8;

    private final KeyTable table;
    private final long memoryBytes;
    private final int slabLength;
    private final ToLongFunction<Packed> hashOfDots;
    /** At least one of {@code index} and {@code build} is null. */
    private KeyIndex index;

    private KeyIndexBuild build;

    /**
     * Creates a lister that has no index yet.
     *
     * @param memory the index is dropped when it and the records together reach the memory limit for records
     * @param hashOfDots see {@link Packer#hashOfDots}
     */
    KeyList(KeyTable table, MemorySettings memory, ToLongFunction<Packed> hashOfDots) {
        this.table = table;
        this.memoryBytes = memory.recordBytes();
        this.slabLength = Slabs.fullLength(memory);
        this.hashOfDots = hashOfDots;
    }

    /** Must be called for every change to the table; see {@link KeyTable.Observer}. */
    void changing(int part, Packed before, Packed after) {
        if (index == null && build == null) {
            return;
        }
        boolean isLive = isLive(after);
        if (isLive(before) == isLive) {
            return;
        }
        byte[] key = (isLive ? after : before).utf8();
        if (build != null) {
            build.changing(part, key);
        } else if (isLive) {
            index.add(key);
        } else {
            index.remove(key);
        }
    }

    private static boolean isLive(Packed recordOrNull) {
        return recordOrNull != null && Packed.hasValue(recordOrNull.facts());
    }

    /**
     * Returns the bytes of heap that the index uses, or 0 if there is none. Drops the index if the records need its
     * memory.
     */
    long memory() {
        if (index == null && build == null) {
            return 0;
        }
        long taken = index != null ? index.memory() : build.memory();
        if (taken >= memoryBytes - table.claimedBytes()) {
            dropIndex();
            return 0;
        }
        return taken;
    }

    void dropIndex() {
        index = null;
        build = null;
    }

    /** Starts a list request; see {@link Store#list}. */
    Supplier<ListedPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis) {
        return new Listing(prefix, directoryOrNull, afterOrNull, maxKeys, maxBytes, nowMillis);
    }

    /**
     * Returns bytes that sort after all keys with this prefix and before all later keys. UTF-8 never contains the byte
     * 0xFF.
     */
    private static byte[] endOf(String prefix) {
        byte[] utf8 = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] end = Arrays.copyOf(utf8, utf8.length + 1);
        end[utf8.length] = (byte) 0xFF;
        return end;
    }

    /** Estimates from a sample whether this many indexes would fit in memory, even if their keys shared no prefixes. */
    private boolean hasRoom(int indexes) {
        long[] sample = new long[2];
        for (int part = 0; part < KeyTable.PARTS && sample[0] < SAMPLE; part++) {
            table.forEach(part, record -> {
                sample[0]++;
                sample[1] += record.utf8().length + ENTRY_BYTES;
            });
        }
        return sample[0] == 0
                || indexes * sample[1] / sample[0] * table.liveKeys() < memoryBytes - table.claimedBytes();
    }

    /** One list request, which returns null until its page is ready. */
    private final class Listing implements Supplier<ListedPage> {
        private final byte[] prefix;
        private final Directory directory;
        private final int maxKeys;
        private final long maxBytes;
        private final long nowMillis;
        /**
         * The exclusive lower bound of the wanted keys, or null. It jumps to the end of a subdirectory once a key of it
         * is listed.
         */
        private byte[] after;
        /** Null unless an index does not fit in memory. */
        private KeySearch search;

        Listing(String prefix, Directory directory, String after, int maxKeys, long maxBytes, long nowMillis) {
            this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
            this.directory = directory;
            this.maxKeys = maxKeys;
            this.maxBytes = maxBytes;
            this.nowMillis = nowMillis;
            if (after != null && !skipSubdirectoryOf(after)) {
                this.after = after.getBytes(StandardCharsets.UTF_8);
            }
        }

        /** If the key is in a subdirectory, skips the rest of that subdirectory and returns true. */
        private boolean skipSubdirectoryOf(String key) {
            String subdirectory = directory == null ? null : directory.subdirectoryOf(key);
            if (subdirectory != null) {
                after = endOf(subdirectory);
            }
            return subdirectory != null;
        }

        @Override
        public ListedPage get() {
            if (index != null) {
                return page(indexed());
            }
            if (search == null && build == null) {
                if (hasRoom(1)) {
                    // Shared slabs are not freed until the index is complete, so they need the memory of a second
                    // index.
                    build = new KeyIndexBuild(table, hasRoom(2) ? slabLength : 0);
                } else {
                    search = new KeySearch(table, this::isWanted, MAX_LOOKED_AT + 1);
                }
            }
            if (search != null) {
                Iterator<byte[]> found = search.next();
                return found == null ? null : page(() -> found.hasNext() ? found.next() : null);
            }
            index = build.next();
            if (index != null) {
                build = null;
            }
            return null;
        }

        private boolean isWanted(byte[] key) {
            return hasPrefix(key) && isBehind(key);
        }

        private boolean hasPrefix(byte[] key) {
            return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
        }

        private boolean isBehind(byte[] key) {
            return after == null || Arrays.compareUnsigned(key, after) > 0;
        }

        /** Returns a supplier of the wanted keys from the index, which returns null after the last key. */
        private Supplier<byte[]> indexed() {
            boolean isInclusive = isBehind(prefix);
            byte[] from = isInclusive ? prefix : after;
            KeyCursor cursor = index.around(from);
            return () -> {
                boolean hasNext = cursor.next();
                while (hasNext && (isInclusive ? cursor.compareTo(from) < 0 : cursor.compareTo(from) <= 0)) {
                    hasNext = cursor.next();
                }
                byte[] key = hasNext ? cursor.key() : null;
                return key != null && hasPrefix(key) ? key : null;
            };
        }

        private ListedPage page(Supplier<byte[]> first) {
            List<ListedKey> listed = new ArrayList<>();
            long bytes = 0;
            byte[] last = null;
            int looked = 0;
            Supplier<byte[]> keys = first;
            for (byte[] key = keys.get(); key != null; key = keys.get()) {
                boolean isFull = listed.size() == maxKeys || looked >= MAX_LOOKED_AT;
                if (isFull || (!listed.isEmpty() && bytes + key.length > maxBytes)) {
                    return new ListedPage(listed, new String(last, StandardCharsets.UTF_8));
                }
                // A search cannot seek, so it also returns the keys of subdirectories that were skipped.
                Packed record = isBehind(key) ? table.get(key) : null;
                ListedKey found = isLive(record) ? listed(record, nowMillis) : null;
                if (found != null) {
                    listed.add(found);
                    bytes += key.length;
                    if (skipSubdirectoryOf(found.key()) && index != null) {
                        keys = indexed();
                        looked += LOOKS_PER_SEEK;
                    }
                }
                last = key;
                looked++;
            }
            return new ListedPage(listed, null);
        }
    }

    /** Returns the list entry for a record, or null if all its values have expired. */
    private ListedKey listed(Packed record, long nowMillis) {
        PackedReader in = record.content();
        String key = in.text();
        in.number();
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        List<ListedValue> values = new ArrayList<>(1);
        for (long siblings = in.number(); siblings > 0; siblings--) {
            in.number();
            in.number();
            HybridTimestamp timestamp = new HybridTimestamp(in.number());
            int kind = (int) in.number();
            int value = kind & ~Packed.ATTRIBUTED;
            String type = value == Packed.TYPED ? in.text() : null;
            int length = value == Packed.TOMBSTONE ? 0 : in.skip();
            int attributes = in.skipAttributes(kind);
            long expires = Attributes.expiresMillis(record.bytes(), in.at() - attributes, in.at());
            if (value != Packed.TOMBSTONE && expires > nowMillis) {
                values.add(new ListedValue(timestamp, length, type, expires));
            }
        }
        return values.isEmpty() ? null : new ListedKey(key, hashOfDots.applyAsLong(record), List.copyOf(values));
    }
}
