package io.kvorum.protocol;

import io.kvorum.replication.KeysResponse;
import io.kvorum.request.ListedValue;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A binary form of the response of {@link KeysCodec}, which is cheaper to write and to read.
 *
 * <pre>head, keys, (key, dots, values, (timestamp, bytes, expires, type)*)*</pre>
 *
 * <p>The head is that response without its keys. Numbers are big-endian. Texts are UTF-8 after their length, which is -1 for no type.
 */
final class PackedKeysCodec {
    static final String TYPE = "application/octet-stream";

    private static final int NO_TEXT = -1;
    private static final int KEY_HEAD = 2 * Integer.BYTES + Long.BYTES;
    private static final int VALUE_HEAD = 2 * Integer.BYTES + 2 * Long.BYTES;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private PackedKeysCodec() {}

    static byte[] encode(KeysResponse held) {
        List<ListedKey> keys = held.page().keys();
        byte[] head = KeysCodec.encodeAnswer(
                new KeysResponse(new ListedPage(List.of(), held.page().upTo()), held.among(), held.ranges()));
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + head.length + room(keys));
        out.putInt(head.length).put(head).putInt(keys.size());
        for (ListedKey key : keys) {
            putText(out, key.key());
            out.putLong(key.dots()).putInt(key.values().size());
            for (ListedValue value : key.values()) {
                out.putLong(value.timestamp().packed()).putInt(value.bytes()).putLong(value.expiresMillis());
                putText(out, value.contentType());
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static int room(List<ListedKey> keys) {
        int room = 0;
        for (ListedKey key : keys) {
            room += KEY_HEAD + MAX_BYTES_PER_CHAR * key.key().length();
            for (ListedValue value : key.values()) {
                room += VALUE_HEAD
                        + (value.contentType() == null
                                ? 0
                                : MAX_BYTES_PER_CHAR * value.contentType().length());
            }
        }
        return room;
    }

    private static void putText(ByteBuffer out, String textOrNull) {
        if (textOrNull == null) {
            out.putInt(NO_TEXT);
        } else {
            byte[] utf8 = textOrNull.getBytes(StandardCharsets.UTF_8);
            out.putInt(utf8.length).put(utf8);
        }
    }

    /** @throws MalformedRecordException if the body is malformed or truncated */
    static KeysResponse decode(byte[] body) throws MalformedRecordException {
        try {
            ByteBuffer in = ByteBuffer.wrap(body);
            KeysResponse head = KeysCodec.decodeHead(text(in, in.getInt()).getBytes(StandardCharsets.UTF_8));
            List<ListedKey> keys = new ArrayList<>();
            for (int count = in.getInt(); count > 0; count--) {
                keys.add(new ListedKey(text(in, in.getInt()), in.getLong(), values(in)));
            }
            if (in.hasRemaining()) {
                throw MalformedRecordException.content("expected the end of a list of keys");
            }
            return new KeysResponse(new ListedPage(keys, head.page().upTo()), head.among(), head.ranges());
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw MalformedRecordException.content("expected a list of keys");
        }
    }

    private static List<ListedValue> values(ByteBuffer in) {
        List<ListedValue> values = new ArrayList<>(1);
        for (int count = in.getInt(); count > 0; count--) {
            HybridTimestamp timestamp = new HybridTimestamp(in.getLong());
            int bytes = in.getInt();
            long expires = in.getLong();
            int typeLength = in.getInt();
            values.add(new ListedValue(timestamp, bytes, typeLength == NO_TEXT ? null : text(in, typeLength), expires));
        }
        return values;
    }

    private static String text(ByteBuffer in, int length) {
        int from = in.arrayOffset() + in.position();
        String text = new String(in.array(), from, length, StandardCharsets.UTF_8);
        in.position(in.position() + length);
        return text;
    }
}
