package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import io.kvorum.ring.KeyHash;
import java.util.Arrays;

/** A view of one record in the in-memory format of {@link Packer}, within an array that may also hold other records. */
public final class Packed {
    /** The kinds of sibling. These numbers go into the digests that nodes compare, so they must never change. */
    static final int TOMBSTONE = 0;

    static final int TEXT = 1;
    static final int TYPED = 2;
    /** A flag that is added to the kind if the sibling has attributes. */
    static final int ATTRIBUTED = 4;

    private final byte[] bytes;
    private final int at;

    /** Creates a view of the record that starts at offset {@code at}, without copying. */
    Packed(byte[] bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    /** Returns the backing array, not a copy. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns the record's offset in the backing array. */
    int at() {
        return at;
    }

    private PackedReader reader() {
        return new PackedReader(bytes, at);
    }

    /** Returns a reader positioned at the key. */
    PackedReader content() {
        PackedReader in = reader();
        in.begin();
        return in;
    }

    /** Returns the packed length in bytes. */
    public int length() {
        PackedReader in = reader();
        in.skip();
        return in.at() - at;
    }

    /** Decodes the key anew on every call. */
    String key() {
        return content().text();
    }

    /** Returns a copy of the key in UTF-8. */
    byte[] utf8() {
        return content().bytes();
    }

    /** Returns the key's position on the ring. */
    long position() {
        PackedReader in = content();
        int length = in.skip();
        return KeyHash.hash(bytes, in.at() - length, length);
    }

    long hashOfKey(Hasher64 function) {
        return content().hash(function);
    }

    /** Whether the record's key equals this range of bytes. */
    boolean isOf(byte[] key, int from, int to) {
        PackedReader in = content();
        int length = in.skip();
        return Arrays.equals(bytes, in.at() - length, in.at(), key, from, to);
    }

    boolean hasPrefix(byte[] prefix) {
        PackedReader in = content();
        int length = in.skip();
        int from = in.at() - length;
        return length >= prefix.length && Arrays.equals(bytes, from, from + prefix.length, prefix, 0, prefix.length);
    }

    /** Length of the record's line in bytes. */
    int lineLength() {
        return lineLength(facts());
    }

    static int lineLength(long facts) {
        return (int) (facts >>> 2);
    }

    /** Whether any sibling holds a value. */
    static boolean hasValue(long facts) {
        return (facts & 1) != 0;
    }

    /** Whether any sibling has an expiry. */
    static boolean ends(long facts) {
        return (facts & 2) != 0;
    }

    /**
     * Returns the summary field that follows the key. It combines the line length with the flags {@link #hasValue} and
     * {@link #ends}.
     */
    long facts() {
        PackedReader in = content();
        in.skip();
        return in.number();
    }

    /** Whether the key's own attributes follow the siblings. Reads no values. */
    boolean hasKeyAttributes() {
        PackedReader in = content();
        in.skip();
        in.number();
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        for (long siblings = in.number(); siblings > 0; siblings--) {
            in.number();
            in.number();
            in.number();
            in.skipValue();
        }
        return in.hasMore();
    }

    /** Builds the summary field, which lets callers count records without decoding them. */
    static long facts(int lineLength, boolean hasValue, boolean ends) {
        return (long) lineLength << 2 | (ends ? 2 : 0) | (hasValue ? 1 : 0);
    }
}
