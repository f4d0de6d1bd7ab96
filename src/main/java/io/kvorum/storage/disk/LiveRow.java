package io.kvorum.storage.disk;

import io.kvorum.request.ListedValue;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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
        byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(hashOfDots).array();
        for (Sibling sibling : state.siblings()) {
            if (!sibling.isTombstone()) {
                row = withValue(row, sibling);
            }
        }
        return row;
    }

    private static byte[] withValue(byte[] row, Sibling sibling) {
        String type = sibling.value().contentType();
        byte[] utf8 = type == null ? Rows.NOTHING : type.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(row.length + VALUE_HEAD + utf8.length)
                .put(row)
                .putLong(sibling.timestamp().packed())
                .putInt(sibling.value().bytes().length)
                .putLong(sibling.expiresMillis())
                .putInt(type == null ? NO_TYPE : utf8.length)
                .put(utf8)
                .array();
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
