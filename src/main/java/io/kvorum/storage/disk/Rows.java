package io.kvorum.storage.disk;

import io.kvorum.json.fast.Checksum;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.Sections;
import io.kvorum.storage.table.Expired;
import io.kvorum.version.Expiry;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Versioned;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The row layout of a table, which is part of the data directory's format. Numbers are big-endian, and keys are UTF-8.
 * Each line gives a row's key and then its value:
 *
 * <pre>
 * r key                   the record's line
 * h ring position, key    the hash of the record's dots
 * e kind, time, key       empty; the kinds are those of {@link Expired}
 * l key                   a {@link LiveRow} if the key has a value, so listings read no records
 * p key                   empty; the key has a Paxos promise
 * m                       the {@link Summary}
 * c                       {@link DiskStore#shrunkBytes}
 * q                       the {@link TableCounters}, if there are quotas
 * s                       the cursor of the {@link Scrub}
 * u                       the cursor of the {@link IndexFormat} upgrade; empty once it is complete
 * </pre>
 */
final class Rows {
    static final byte[] FIRST = {};
    static final byte[] RECORDS = {'r'};
    static final byte[] LIVE = {'l'};
    static final byte[] HASHES = {'h'};
    static final byte[] RESERVED = {'p'};
    static final byte[] SUMMARY = {'m'};
    static final byte[] SHRUNK = {'c'};
    static final byte[] COUNTERS = {'q'};
    static final byte[] SCRUB = {'s'};
    static final byte[] UPGRADE = {'u'};

    static final byte[] NOTHING = {};
    private static final List<Expired> KINDS = List.of(Expired.values());
    private static final int HASH_HEAD = 1 + Integer.BYTES;
    private static final int TIME_HEAD = 2 + Long.BYTES;

    private Rows() {}

    static byte[] record(String key) {
        return join(RECORDS, key);
    }

    static byte[] live(String key) {
        return join(LIVE, key);
    }

    static boolean isRecord(byte[] row) {
        return row[0] == RECORDS[0];
    }

    static byte[] hash(String key) {
        return join(position(KeyHash.hash(key)), key);
    }

    /** Returns the start of a section's hash rows. For {@link Sections#COUNT}, this is the end of all hash rows. */
    static byte[] section(int section) {
        return position(section * Sections.WIDTH);
    }

    static long positionOf(byte[] hashRow) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(hashRow).getInt(1));
    }

    /**
     * Returns the start of a ring position's hash rows. For {@link KeyHash#POSITIONS}, this is the end of all hash
     * rows.
     */
    static byte[] position(long position) {
        return position == KeyHash.POSITIONS
                ? new byte[] {'h' + 1}
                : ByteBuffer.allocate(HASH_HEAD)
                        .put(HASHES)
                        .putInt((int) position)
                        .array();
    }

    static byte kind(Expired kind) {
        return switch (kind) {
            case RECORDS -> 'r';
            case RESERVED_VALUES -> 'v';
            case RESERVED_KEYS -> 'k';
            case PLAIN_VALUES -> 'x';
            case RECEIPTS -> 'c';
            case TOMBSTONES -> 't';
        };
    }

    /**
     * Returns the start of the expiry rows with this kind and time. Flipping the sign bit makes negative times sort
     * first.
     */
    static byte[] time(byte kind, long millis) {
        return ByteBuffer.allocate(TIME_HEAD)
                .put((byte) 'e')
                .put(kind)
                .putLong(millis ^ Long.MIN_VALUE)
                .array();
    }

    /** Returns the upper bound of the rows that continue this prefix with text. UTF-8 never contains the byte 0xFF. */
    static byte[] end(byte[] prefix) {
        byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
        end[prefix.length] = (byte) 0xFF;
        return end;
    }

    private static byte[] join(byte[] head, String key) {
        byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(head.length + utf8.length)
                .put(head)
                .put(utf8)
                .array();
    }

    /** The key of the record that a row belongs to. */
    static String keyOf(byte[] row) {
        int head =
                switch (row[0]) {
                    case 'h' -> HASH_HEAD;
                    case 'e' -> TIME_HEAD;
                    default -> 1;
                };
        return new String(row, head, row.length - head, StandardCharsets.UTF_8);
    }

    /** Adds to the batch the rows that replace one record of a key with another. Null means no record. */
    static void change(
            IndexFormat format, String key, Record before, Record after, long hashOfDots, List<Table.Row> batch) {
        batch.add(new Table.Row(record(key), after == null ? null : after.line()));
        batch.add(new Table.Row(
                hash(key),
                after == null
                        ? null
                        : ByteBuffer.allocate(Long.BYTES).putLong(hashOfDots).array()));
        changeIndexes(format, key, before, after, hashOfDots, batch);
    }

    /**
     * The part of {@link #change} that depends on the index format. During an upgrade the old rows may be in either
     * format.
     */
    static void changeIndexes(
            IndexFormat format, String key, Record before, Record after, long hashOfDots, List<Table.Row> batch) {
        List<byte[]> old = indexRows(format, before);
        List<byte[]> next = indexRows(format, after);
        boolean isUpgrading = format == IndexFormat.UPGRADING;
        if (isUpgrading) {
            old.addAll(minus(indexRows(IndexFormat.FIRST, before), old));
        }
        minus(old, next).forEach(row -> batch.add(new Table.Row(row, null)));
        (isUpgrading ? next : minus(next, old)).forEach(row -> batch.add(new Table.Row(row, NOTHING)));

        boolean isLive = Summary.hasValue(after);
        if (isLive && format != IndexFormat.FIRST) {
            batch.add(new Table.Row(live(key), LiveRow.encode(after.versioned(), hashOfDots)));
        } else if (isLive != Summary.hasValue(before)) {
            batch.add(new Table.Row(live(key), isLive ? NOTHING : null));
        }
    }

    private static List<byte[]> minus(List<byte[]> rows, List<byte[]> others) {
        if (rows.isEmpty() || others.isEmpty()) {
            return rows;
        }
        List<byte[]> left = new ArrayList<>(rows);
        others.forEach(other -> left.removeIf(row -> Arrays.equals(row, other)));
        return left;
    }

    private static List<byte[]> indexRows(IndexFormat format, Record recordOrNull) {
        List<byte[]> rows = new ArrayList<>();
        if (recordOrNull == null) {
            return rows;
        }
        String key = recordOrNull.key();
        Versioned state = recordOrNull.versioned();
        for (Expired kind : KINDS) {
            addTimed(kind(kind), format.indexedMillis(kind, state), key, rows);
        }
        if (state.isReserved()) {
            rows.add(join(RESERVED, key));
        }
        return rows;
    }

    private static void addTimed(byte kind, long millis, String key, List<byte[]> rows) {
        if (millis != Expiry.NEVER_MILLIS) {
            rows.add(join(time(kind, millis), key));
        }
    }

    /** Checks a record row that may be passed on without being decoded. */
    static void verify(byte[] line) throws DamagedTableException {
        if (!Checksum.matches(line, 0, line.length)) {
            throw new DamagedTableException(
                    "a record cannot be read: checksum mismatch in a " + line.length + "-byte record", null);
        }
    }

    /** Decodes a record row, and checks that it belongs to this key. */
    static Record decode(String key, byte[] line) throws DamagedTableException {
        try {
            Record record = RecordCodec.decodeAgain(line);
            if (!record.key().equals(key)) {
                throw new DamagedTableException("a record is stored under the wrong key", null);
            }
            return record;
        } catch (MalformedRecordException e) {
            throw new DamagedTableException("a record cannot be read: " + e.getMessage(), e);
        }
    }
}
