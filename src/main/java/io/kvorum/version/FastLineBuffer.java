package io.kvorum.version;

import io.kvorum.json.fast.FastJson;
import java.nio.ByteBuffer;

/**
 * A buffer of record lines, each with its newline, as a snapshot stores them. The lines are assembled from bytes
 * without an object for any part, because a snapshot has millions of them. The caller appends the parts in the order of
 * the line; see {@link RecordCodec}.
 *
 * <p>Used by one thread at a time.
 */
public final class FastLineBuffer {
    private static final int EXPECTED = 64 * 1024;
    /** The maximum size of a buffer that is reused after {@link #clear}. Larger lines are rare. */
    private static final int KEPT = 4 << 20;

    private FastJson json = new FastJson(EXPECTED);
    private int lineFrom;

    /** Discards all lines. */
    public void clear() {
        if (json.length() > KEPT) {
            json = new FastJson(EXPECTED);
        }
        json.clear();
    }

    /** Begins a line with the key in the given range of {@code bytes}. */
    public void begin(byte[] bytes, int from, int to) {
        lineFrom = json.length();
        json.put(FastLineWriter.KEY);
        json.putAsString(bytes, from, to);
        json.put(FastLineWriter.SIBLINGS);
    }

    /** Begins a sibling. {@link #tombstone} or {@code value} must follow, and then {@link #endSibling}. */
    public void sibling(byte[] actor, long counter, HybridTimestamp timestamp) {
        json.putComma();
        json.put(FastLineWriter.DOT);
        json.putAsString(actor, 0, actor.length);
        json.put(FastLineWriter.COUNTER);
        json.put(counter);
        json.put(FastLineWriter.TIMESTAMP);
        FastLineWriter.putTimestamp(json, timestamp);
    }

    /** Marks the sibling as a tombstone. */
    public void tombstone() {
        json.put(FastLineWriter.TOMBSTONE);
    }

    /** Appends the sibling's value, without a content type. */
    public void value(byte[] bytes, int from, int to) {
        json.putTextOrBase64(bytes, from, to, FastLineWriter.VALUE, FastLineWriter.BASE64);
        json.put('"');
    }

    /** Appends the sibling's value and content type, which are two ranges of {@code bytes}. */
    public void value(byte[] bytes, int from, int to, int typeFrom, int typeTo) {
        json.putTextOrBase64(bytes, from, to, FastLineWriter.VALUE, FastLineWriter.BASE64);
        json.put(FastLineWriter.TYPE);
        json.putAsString(bytes, typeFrom, typeTo);
        json.put('"');
    }

    /** Ends a sibling. The range of {@code bytes} holds the fields of its {@link Attributes}, and may be empty. */
    public void endSibling(byte[] bytes, int from, int to) {
        json.put(bytes, from, to);
        json.put('}');
    }

    /** Begins the context, after the last sibling. */
    public void context() {
        json.put(FastLineWriter.CONTEXT);
    }

    /** Appends an entry of the context. */
    public void entry(byte[] actor, long counter) {
        json.putComma();
        json.put('"');
        json.putAsString(actor, 0, actor.length);
        json.put(FastLineWriter.ENTRY);
        json.put(counter);
    }

    /**
     * Ends the line, after the context. The range of {@code bytes} holds the fields of the key's {@link Attributes},
     * and may be empty.
     */
    public void end(byte[] bytes, int from, int to) {
        json.put('}');
        json.put(bytes, from, to);
        json.seal(lineFrom);
        json.put('\n');
    }

    /** A view of all lines, valid until this buffer is modified. */
    public ByteBuffer lines() {
        return ByteBuffer.wrap(json.bytes(), 0, json.length());
    }
}
