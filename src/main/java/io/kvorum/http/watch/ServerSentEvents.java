package io.kvorum.http.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchJson;
import java.util.Arrays;
import java.util.List;

/** The format {@code text/event-stream} of the HTML standard. Keys and values stand in JSON on one line, so none can end an event. */
public final class ServerSentEvents {
    static final String TYPE = "text/event-stream";

    private ServerSentEvents() {}

    /** Sends the headers on their way, and tells an {@code EventSource} after how many milliseconds to reconnect. */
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

    /** A whole stream that only says {@code stale}. */
    public static Answer stale(KvorumException cause) {
        return new Answer(200, TYPE, List.of(opening(), encode(new WatchEvent.Stale(cause))));
    }
}
