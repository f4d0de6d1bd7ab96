package io.kvorum.storage.disk;

import io.kvorum.request.ListedValue;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The codec for the value of a live row, the index row that holds everything a listing shows of a key. It has the hash
 * of the key's dots, then the timestamp, length, expiry and content type of each value. The content type is
 * length-prefixed, with -1 for none.
 */
final class LiveRow {
    private static final int VALUE_HEAD = 2 * Long.BYTES + 2 * Integer.BYTES;
    private static final int NO_TYPE = -1;

    private LiveRow() {}

    static byte[] encode(Versioned state, long hashOfDots) {
        ByteArrayOutputStream row = new ByteArrayOutputStream(Long.BYTES + VALUE_HEAD);
        row.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(hashOfDots).array());
        for (Sibling sibling : state.values()) {
            String type = sibling.value().contentType();
            byte[] utf8 = Objects.requireNonNullElse(type, "").getBytes(StandardCharsets.UTF_8);
            row.writeBytes(ByteBuffer.allocate(VALUE_HEAD + utf8.length)
                    .putLong(sibling.timestamp().packed())
                    .putInt(sibling.value().bytes().length)
                    .putLong(sibling.expiresMillis())
                    .putInt(type == null ? NO_TYPE : utf8.length)
                    .put(utf8)
                    .array());
        }
        return row.toByteArray();
    }

    /** Decodes a row and omits the expired values, which may be all of them. */
    static ListedKey decode(String key, byte[] row, long nowMillis) {
        ByteBuffer in = ByteBuffer.wrap(row);
        long hashOfDots = in.getLong();
        List<ListedValue> values = new ArrayList<>(1);
        while (in.hasRemaining()) {
            HybridTimestamp timestamp = new HybridTimestamp(in.getLong());
            int bytes = in.getInt();
            long expires = in.getLong();
            String type = type(in);
            if (expires > nowMillis) {
                values.add(new ListedValue(timestamp, bytes, type, expires));
            }
        }
        return new ListedKey(key, hashOfDots, List.copyOf(values));
    }

    private static String type(ByteBuffer in) {
        int length = in.getInt();
        if (length == NO_TYPE) {
            return null;
        }
        byte[] utf8 = new byte[length];
        in.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }
}
