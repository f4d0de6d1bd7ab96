package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import io.kvorum.version.Attributes;
import io.kvorum.version.Value;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A sequential reader of the fields of a packed record. Not thread-safe. */
final class PackedReader {
    private final byte[] bytes;
    private int at;
    /** The offset at which the record ends, set by {@link #begin}. */
    private int end;

    /** Creates a reader at this offset, which for a whole record is that of its length field. */
    PackedReader(byte[] bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    /** Returns the offset of the next field. */
    int at() {
        return at;
    }

    /** Reads the record's length field. */
    void begin() {
        int length = (int) number();
        end = at + length;
    }

    long number() {
        long number = 0;
        int shift = 0;
        byte next = bytes[at++];
        while (next < 0) {
            number |= (next & 0x7fL) << shift;
            shift += 7;
            next = bytes[at++];
        }
        return number | (long) next << shift;
    }

    /** Skips a length-prefixed field, and returns its length. */
    int skip() {
        int length = (int) number();
        at += length;
        return length;
    }

    byte[] bytes() {
        int length = skip();
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    String text() {
        int length = skip();
        return new String(bytes, at - length, length, StandardCharsets.UTF_8);
    }

    long hash(Hasher64 function) {
        int length = skip();
        return function.hashBytesToLong(bytes, at - length, length);
    }

    /**
     * Skips the part of a sibling after its timestamp. Returns the length of the sibling's attributes, which come last.
     */
    int skipValue() {
        return skipValue((int) number());
    }

    /** Like {@link #skipValue()}, when the sibling's kind has already been read. */
    int skipValue(int kind) {
        int value = kind & ~Packed.ATTRIBUTED;
        if (value == Packed.TYPED) {
            skip();
        }
        if (value != Packed.TOMBSTONE) {
            skip();
        }
        return skipAttributes(kind);
    }

    /** Reads the value of a sibling of this kind, or returns null for a tombstone. */
    Value value(int kind) {
        int value = kind & ~Packed.ATTRIBUTED;
        if (value == Packed.TOMBSTONE) {
            return null;
        }
        String type = value == Packed.TYPED ? text() : null;
        return new Value(bytes(), type);
    }

    /** Skips the attributes of a sibling of this kind, if it has any, and returns their length. */
    int skipAttributes(int kind) {
        return (kind & Packed.ATTRIBUTED) == 0 ? 0 : skip();
    }

    /** Skips the key's attributes, which follow the last sibling, and returns their length. */
    int skipKeyAttributes() {
        return hasMore() ? skip() : 0;
    }

    /** Whether the record has more fields. */
    boolean hasMore() {
        return at < end;
    }

    /** Returns the attributes that were just skipped, given their length. */
    Attributes attributes(int length) {
        return Attributes.ofFields(bytes, at - length, at);
    }
}
