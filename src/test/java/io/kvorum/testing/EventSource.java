package io.kvorum.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.Map;

/** A blocking client for server-sent events. As in a browser, a carriage return also ends a line. */
public final class EventSource implements AutoCloseable {
    private final RawHttp http;
    private final RawHttp.Response head;
    private byte[] chunk = new byte[0];

    /** The index of the next unread byte in {@link #chunk}. */
    private int position;

    /** A server-sent event. The id is null if the event has none. */
    public record Event(String name, String id, JsonObject data) {}

    public EventSource(int port, String target, String... headers) {
        http = new RawHttp(port);
        http.write(RawHttp.request("GET", target, null, headers));
        head = http.readHead();
    }

    /** Returns the status and headers of the response. */
    public RawHttp.Response head() {
        return head;
    }

    /** Blocks until the next event arrives. Returns null at the end of the stream, and throws if the stream is truncated. */
    public Event next() {
        Map<String, String> fields = new HashMap<>();
        for (String line = readLine(); line != null; line = readLine()) {
            if (!line.isEmpty()) {
                String[] field = line.split(": ", 2);
                fields.put(field[0], field[1]);
            } else if (fields.containsKey("data")) {
                return new Event(fields.get("event"), fields.get("id"), new JsonObject(fields.get("data")));
            }
        }
        return null;
    }

    /** Skips to the next event with the given name. Returns null if the stream ends first. */
    public Event next(String name) {
        Event event = next();
        while (event != null && !event.name().equals(name)) {
            event = next();
        }
        return event;
    }

    private String readLine() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (true) {
            if (position == chunk.length) {
                chunk = http.readChunk();
                position = 0;
                if (chunk.length == 0) {
                    return null;
                }
            }
            byte b = chunk[position++];
            if (b == '\n' || b == '\r') {
                return line.toString(UTF_8);
            }
            line.write(b);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
