package io.kvorum.version;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * The encoding of {@link Receipts} as the text of {@link Attribute#RECEIPTS}. The text is base64 of
 * <pre>
 * base (8 bytes), horizon, plain horizon, client*
 * client:  hash (8 bytes), done, count, receipt*
 * receipt: birth, checksum (4 bytes), timestamp, flags, [actor, counter], [expiry], [value], [content type]
 * </pre>
 *
 * <p>Every round of a key rewrites the whole text, so the format is compact. Numbers are varints, and times are
 * distances from the base. An actor is an index into the actors named so far, of which the sibling's own is the first.
 * The next unused index introduces a new actor, and is followed by its name.
 */
final class ReceiptsCodec {
    private static final int APPLIED = 1;
    private static final int DOT = 2;
    private static final int EXPIRES = 4;
    private static final int VALUE = 8;
    private static final int JSON = 16;
    private static final int TYPE = 32;
    /** Enough buffer space for the numeric fields of one client or one receipt. */
    private static final int NUMBERS_BYTES = 128;

    /** An upper bound on the length of a text that has a single receipt without a value. */
    private static final int LONGEST_BARE_TEXT = 160;

    private final List<String> actors = new ArrayList<>(1);
    private final long base;
    private ByteBuffer buffer;

    private ReceiptsCodec(long base, ByteBuffer buffer) {
        this.base = base;
        this.buffer = buffer;
    }

    private ReceiptsCodec(Sibling owner, long base, ByteBuffer buffer) {
        this(base, buffer);
        actors.add(owner.dot().actor());
    }

    static String encode(Receipts receipts, Sibling owner) {
        long base = owner.timestamp().packed();
        ReceiptsCodec out = new ReceiptsCodec(
                owner, base, ByteBuffer.allocate(2 * NUMBERS_BYTES).putLong(base));
        out.putTime(receipts.horizon);
        out.putTime(receipts.plainHorizon);
        receipts.clients.forEach((hash, client) -> {
            out.reserve(0);
            out.buffer.putLong(hash);
            out.putTime(client.done);
            out.putNumber(client.receipts.size());
            client.receipts.forEach(out::putReceipt);
        });
        return Base64.getEncoder()
                .withoutPadding()
                .encodeToString(Arrays.copyOf(out.buffer.array(), out.buffer.position()));
    }

    private void putReceipt(HybridTimestamp birth, Receipt receipt) {
        Value value = receipt.value();
        int flags = (receipt.applied() ? APPLIED : 0)
                | (receipt.dot() != null ? DOT : 0)
                | (receipt.expiresMillis() != Expiry.NEVER_MILLIS ? EXPIRES : 0)
                | (value != null ? VALUE | (value.isJson() ? JSON : 0) | (value.contentType() != null ? TYPE : 0) : 0);
        reserve(0);
        putTime(birth);
        buffer.putInt(receipt.checksum());
        putTime(receipt.timestamp());
        putNumber(flags);
        if ((flags & DOT) != 0) {
            putDot(receipt.dot());
        }
        if ((flags & EXPIRES) != 0) {
            putNumber(receipt.expiresMillis());
        }
        if ((flags & VALUE) != 0) {
            putBytes(value.bytes());
        }
        if ((flags & TYPE) != 0) {
            putBytes(value.contentType().getBytes(StandardCharsets.UTF_8));
        }
    }

    private void putDot(Dot dot) {
        int index = actors.indexOf(dot.actor());
        putNumber(index < 0 ? actors.size() : index);
        if (index < 0) {
            actors.add(dot.actor());
            putBytes(dot.actor().getBytes(StandardCharsets.UTF_8));
        }
        putNumber(dot.counter());
    }

    private void putBytes(byte[] bytes) {
        reserve(bytes.length);
        putNumber(bytes.length);
        buffer.put(bytes);
    }

    /** Zigzag coding, shifted by one so that the frequent time zero takes one byte. */
    private void putTime(HybridTimestamp time) {
        long distance = base - time.packed();
        putNumber(time.packed() == 0 ? 0 : ((distance << 1) ^ (distance >> 63)) + 1);
    }

    private void putNumber(long number) {
        long rest = number;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            buffer.put((byte) (rest | 0x80));
        }
        buffer.put((byte) rest);
    }

    private void reserve(int bytes) {
        if (buffer.remaining() < bytes + NUMBERS_BYTES) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
        }
    }

    /**
     * The sibling's receipts, or null if it has none or they are unreadable. Treating unreadable receipts as lost is
     * safe.
     */
    static Receipts decode(Sibling ownerOrNull) {
        String text = ownerOrNull == null ? null : ownerOrNull.attributes().text(Attribute.RECEIPTS);
        if (text == null || !ownerOrNull.isOfRound()) {
            return null;
        }
        try {
            ByteBuffer buffer = ByteBuffer.wrap(Base64.getDecoder().decode(text));
            return new ReceiptsCodec(ownerOrNull, buffer.getLong(), buffer).receipts();
        } catch (IllegalArgumentException | BufferUnderflowException unreadable) {
            return null;
        }
    }

    /** Whether the text is a single receipt without a value, as an insert leaves it. This costs a fraction of {@link #decode}. */
    static boolean isOneBareReceipt(byte[] text, int from, int to) {
        if (to - from > LONGEST_BARE_TEXT) {
            return false;
        }
        try {
            ByteBuffer buffer = ByteBuffer.wrap(Base64.getDecoder().decode(Arrays.copyOfRange(text, from, to)));
            return new ReceiptsCodec(buffer.getLong(), buffer).skipOneBareReceipt() && !buffer.hasRemaining();
        } catch (IllegalArgumentException | BufferUnderflowException unreadable) {
            return false;
        }
    }

    private boolean skipOneBareReceipt() {
        number(); // horizon
        number(); // plain horizon
        buffer.getLong(); // hash
        number(); // done
        if (number() != 1) {
            return false;
        }
        number(); // birth
        buffer.getInt(); // checksum
        number(); // timestamp
        long flags = number();
        if ((flags & DOT) != 0) {
            if (number() != 0) {
                return false;
            }
            number(); // counter
        }
        if ((flags & EXPIRES) != 0) {
            number();
        }
        return (flags & VALUE) == 0;
    }

    private Receipts receipts() {
        Receipts receipts = new Receipts(time(), time());
        while (buffer.hasRemaining()) {
            Receipts.Client client = new Receipts.Client();
            receipts.clients.put(buffer.getLong(), client);
            client.done = time();
            for (int left = atMost(buffer.remaining()); left > 0; left--) {
                client.receipts.put(time(), receipt());
            }
        }
        return receipts;
    }

    private Receipt receipt() {
        int checksum = buffer.getInt();
        HybridTimestamp timestamp = time();
        long flags = number();
        Dot dot = (flags & DOT) != 0 ? new Dot(actor(), number()) : null;
        long expiresMillis = (flags & EXPIRES) != 0 ? number() : Expiry.NEVER_MILLIS;
        Value value = (flags & VALUE) != 0
                ? new Value(bytes(), (flags & TYPE) != 0 ? text() : null, (flags & JSON) != 0)
                : null;
        return new Receipt(checksum, (flags & APPLIED) != 0, timestamp, dot, expiresMillis, value);
    }

    private String actor() {
        int index = atMost(actors.size());
        if (index == actors.size()) {
            actors.add(text());
        }
        return actors.get(index);
    }

    private String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[atMost(buffer.remaining())];
        buffer.get(bytes);
        return bytes;
    }

    private HybridTimestamp time() {
        long zigzag = number() - 1;
        return zigzag == -1 ? HybridTimestamp.ZERO : new HybridTimestamp(base - ((zigzag >>> 1) ^ -(zigzag & 1)));
    }

    private int atMost(int limit) {
        long number = number();
        if (number < 0 || number > limit) {
            throw new IllegalArgumentException(number + " is out of range");
        }
        return (int) number;
    }

    private long number() {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = buffer.get();
            number |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
