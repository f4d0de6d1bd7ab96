package io.kvorum.storage.table;

import io.kvorum.ring.Sections;
import java.util.function.ToLongFunction;

/**
 * The digests that anti-entropy compares: for each of the ring's {@link Sections}, the XOR of the hashes of its
 * records. Two replicas with equal digests hold the same records in that section. The digests cost nothing until they
 * are first requested. Then the table is scanned part by part, and changes to scanned parts update the digests. Not
 * thread-safe.
 */
final class SectionDigests implements KeyTable.Observer {
    /** Records hashed in one step, which takes about a millisecond. */
    private static final int AT_ONCE = 4_096;

    private final ToLongFunction<Packed> hash;
    /** Null until the first request. */
    private long[] digests;

    /** The number of table parts that the digests include so far. */
    private int parts;

    /** Creates digests that use this hash of a record's content. */
    SectionDigests(ToLongFunction<Packed> hash) {
        this.hash = hash;
    }

    /** Continues the scan. Returns the digests once the scan is complete, and null until then. */
    long[] next(KeyTable table) {
        if (digests == null) {
            digests = new long[Sections.COUNT];
        }
        int seen = 0;
        while (parts < KeyTable.PARTS && seen < AT_ONCE) {
            seen += table.forEach(parts, record -> digests[section(record)] ^= hash.applyAsLong(record));
            parts++;
        }
        return parts == KeyTable.PARTS ? digests.clone() : null;
    }

    @Override
    public void changing(int part, Packed before, Packed after) {
        if (part < parts) {
            digests[section(after == null ? before : after)] ^= hash(before) ^ hash(after);
        }
    }

    private long hash(Packed recordOrNull) {
        return recordOrNull == null ? 0 : hash.applyAsLong(recordOrNull);
    }

    private static int section(Packed record) {
        PackedReader in = record.content();
        int length = in.skip();
        return Sections.of(record.bytes(), in.at() - length, length);
    }
}
