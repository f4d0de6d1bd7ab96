package io.kvorum.storage.disk;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.storage.table.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A scan that gets past bad blocks, and knows which keys it may have missed. A bad block hides its keys too, but the hash
 * rows name them, and are in other blocks. So the scan seeks past each {@link Gap} in the records, and in the end looks up
 * the keys of all gaps in one pass over the hash rows. If another index is damaged, it starts over on the records.
 */
final class SkippingScan {
    /** Bounds the memory and the seeks. The last gap extends to the end. */
    private static final int MAX_GAPS = 64;

    /** Bounds the messages that carry {@link #unreadable}. Beyond it, all keys count as unreadable. */
    private static final int MAX_RANGES = 1_024;

    private final Table table;
    private final Listener listener;

    /** The gaps of the current pass. */
    private final List<Gap> gaps = new ArrayList<>();

    /** What the current pass scans. After damage it may select more than the caller asked for. */
    private Selection selection;

    /** Null at the start of a pass. */
    private byte[] cursor;

    /** Contains every selected key that the scan has given up on. */
    private KeyRanges unreadable = KeyRanges.NONE;

    /** Whether hash rows were skipped, so that intact records may have been missed. */
    private boolean lostKeys;

    /** Hears of all damage, and may throw to end the scan. */
    interface Listener {
        /** Receives the key of an unreadable record, or null if a scan has failed */
        void skipped(String keyOrNull, DamagedTableException damage);
    }

    /** Has the effect of {@link Slice#selected}. */
    interface Reader {
        byte[] selected(Slice slice, Selection selection, byte[] cursor, Slice.Lines lines) throws IOException;
    }

    SkippingScan(Table table, Selection selection, Listener listener) {
        this.table = table;
        this.selection = selection;
        this.listener = listener;
    }

    /** Returns an independent scan that continues from the same position. */
    SkippingScan copy() {
        SkippingScan copy = new SkippingScan(table, selection, listener);
        copy.gaps.addAll(gaps);
        copy.cursor = cursor;
        copy.unreadable = unreadable;
        copy.lostKeys = lostKeys;
        return copy;
    }

    /** Visits the next slice, and returns whether another follows. */
    boolean next(Reader reader, Slice.Lines lines) throws IOException {
        Slice slice = Slice.uncached(table);
        try {
            cursor = reader.selected(slice, selection, cursor, lines.skipping(this::skipRecord));
        } catch (DamagedTableException e) {
            listener.skipped(null, e);
            return skipBlock(slice.reached());
        }
        return cursor != null || beginLookups();
    }

    private void skipRecord(String key, DamagedTableException damage) {
        listener.skipped(key, damage);
        giveUp(KeyHash.hash(key), KeyHash.hash(key) + 1);
    }

    /** Returns whether anything is left to scan. */
    private boolean skipBlock(byte[] from) throws IOException {
        if (Rows.isRecord(from)) {
            cursor = skipGap(from, Rows.end(Rows.RECORDS));
            return cursor != null || beginLookups();
        }
        if (from[0] == Rows.HASHES[0]) {
            lostKeys = true;
            cursor = skipGap(from, Rows.position(KeyHash.POSITIONS));
            giveUp(Rows.positionOf(from), cursor == null ? KeyHash.POSITIONS : Rows.positionOf(cursor) + 1);
            return cursor != null;
        }
        selection = new Selection(selection.keys(), false, 0);
        cursor = null;
        return true;
    }

    /** Returns the cursor after the gap, or null if the gap reaches the end. */
    private byte[] skipGap(byte[] from, byte[] end) throws IOException {
        Gap gap = gaps.size() < MAX_GAPS ? Gap.at(table, from, end) : new Gap(from, end);
        gaps.add(gap);
        return Arrays.equals(gap.to(), end) ? null : gap.to();
    }

    /** Begins the pass over the hash rows, if the pass that has ended left gaps in the records. */
    private boolean beginLookups() {
        if (gaps.isEmpty() || !Slice.isInKeyOrder(selection)) {
            return false;
        }
        List<Gap> skipped = List.copyOf(gaps);
        gaps.clear();
        Predicate<String> wasSkipped = key -> {
            byte[] row = Rows.record(key);
            return skipped.stream().anyMatch(gap -> gap.contains(row));
        };
        selection = new Selection(new RangeKeys(KeyRanges.ALL, wasSkipped.and(selection.keys())), false, 0);
        return true;
    }

    private void giveUp(long start, long end) {
        KeyRanges more = unreadable.plus(new KeyRanges.Builder().add(start, end).build());
        unreadable = more.count() > MAX_RANGES ? KeyRanges.ALL : more;
    }

    Selection selection() {
        return selection;
    }

    byte[] cursor() {
        return cursor;
    }

    KeyRanges unreadable() {
        return unreadable;
    }

    boolean lostKeys() {
        return lostKeys;
    }
}
