package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.FastLine;
import io.kvorum.version.FastLineBuffer;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The codec for the compact in-memory form of records. A packed record takes a third of the memory of the object graph
 * and half that of its JSON line, and is much cheaper to read. The format never leaves the process, so it is free to
 * change.
 *
 * <pre>length of all that follows, key length, key, facts, context size, (actor, counter)*, siblings,
 * (actor, counter, timestamp, kind, [type], [value], [attributes])*, [the key's attributes]</pre>
 *
 * <p>These are the fields of {@link io.kvorum.version.RecordFields}, except that the context comes first. Numbers are
 * varints with seven bits per byte. Strings, values and attributes are length-prefixed. An actor is an index into the
 * shared {@link Actors} table, and the facts are {@link Packed#facts}. Only one thread packs, but any thread may unpack
 * a record that was handed to it.
 */
public final class Packer {
    private static final Hasher64 XXH3 = Hashing.xxh3_64();
    private static final Hasher128 XXH3_128 = Hashing.xxh3_128();

    private static final int LONGEST_NUMBER = 10;
    private static final int SCRATCH = 4 * 1024;

    private final Actors actors = new Actors();
    /** The packing thread's buffer, in which most records are assembled. */
    private final byte[] scratch = new byte[SCRATCH];
    /** Packs a record. The result is valid until the next record is packed. */
    public Packed pack(byte[] key, Record record) {
        Writer out = writer(longest(key, record));
        out.bytes(key);
        out.number(Packed.facts(record.line().length, record.versioned().hasValue(), ends(record.versioned())));
        VectorClock context = record.versioned().context();
        out.number(context.size());
        for (int i = 0; i < context.size(); i++) {
            out.number(actors.place(context.actor(i)));
            out.number(context.counter(i));
        }
        List<Sibling> siblings = record.versioned().siblings();
        out.number(siblings.size());
        for (Sibling sibling : siblings) {
            out.number(actors.place(sibling.dot().actor()));
            out.number(sibling.dot().counter());
            out.number(sibling.timestamp().packed());
            pack(sibling, out);
        }
        if (!record.versioned().attributes().isEmpty()) {
            out.bytes(record.versioned().attributes().fields());
        }
        return out.packed();
    }

    /** Packs a record straight from its parsed line. The result is valid until the next record is packed. */
    public Packed pack(FastLine line) {
        byte[] bytes = line.bytes();
        // The line's length is enough, because numbers and names take less space when packed.
        Writer out = writer(line.length());
        out.bytes(line.key());
        boolean attributed = line.siblingAttributesFrom() < line.siblingAttributesTo();
        boolean ends = attributed
                && Attributes.expiresMillis(bytes, line.siblingAttributesFrom(), line.siblingAttributesTo())
                        != Expiry.NEVER_MILLIS;
        out.number(Packed.facts(line.length(), !line.isTombstone(), ends));
        out.number(line.contextSize());
        for (int i = 0; i < line.contextSize(); i++) {
            out.number(actors.place(bytes, line.actorFrom(i), line.actorTo(i)));
            out.number(line.counter(i));
        }
        out.number(1);
        out.number(actors.place(bytes, line.actorFrom(), line.actorTo()));
        out.number(line.counter());
        out.number(line.timestamp());
        int more = attributed ? Packed.ATTRIBUTED : 0;
        if (line.isTombstone()) {
            out.number(Packed.TOMBSTONE | more);
        } else if (line.hasType()) {
            out.number(Packed.TYPED | more);
            out.bytes(line.type());
            out.bytes(line.value());
        } else {
            out.number(Packed.TEXT | more);
            out.bytes(line.value());
        }
        if (attributed) {
            out.bytes(bytes, line.siblingAttributesFrom(), line.siblingAttributesTo());
        }
        if (line.keyAttributesFrom() < line.keyAttributesTo()) {
            out.bytes(bytes, line.keyAttributesFrom(), line.keyAttributesTo());
        }
        return out.packed();
    }

    private static boolean ends(Versioned versioned) {
        for (Sibling sibling : versioned.siblings()) {
            if (sibling.expiresMillis() != Expiry.NEVER_MILLIS) {
                return true;
            }
        }
        return false;
    }

    private static void pack(Sibling sibling, Writer out) {
        Value value = sibling.value();
        int more = sibling.attributes().isEmpty() ? 0 : Packed.ATTRIBUTED;
        if (value == null) {
            out.number(Packed.TOMBSTONE | more);
        } else if (value.contentType() == null) {
            out.number(Packed.TEXT | more);
            out.bytes(value.bytes());
        } else {
            out.number(Packed.TYPED | more);
            out.bytes(value.contentType().getBytes(StandardCharsets.UTF_8));
            out.bytes(value.bytes());
        }
        if (more != 0) {
            out.bytes(sibling.attributes().fields());
        }
    }

    Record unpack(Packed packed) {
        return unpack(packed, packed.key());
    }

    /** Unpacks a record whose key the caller has already decoded. */
    Record unpack(Packed packed, String key) {
        PackedReader in = packed.content();
        in.skip();
        in.number();
        int contextSize = (int) in.number();
        String[] seen = new String[contextSize];
        long[] counters = new long[contextSize];
        for (int i = 0; i < contextSize; i++) {
            seen[i] = actors.at(in.number()).name();
            counters[i] = in.number();
        }
        int count = (int) in.number();
        List<Sibling> siblings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Dot dot = new Dot(actors.at(in.number()).name(), in.number());
            HybridTimestamp timestamp = new HybridTimestamp(in.number());
            int kind = (int) in.number();
            Value value = in.value(kind);
            siblings.add(new Sibling(dot, timestamp, value, in.attributes(in.skipAttributes(kind))));
        }
        Attributes attributes = in.attributes(in.skipKeyAttributes());
        return Record.of(key, Versioned.of(VectorClock.ofSorted(seen, counters), siblings, attributes));
    }

    /**
     * Computes a packed record's digest: the 128-bit XXH3 of its numbers, the hashes of its strings, and the 128-bit
     * hashes of its values. Attributes contribute only if present, so records without them keep the digest that they
     * had before attributes existed. Called on the packing thread.
     */
    public RecordDigest digest(Packed packed) {
        PackedReader in = packed.content();
        Parts parts = new Parts();
        parts.add(in.hash(XXH3));
        in.number();
        int contextSize = (int) in.number();
        parts.add(contextSize);
        for (int i = 0; i < contextSize; i++) {
            parts.add(actors.at(in.number()).hash());
            parts.add(in.number());
        }
        for (long siblings = in.number(); siblings > 0; siblings--) {
            parts.add(actors.at(in.number()).hash());
            parts.add(in.number());
            parts.add(in.number());
            int kind = (int) in.number();
            parts.add(kind);
            int value = kind & ~Packed.ATTRIBUTED;
            if (value == Packed.TYPED) {
                parts.add(in.hash(XXH3));
            }
            if (value != Packed.TOMBSTONE) {
                int length = in.skip();
                parts.addHash(packed.bytes(), in.at() - length, length);
            }
            if (value != kind) {
                parts.add(in.hash(XXH3));
            }
        }
        if (in.hasMore()) {
            parts.add(in.hash(XXH3));
        }
        return parts.digest();
    }

    /**
     * Computes a 64-bit hash of a record's context, its siblings' dots and the key's attributes. A dot identifies one
     * write to one key, so this also identifies the siblings' content. It is far cheaper than {@link #digest}, which
     * reads the values. Called on the packing thread.
     */
    public long hashOfDots(Packed packed) {
        PackedReader in = packed.content();
        in.skip();
        in.number();
        long hash = 0;
        long timestamps = 0;
        for (long entries = in.number(); entries > 0; entries--) {
            hash = withDot(hash, in);
        }
        for (long siblings = in.number(); siblings > 0; siblings--) {
            hash = withDot(hash, in);
            timestamps += in.number();
            in.skipValue();
        }
        if (!in.hasMore()) {
            return hash;
        }
        int length = in.skipKeyAttributes();
        int from = in.at() - length;
        // Paxos rounds can write one dot with several timestamps, so timestamps count for reserved keys. All other keys
        // keep the hash that older builds compute.
        hash += Attributes.hasPromise(packed.bytes(), from, in.at()) ? timestamps : 0;
        return XXH3.hashLongToLong(hash ^ XXH3.hashBytesToLong(packed.bytes(), from, length));
    }

    /** Packs a record, and computes its {@link #hashOfDots(Packed)}. */
    public long hashOfDots(Record record) {
        return hashOfDots(pack(record.key().getBytes(StandardCharsets.UTF_8), record));
    }

    /**
     * Computes a hash that changes when a record sees a new write or loses its value. Unlike {@link #hashOfDots(Packed)}, it
     * ignores promises.
     */
    public long hashOfWrites(Packed packed) {
        PackedReader in = packed.content();
        in.skip();
        long hash = Packed.hasValue(in.number()) ? 1 : 0;
        for (long entries = in.number(); entries > 0; entries--) {
            hash = withDot(hash, in);
        }
        for (long siblings = in.number(); siblings > 0; siblings--) {
            hash = withDot(hash, in);
            in.number();
            in.skipValue();
        }
        return hash;
    }

    /** Computes the {@link Fingerprint} of the record as clients see it at this time. Reads no values. */
    public long fingerprint(Packed packed, long nowMillis) {
        PackedReader in = packed.content();
        in.skip();
        in.number();
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        long sum = Fingerprint.NO_VALUE;
        for (long siblings = in.number(); siblings > 0; siblings--) {
            long dot = Fingerprint.ofDot(actors.at(in.number()).hash(), in.number());
            in.number();
            int kind = (int) in.number();
            int attributes = in.skipValue(kind);
            boolean isShown = (kind & ~Packed.ATTRIBUTED) != Packed.TOMBSTONE
                    && Attributes.expiresMillis(packed.bytes(), in.at() - attributes, in.at()) > nowMillis;
            sum += isShown ? dot : 0;
        }
        return sum;
    }

    private long withDot(long hash, PackedReader in) {
        return XXH3.hashLongToLong(
                XXH3.hashLongToLong(hash ^ actors.at(in.number()).hash()) ^ in.number());
    }

    /** Returns the highest timestamp of a record, which is that of its first sibling. */
    static HybridTimestamp timestamp(Packed packed) {
        PackedReader in = packed.content();
        in.skip();
        in.number();
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        if (in.number() == 0) {
            return HybridTimestamp.ZERO;
        }
        in.number();
        in.number();
        return new HybridTimestamp(in.number());
    }

    /** Appends a record's line to the buffer. Callable from any thread to which the record was handed. */
    void addLine(Packed packed, FastLineBuffer lines) {
        byte[] bytes = packed.bytes();
        PackedReader in = packed.content();
        int keyLength = in.skip();
        lines.begin(bytes, in.at() - keyLength, in.at());
        in.number();
        // The context comes first in the packed form, but last in the line.
        PackedReader context = new PackedReader(bytes, in.at());
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        for (long siblings = in.number(); siblings > 0; siblings--) {
            lines.sibling(actors.at(in.number()).utf8(), in.number(), new HybridTimestamp(in.number()));
            addValue(in, bytes, lines);
        }
        int attributes = in.skipKeyAttributes();
        lines.context();
        for (long entries = context.number(); entries > 0; entries--) {
            lines.entry(actors.at(context.number()).utf8(), context.number());
        }
        lines.end(bytes, in.at() - attributes, in.at());
    }

    private static void addValue(PackedReader in, byte[] bytes, FastLineBuffer lines) {
        int kind = (int) in.number();
        int value = kind & ~Packed.ATTRIBUTED;
        if (value == Packed.TOMBSTONE) {
            lines.tombstone();
        } else if (value == Packed.TEXT) {
            int length = in.skip();
            lines.value(bytes, in.at() - length, in.at());
        } else {
            int typeLength = in.skip();
            int typeEnd = in.at();
            int length = in.skip();
            lines.value(bytes, in.at() - length, in.at(), typeEnd - typeLength, typeEnd);
        }
        int attributes = in.skipAttributes(kind);
        lines.endSibling(bytes, in.at() - attributes, in.at());
    }

    private Writer writer(int longest) {
        long bytes = (long) LONGEST_NUMBER + longest;
        return new Writer(bytes <= SCRATCH ? scratch : new byte[Math.toIntExact(bytes)]);
    }

    private static int longest(byte[] key, Record record) {
        Versioned versioned = record.versioned();
        long maxBytes = key.length
                + (4L + 2L * versioned.context().size()) * LONGEST_NUMBER
                + versioned.attributes().fields().length;
        for (Sibling sibling : versioned.siblings()) {
            maxBytes += 7L * LONGEST_NUMBER + sibling.attributes().fields().length;
            Value value = sibling.value();
            if (value != null) {
                // UTF-8 takes at most three bytes for a char.
                maxBytes += value.bytes().length
                        + (value.contentType() == null
                                ? 0
                                : 3L * value.contentType().length());
            }
        }
        return Math.toIntExact(maxBytes);
    }

    private static final class Writer {
        private final byte[] bytes;
        /** Starts after space for the length field, which is filled in once the length is known. */
        private int at = LONGEST_NUMBER;

        Writer(byte[] bytes) {
            this.bytes = bytes;
        }

        Packed packed() {
            int length = at - LONGEST_NUMBER;
            int start = LONGEST_NUMBER - Math.max(1, (38 - Integer.numberOfLeadingZeros(length)) / 7);
            at = start;
            number(length);
            return new Packed(bytes, start);
        }

        void number(long number) {
            long rest = number;
            while (rest > 0x7f) {
                bytes[at++] = (byte) (rest | 0x80);
                rest >>>= 7;
            }
            bytes[at++] = (byte) rest;
        }

        void bytes(byte[] piece) {
            bytes(piece, 0, piece.length);
        }

        void bytes(FastLine.Span span) {
            bytes(span.bytes(), span.from(), span.to());
        }

        void bytes(byte[] source, int from, int to) {
            number(to - from);
            System.arraycopy(source, from, bytes, at, to - from);
            at += to - from;
        }
    }

    /** A buffer of the numbers from which a digest is computed. */
    private static final class Parts {
        private ByteBuffer parts = ByteBuffer.allocate(16 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

        void add(long part) {
            if (!parts.hasRemaining()) {
                parts = ByteBuffer.allocate(2 * parts.capacity())
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(parts.flip());
            }
            parts.putLong(part);
        }

        void addHash(byte[] bytes, int from, int length) {
            HashValue128 hash = XXH3_128.hashBytesTo128Bits(bytes, from, length);
            add(hash.getLeastSignificantBits());
            add(hash.getMostSignificantBits());
        }

        RecordDigest digest() {
            HashValue128 hash = XXH3_128.hashBytesTo128Bits(parts.array(), 0, parts.position());
            return new RecordDigest(hash.getLeastSignificantBits(), hash.getMostSignificantBits());
        }
    }
}
