package io.kvorum.version;

import io.kvorum.json.fast.Checksum;
import io.kvorum.json.fast.Utf8;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Dynamo's <em>context</em>: an opaque token that records which writes of a key a client has seen. The client passes it
 * back with its next write, which then replaces those writes.
 *
 * <p>Besides the vector clock, the token has two parts. The highest timestamp that it covers ensures that the next
 * write gets a greater one, whichever node coordinates it. A checksum of the key binds the token to that key: an actor
 * has one counter for all keys, so another key's token would cover writes that the client never saw.
 *
 * <p>Every response includes the token, usually twice, so the format is compact. It is URL-safe base64 of
 * <pre>format (1 byte), CRC32C of the key (4), timestamp (8), (actor's length (4), actor, counter (8))*, CRC32C of all before (4)</pre>
 *
 * @param clock the writes that the client has seen
 * @param timestamp the highest timestamp that the clock covers
 */
public record ContextToken(VectorClock clock, HybridTimestamp timestamp) {
    private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

    private static final byte FORMAT = 1;
    private static final int HEAD_LENGTH = 1 + Integer.BYTES + Long.BYTES;

    /** The context that a read of this state returns to the client. */
    public static ContextToken of(Versioned versioned) {
        return new ContextToken(versioned.context(), versioned.maxTimestamp());
    }

    /** The token for this key, URL-safe base64 without padding. */
    public String encode(String key) {
        byte[][] actors = new byte[clock.size()][];
        int length = HEAD_LENGTH + Integer.BYTES;
        for (int i = 0; i < actors.length; i++) {
            actors[i] = clock.actor(i).getBytes(StandardCharsets.UTF_8);
            length += Integer.BYTES + actors[i].length + Long.BYTES;
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        out.put(FORMAT).putInt(markOf(key)).putLong(timestamp.packed());
        for (int i = 0; i < actors.length; i++) {
            out.putInt(actors[i].length).put(actors[i]).putLong(clock.counter(i));
        }
        out.putInt(Checksum.of(out.array(), 0, out.position()));
        return TEXT.encodeToString(out.array());
    }

    /**
     * Decodes a token that {@link #encode} made for the same key. There is no length limit here, because any number of
     * actors may have written a key, and the request that carries the token is already bounded.
     *
     * @throws MalformedRecordException if the text is not such a token; the message says why
     */
    public static ContextToken decode(String key, String token) throws MalformedRecordException {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            throw MalformedRecordException.content("The context token is not valid URL-safe base64");
        }
        if (bytes.length == 0 || bytes[0] != FORMAT) {
            throw MalformedRecordException.content("The context token was not issued by this version of Kvorum");
        }
        int sealed = bytes.length - Integer.BYTES;
        if (sealed < HEAD_LENGTH || ByteBuffer.wrap(bytes).getInt(sealed) != Checksum.of(bytes, 0, sealed)) {
            throw MalformedRecordException.checksum("The context token has been truncated or modified");
        }
        return read(ByteBuffer.wrap(bytes, 1, sealed - 1), key);
    }

    private static ContextToken read(ByteBuffer in, String key) throws MalformedRecordException {
        if (in.getInt() != markOf(key)) {
            throw MalformedRecordException.content("The context token was issued for another key");
        }
        try {
            HybridTimestamp timestamp = new HybridTimestamp(in.getLong());
            return new ContextToken(readClock(in), timestamp);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw MalformedRecordException.content("The context token is malformed");
        }
    }

    /** @throws IllegalArgumentException or {@link BufferUnderflowException} if the bytes are not a vector clock */
    private static VectorClock readClock(ByteBuffer in) {
        List<String> actors = new ArrayList<>();
        List<Long> counters = new ArrayList<>();
        while (in.hasRemaining()) {
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                throw new BufferUnderflowException();
            }
            byte[] actor = new byte[length];
            in.get(actor);
            String name = Utf8.decodeOrNull(actor);
            if (name == null) {
                throw new IllegalArgumentException("an actor that is not UTF-8");
            }
            actors.add(name);
            counters.add(in.getLong());
        }
        return VectorClock.ofSorted(
                actors.toArray(new String[0]),
                counters.stream().mapToLong(Long::longValue).toArray());
    }

    private static int markOf(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return Checksum.of(bytes, 0, bytes.length);
    }
}
