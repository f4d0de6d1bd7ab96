package io.kvorum.client.watch;

import io.kvorum.client.WatchEvent;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** An incremental parser for the {@code text/event-stream} body of a watch. */
final class EventStreamParser {
    private final int longest;

    private Buffer line = Buffer.buffer();
    private boolean afterReturn;
    private String name = "";
    private String id;
    /** Null before the event's first data line. */
    private Buffer data;

    /** Creates a parser for events of at most {@code longest} bytes. */
    EventStreamParser(int longest) {
        this.longest = longest;
    }

    /**
     * Parses a chunk of the body, and passes on the events that it completes.
     *
     * @throws RuntimeException as {@link WatchAnswers#event} does, and if an event is too long
     */
    void add(Buffer piece, Consumer<WatchEvent> events) {
        int from = 0;
        byte[] bytes = piece.getBytes();
        for (int at = 0; at < bytes.length; at++) {
            byte b = bytes[at];
            if (b == '\n' && afterReturn) {
                from = at + 1;
            } else if (b == '\n' || b == '\r') {
                append(piece, from, at);
                from = at + 1;
                endLine(events);
            }
            afterReturn = b == '\r';
        }
        append(piece, from, piece.length());
    }

    private void append(Buffer piece, int from, int to) {
        if ((data == null ? 0L : data.length()) + line.length() + (to - from) > longest) {
            throw WatchAnswers.tooLong(longest);
        }
        line.appendBuffer(piece, from, to - from);
    }

    private void endLine(Consumer<WatchEvent> events) {
        Buffer whole = line;
        line = Buffer.buffer();
        if (whole.length() == 0) {
            endEvent(events);
            return;
        }
        int colon = 0;
        while (colon < whole.length() && whole.getByte(colon) != ':') {
            colon++;
        }
        int start = Math.min(colon + 1, whole.length());
        if (start < whole.length() && whole.getByte(start) == ' ') {
            start++;
        }
        Buffer content = whole.slice(start, whole.length());
        switch (whole.getString(0, colon)) {
            case "event" -> name = content.toString(StandardCharsets.UTF_8);
            case "id" -> id = content.toString(StandardCharsets.UTF_8);
            case "data" -> data = (data == null ? Buffer.buffer() : data.appendByte((byte) '\n')).appendBuffer(content);
            default -> {
                // A comment, or a field for browsers such as retry.
            }
        }
    }

    private void endEvent(Consumer<WatchEvent> events) {
        if (data != null && !name.isEmpty()) {
            WatchEvent event = WatchAnswers.event(name, data, id);
            if (event != null) {
                events.accept(event);
            }
        }
        name = "";
        id = null;
        data = null;
    }
}
