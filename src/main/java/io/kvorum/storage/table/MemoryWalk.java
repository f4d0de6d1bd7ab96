package io.kvorum.storage.table;

import io.kvorum.ring.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A walk over a {@link KeyTable}, part by part. Between slices it keeps only keys: a copy of a record could outlive the tombstone that
 * deletes it. The table is not in ring order, so the walk looks at every key, whatever ranges it selects.
 */
final class MemoryWalk implements Walk {
    private final Records records;
    private final Selection selection;
    private int nextPart;
    /** Selected keys of the last part, for which its slice had no room. Copies of the walk share the list. */
    private List<byte[]> left;

    private boolean hasRoom;

    /** What a walk needs of its store. */
    record Records(KeyTable table, Packer packer, Function<Packed, StoredRecord> stored) {}

    MemoryWalk(Records records, Selection selection, int nextPart, List<byte[]> left) {
        this.records = records;
        this.selection = selection;
        this.nextPart = nextPart;
        this.left = left;
    }

    @Override
    public boolean next(long nowMillis, Predicate<StoredRecord> action) {
        hasRoom = true;
        int seen = 0;
        while (hasRoom && seen < left.size()) {
            Packed record = records.table().get(left.get(seen++));
            if (record != null) {
                show(record, nowMillis, action);
            }
        }
        left = left.subList(seen, left.size());
        while (hasRoom && seen < SLICE_LOOKED_AT && nextPart < KeyTable.PARTS) {
            List<byte[]> later = new ArrayList<>();
            seen += nextPart(record -> {
                if (hasRoom) {
                    show(record, nowMillis, action);
                } else {
                    later.add(record.utf8());
                }
            });
            left = later;
        }
        return !left.isEmpty() || nextPart < KeyTable.PARTS;
    }

    private void show(Packed packed, long nowMillis, Predicate<StoredRecord> action) {
        StoredRecord record = records.stored().apply(packed);
        hasRoom = !selection.includes(record, nowMillis) || action.test(record);
    }

    @Override
    public boolean nextHashes(Hashes hashes) {
        int seen = 0;
        while (seen < SLICE_LOOKED_AT && nextPart < KeyTable.PARTS) {
            seen += nextPart(
                    record -> hashes.visit(record.position(), records.packer().hashOfDots(record)));
        }
        return nextPart < KeyTable.PARTS;
    }

    /** Shows the next part's records in the selected ranges; returns how many it has in all. */
    private int nextPart(Consumer<Packed> action) {
        KeyRanges ranges = selection.ranges();
        boolean isAll = ranges.equals(KeyRanges.ALL);
        return records.table().forEach(nextPart++, record -> {
            if (isAll || ranges.contains(record.position())) {
                action.accept(record);
            }
        });
    }

    @Override
    public Walk copy() {
        return new MemoryWalk(records, selection, nextPart, left);
    }
}
