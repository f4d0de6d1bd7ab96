package io.kvorum.http.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchJson;
import java.util.Arrays;
import java.util.List;

/**
 * The encoder of the HTML standard's {@code text/event-stream} format. Keys and values are written as JSON on one line,
 * so none can end an event early.
 */
public final class ServerSentEvents {
    static final String TYPE = "text/event-stream";
    static final String TYPE_IN_UTF8 = TYPE + MediaType.IN_UTF8;

    private ServerSentEvents() {}

    /**
     * The start of a stream, which flushes the headers and tells an {@code EventSource} how many milliseconds to wait
     * before reconnecting.
     */
    static byte[] opening() {
        return "retry: 1000\n\n".getBytes(UTF_8);
    }

    static byte[] encode(WatchEvent event) {
        WatchJson json = WatchJson.of(event);
        String id = event.id() == null ? "" : "id: " + event.id() + "\n";
        byte[] head = ("event: " + json.name() + "\n" + id + "data: ").getBytes(UTF_8);
        byte[] whole = Arrays.copyOf(head, head.length + json.data().length + 1);
        System.arraycopy(json.data(), 0, whole, head.length, json.data().length);
        whole[whole.length - 1] = '\n';
        return whole;
    }

    /** Builds a complete stream whose only event is {@code stale}. */
    public static Answer stale(KvorumException cause) {
        return new Answer(200, TYPE_IN_UTF8, List.of(opening(), encode(new WatchEvent.Stale(cause))));
    }
}
