package io.kvorum.version;

import io.kvorum.json.fast.FastJson;
import java.nio.ByteBuffer;

/**
 * Lines of records one after another, each with its newline, as a snapshot has them. They are put together from bytes,
 * without an object for any part: a store that is written down consists of millions. Parts come in the order of the line,
 * see {@link RecordCodec}.
 *
 * <p>Used by one thread at a time.
 */
public final class FastLineBuffer {
    private static final int EXPECTED = 64 * 1024;
    /** Room that is kept for other lines; large ones are seldom. */
    private static final int KEPT = 4 << 20;

    private FastJson json = new FastJson(EXPECTED);
    private int lineFrom;

    /** Forgets all lines. */
    public void clear() {
        if (json.length() > KEPT) {
            json = new FastJson(EXPECTED);
        }
        json.clear();
    }

    /** Begins a line; {@code bytes} holds the key from one place to another. */
    public void begin(byte[] bytes, int from, int to) {
        lineFrom = json.length();
        json.put(FastLineWriter.KEY);
        json.putAsString(bytes, from, to);
        json.put(FastLineWriter.SIBLINGS);
    }

    /** Begins a sibling; its tombstone or its value follows, and its end. */
    public void sibling(byte[] actor, long counter, HybridTimestamp timestamp) {
        json.putComma();
        json.put(FastLineWriter.DOT);
        json.putAsString(actor, 0, actor.length);
        json.put(FastLineWriter.COUNTER);
        json.put(counter);
        json.put(FastLineWriter.TIMESTAMP);
        FastLineWriter.putTimestamp(json, timestamp);
    }

    /** The sibling is a tombstone. */
    public void tombstone() {
        json.put(FastLineWriter.TOMBSTONE);
    }

    /** The sibling is a value without a type. */
    public void value(byte[] bytes, int from, int to) {
        json.putTextOrBase64(bytes, from, to, FastLineWriter.VALUE, FastLineWriter.BASE64);
        json.put('"');
    }

    /** The sibling is a value with a type. */
    public void value(byte[] bytes, int from, int to, int typeFrom, int typeTo) {
        json.putTextOrBase64(bytes, from, to, FastLineWriter.VALUE, FastLineWriter.BASE64);
        json.put(FastLineWriter.TYPE);
        json.putAsString(bytes, typeFrom, typeTo);
        json.put('"');
    }

    /** Ends a sibling; {@code bytes} holds the fields of its {@link Attributes}, if it has any, from one place to another. */
    public void endSibling(byte[] bytes, int from, int to) {
        json.put(bytes, from, to);
        json.put('}');
    }

    /** Begins the context, after the last sibling. */
    public void context() {
        json.put(FastLineWriter.CONTEXT);
    }

    /** An entry of the context. */
    public void entry(byte[] actor, long counter) {
        json.putComma();
        json.put('"');
        json.putAsString(actor, 0, actor.length);
        json.put(FastLineWriter.ENTRY);
        json.put(counter);
    }

    /** Ends the line, after the context; {@code bytes} holds the fields of the key's {@link Attributes}, if it has any. */
    public void end(byte[] bytes, int from, int to) {
        json.put('}');
        json.put(bytes, from, to);
        json.seal(lineFrom);
        json.put('\n');
    }

    /** All lines, until this is changed. */
    public ByteBuffer lines() {
        return ByteBuffer.wrap(json.bytes(), 0, json.length());
    }
}
