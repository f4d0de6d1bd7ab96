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
 * Lists the live keys of a table by an index, which is made for the first list and kept up to date from then on. Where it has no
 * room, each list looks through the table: a node that is full can still tell what it holds. One thread at a time.
 */
final class KeyList {
    /** Keys that one page looks at: some may not be live any more. */
    private static final int MAX_LOOKED_AT = 4_096;

    /** A seek reads half a block of the index, which takes about as long as a look at so many keys. */
    private static final int LOOKS_PER_SEEK = 4;

    private static final int SAMPLE = 1_000;
    /** What an entry may take beside its key while the index is made. */
    private static final int ENTRY_BYTES = 8;

    private final KeyTable table;
    private final long memoryBytes;
    private final int slabLength;
    private final ToLongFunction<Packed> hashOfDots;
    /** At most one of them is there. */
    private KeyIndex index;

    private KeyIndexBuild build;

    /**
     * @param memory the index goes when it and the records take all that is meant for records
     * @param hashOfDots see {@link Packer#hashOfDots}
     */
    KeyList(KeyTable table, MemorySettings memory, ToLongFunction<Packed> hashOfDots) {
        this.table = table;
        this.memoryBytes = memory.recordBytes();
        this.slabLength = Slabs.fullLength(memory);
        this.hashOfDots = hashOfDots;
    }

    /** Has to be told of each change of the table, see {@link KeyTable.Observer}. */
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

    /** Bytes of heap that the index takes: none when nobody lists keys, or when records need its room. */
    long memory() {
        if (index == null && build == null) {
            return 0;
        }
        long taken = index != null ? index.memory() : build.memory();
        if (taken >= memoryBytes - table.claimedBytes()) {
            index = null;
            build = null;
            return 0;
        }
        return taken;
    }

    /** Begins a list, see {@link Store#list}. */
    Supplier<KeyPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis) {
        return new Listing(prefix, directoryOrNull, afterOrNull, maxKeys, maxBytes, nowMillis);
    }

    /** Bytes that sort behind all keys with this prefix and before all later keys: UTF-8 never has the byte 0xFF. */
    private static byte[] endOf(String prefix) {
        byte[] utf8 = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] end = Arrays.copyOf(utf8, utf8.length + 1);
        end[utf8.length] = (byte) 0xFF;
        return end;
    }

    /** Whether so many indexes would have room if their keys had nothing in common. */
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

    /** One list, which yields null until it has its page. */
    private final class Listing implements Supplier<KeyPage> {
        private final byte[] prefix;
        private final Directory directory;
        private final int maxKeys;
        private final long maxBytes;
        private final long nowMillis;
        /** Only keys behind this are wanted; null for all. It moves to the end of each subdirectory that has shown a key. */
        private byte[] after;
        /** Null unless there is no room for an index. */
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

        /** Returns whether the key lies in a subdirectory, whose keys are then wanted no more. */
        private boolean skipSubdirectoryOf(String key) {
            String subdirectory = directory == null ? null : directory.subdirectoryOf(key);
            if (subdirectory != null) {
                after = endOf(subdirectory);
            }
            return subdirectory != null;
        }

        @Override
        public KeyPage get() {
            if (index != null) {
                return page(indexed());
            }
            if (search == null && build == null) {
                if (hasRoom(1)) {
                    // Slabs of runs stay until the index is whole.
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

        /** The keys that are wanted, and null behind the last. */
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

        private KeyPage page(Supplier<byte[]> first) {
            List<ListedKey> listed = new ArrayList<>();
            long bytes = 0;
            byte[] last = null;
            int looked = 0;
            Supplier<byte[]> keys = first;
            for (byte[] key = keys.get(); key != null; key = keys.get()) {
                boolean isFull = listed.size() == maxKeys || looked >= MAX_LOOKED_AT;
                if (isFull || (!listed.isEmpty() && bytes + key.length > maxBytes)) {
                    return new KeyPage(listed, new String(last, StandardCharsets.UTF_8));
                }
                // A search cannot seek, so it also yields the keys of a subdirectory that is done.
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
            return new KeyPage(listed, null);
        }
    }

    /** Yields null when all values have ended. */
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
