package io.kvorum.http.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ServedWatch;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.port.Scheduler;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The response body of one watch, produced piece by piece from its events. More events are pulled only after the socket
 * has accepted all earlier ones, so a slow reader falls behind in the watch's view instead of using memory. Used on one
 * event loop.
 */
final class EventStream implements UnsentEvents.Reader {
    /**
     * The maximum size of a piece. Each connection has its own copy of the piece that it is sending, and shares
     * everything else.
     */
    static final int PIECE_BYTES = 8 * 1024;

    /**
     * How long a client may take to read the final events. A client that does not read must not hold up a node that is
     * stopping.
     */
    private static final long LAST_EVENTS_MILLIS = 1_000;

    private final Exchange exchange;
    private final ServedWatch watch;
    private final UnsentEvents unsent;
    private final Queue<byte[]> events = new ArrayDeque<>();
    /** The number of bytes of the first queued event that have been sent. */
    private int sent;

    private boolean last;

    EventStream(Exchange exchange, ServedWatch watch, UnsentEvents unsent, Scheduler scheduler) {
        this.exchange = exchange;
        this.watch = watch;
        this.unsent = unsent;
        exchange.onDisconnect(this::close);
        watch.ended().onSuccess(ended -> scheduler.after(LAST_EVENTS_MILLIS, this::disconnect));
    }

    /** The next piece; null after the last. */
    Future<byte[]> next() {
        if (!events.isEmpty()) {
            return Future.succeededFuture(piece());
        }
        unsent.release(this);
        if (last) {
            return Future.succeededFuture();
        }
        return watch.next().compose(pulled -> {
            take(pulled);
            return next();
        });
    }

    private void take(WatchEvents pulled) {
        List<byte[]> encoded = unsent.hold(this, pulled.events());
        if (encoded == null) {
            KvorumException full = new KvorumException(
                    FailureCode.OVERLOADED,
                    "The watch was closed because the node's buffer for unread events is full. Resume the watch. If this recurs, increase"
                            + " the node's heap size");
            watch.close();
            take(new WatchEvents(List.of(new WatchEvent.Stale(full)), true));
            return;
        }
        events.addAll(encoded);
        if (pulled.last()) {
            last = true;
            exchange.recordStreamFailure(ServedWatch.failureOrNull(pulled));
        }
    }

    private byte[] piece() {
        if (sent == 0 && events.size() == 1 && events.peek().length <= PIECE_BYTES) {
            return events.remove();
        }
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        while (!events.isEmpty() && piece.size() < PIECE_BYTES) {
            byte[] event = events.peek();
            int length = Math.min(event.length - sent, PIECE_BYTES - piece.size());
            piece.write(event, sent, length);
            sent += length;
            if (sent == event.length) {
                events.remove();
                sent = 0;
            }
        }
        return piece.toByteArray();
    }

    @Override
    public void disconnect() {
        exchange.abort();
        close();
    }

    private void close() {
        last = true;
        events.clear();
        watch.close();
        unsent.release(this);
    }
}
