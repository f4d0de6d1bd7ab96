package io.kvorum.recipe;

import io.kvorum.client.GetResult;
import io.kvorum.client.SiblingView;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.sstore.AbstractSession;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The stored form of a session: the timeout, then the data as Vert.x Web writes it. That is the number of items, and then each item with
 * its name. Only a subclass of {@link AbstractSession} can call that code.
 */
final class SessionCodec extends AbstractSession {
    private static final String TYPE = "application/vnd.kvorum.session";

    private SessionCodec() {}

    static Buffer encodeItem(String name, Object object) {
        SessionCodec codec = new SessionCodec();
        codec.put(name, object);
        Buffer buffer = Buffer.buffer();
        codec.writeDataToBuffer(buffer);
        return buffer.getBuffer(Integer.BYTES, buffer.length());
    }

    static Map<String, Buffer> encodeItems(Map<String, Object> objects) {
        Map<String, Buffer> items = new LinkedHashMap<>();
        objects.forEach((name, object) -> items.put(name, encodeItem(name, object)));
        return items;
    }

    static Value encode(long timeout, Map<String, Buffer> items) {
        Buffer buffer = Buffer.buffer().appendLong(timeout).appendInt(items.size());
        items.values().forEach(buffer::appendBuffer);
        return new Value(buffer.getBytes(), TYPE);
    }

    static long timeout(Value value) {
        return Buffer.buffer(value.bytes()).getLong(0);
    }

    /** Throws a runtime exception if the value is no session, or names an unknown class. */
    static Map<String, Object> decode(Value value) {
        if (!TYPE.equals(value.contentType())) {
            throw new IllegalArgumentException("The value does not have the content type " + TYPE);
        }
        SessionCodec codec = new SessionCodec();
        codec.readDataFromBuffer(Long.BYTES, Buffer.buffer(value.bytes()));
        return codec.data();
    }

    /** The newest value, or null if there is none. Among siblings a delete wins, because it is a logout. */
    static Value newest(GetResult read) {
        return !read.found() || read.siblings().stream().anyMatch(SiblingView::tombstone)
                ? null
                : Collections.max(read.siblings(), Comparator.comparing(SiblingView::timestamp))
                        .value();
    }
}
