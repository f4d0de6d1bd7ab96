package io.kvorum.storage.table;

import io.kvorum.ring.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A scan of a {@link KeyTable}, part by part. Between slices it keeps only keys, because a copy of a record could
 * outlive the tombstone that deletes it. The table is not in ring order, so the scan examines every key, whatever
 * ranges it selects.
 */
final class MemoryWalk implements Walk {
    private final Records records;
    private final Selection selection;
    private int nextPart;
    /** Selected keys of the last part that did not fit in the previous slice. Copies of the scan share this list. */
    private List<byte[]> left;

    private boolean hasRoom;

    /** The parts of the store that a scan needs. */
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
        List<byte[]> later = new ArrayList<>();
        Consumer<Packed> showOrLeave = inRanges(record -> {
            if (hasRoom) {
                show(record, nowMillis, action);
            } else {
                later.add(record.utf8());
            }
        });
        while (hasRoom && seen < SLICE_LOOKED_AT && nextPart < KeyTable.PARTS) {
            seen += records.table().forEach(nextPart++, showOrLeave);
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
        Consumer<Packed> hash = inRanges(
                record -> hashes.visit(record.position(), records.packer().hashOfDots(record)));
        while (seen < SLICE_LOOKED_AT && nextPart < KeyTable.PARTS) {
            seen += records.table().forEach(nextPart++, hash);
        }
        return nextPart < KeyTable.PARTS;
    }

    private Consumer<Packed> inRanges(Consumer<Packed> action) {
        KeyRanges ranges = selection.ranges();
        boolean isAll = ranges.equals(KeyRanges.ALL);
        return record -> {
            if (isAll || ranges.contains(record.position())) {
                action.accept(record);
            }
        };
    }

    @Override
    public Walk copy() {
        return new MemoryWalk(records, selection, nextPart, left);
    }
}
