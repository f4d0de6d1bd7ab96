package io.kvorum.spring.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The value of a session's key. Attributes stay serialized, so a request carries along those whose classes it does not know.
 *
 * @param timeout negative for a session that never ends
 * @param trailer follows the attributes. A stored session may lack it
 */
record SessionData(
        Instant created,
        Instant accessed,
        Duration timeout,
        Map<String, byte[]> attributes,
        Optional<Trailer> trailer) {
    private static final int FORMAT = 1;
    private static final Duration LONGEST_TOUCH_INTERVAL = Duration.ofMinutes(1);

    /**
     * What events and the index need to know of a session.
     *
     * @param firstId whether the session is known to have been created with this id
     * @param indexEntry empty for a session without a principal
     */
    record Trailer(String id, boolean firstId, Optional<IndexEntry> indexEntry) {
        private void write(DataOutputStream out) throws IOException {
            out.writeUTF(id);
            out.writeBoolean(firstId);
            out.writeBoolean(indexEntry.isPresent());
            if (indexEntry.isPresent()) {
                IndexEntry entry = indexEntry.get();
                out.writeUTF(entry.principal());
                out.writeLong(entry.nonce());
                out.writeLong(entry.written().toEpochMilli());
                out.writeLong(entry.timeout().toMillis());
            }
        }

        private static Trailer read(DataInputStream in) throws IOException {
            String id = in.readUTF();
            boolean firstId = in.readBoolean();
            if (!in.readBoolean()) {
                return new Trailer(id, firstId, Optional.empty());
            }
            IndexEntry entry = new IndexEntry(
                    in.readUTF(), in.readLong(), Instant.ofEpochMilli(in.readLong()), Duration.ofMillis(in.readLong()));
            return new Trailer(id, firstId, Optional.of(entry));
        }
    }

    /** For how long after a write an access needs no other write. */
    static Duration touchInterval(Duration timeout) {
        Duration share = timeout.dividedBy(10);
        return timeout.isNegative() || share.compareTo(LONGEST_TOUCH_INTERVAL) > 0 ? LONGEST_TOUCH_INTERVAL : share;
    }

    /** Longer than the timeout, to cover the accesses that are not written. */
    static Optional<Duration> ttl(Duration timeout) {
        return timeout.isNegative() ? Optional.empty() : Optional.of(timeout.plus(touchInterval(timeout)));
    }

    static boolean hasExpired(Instant accessed, Duration timeout) {
        Duration idle = Duration.between(accessed, Instant.now());
        return ttl(timeout).filter(ttl -> idle.compareTo(ttl) >= 0).isPresent();
    }

    SessionData timesOnly() {
        return new SessionData(created, accessed, timeout, Map.of(), Optional.empty());
    }

    SessionData with(Trailer next) {
        return new SessionData(created, accessed, timeout, attributes, Optional.of(next));
    }

    Optional<IndexEntry> indexEntry() {
        return trailer.flatMap(Trailer::indexEntry);
    }

    boolean wasCreatedAs(String id) {
        return trailer.filter(known -> known.firstId() && known.id().equals(id)).isPresent();
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeLong(created.toEpochMilli());
            out.writeLong(accessed.toEpochMilli());
            out.writeLong(timeout.toMillis());
            out.writeInt(attributes.size());
            for (Map.Entry<String, byte[]> attribute : attributes.entrySet()) {
                out.writeUTF(attribute.getKey());
                out.writeInt(attribute.getValue().length);
                out.write(attribute.getValue());
            }
            if (trailer.isPresent()) {
                trailer.get().write(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("A session attribute name is longer than 65,535 bytes", e);
        }
        return bytes.toByteArray();
    }

    static SessionData decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("Unsupported session format: expected " + FORMAT + ", got " + format);
        }
        Instant created = Instant.ofEpochMilli(in.readLong());
        Instant accessed = Instant.ofEpochMilli(in.readLong());
        Duration timeout = Duration.ofMillis(in.readLong());
        Map<String, byte[]> attributes = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            int length = in.readInt();
            if (length < 0 || length > in.available()) {
                throw new IOException("The value is truncated in the middle of an attribute");
            }
            attributes.put(name, in.readNBytes(length));
        }
        Optional<Trailer> trailer = in.available() == 0 ? Optional.empty() : Optional.of(Trailer.read(in));
        return new SessionData(created, accessed, timeout, attributes, trailer);
    }
}
