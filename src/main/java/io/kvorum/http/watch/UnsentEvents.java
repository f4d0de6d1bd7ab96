package io.kvorum.http.watch;

import io.kvorum.port.Clock;
import io.kvorum.request.WatchEvent;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The buffer of encoded events that streams have yet to send. The followers of a prefix receive the same event objects,
 * so each event is encoded and stored once. When the events use too much memory, the readers that have been slow for
 * longest are disconnected. This memory is separate from that of requests, so no reader can cause a write to be
 * refused. Used on one event loop.
 */
public final class UnsentEvents {
    /** A reader is slow when it has not taken the events of one pull after this time. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier limit;
    private final Clock clock;
    private final IdentityHashMap<WatchEvent, Encoded> encoded = new IdentityHashMap<>();
    /** The events that each reader holds, starting with the reader that has held its events longest. */
    private final Map<Reader, Held> held = new LinkedHashMap<>();

    private long bytes;

    /** A stream that holds events. */
    interface Reader {
        /** Closes the stream at once. */
        void disconnect();
    }

    private record Held(List<WatchEvent> events, long sinceNanos) {}

    private static final class Encoded {
        private final byte[] bytes;
        private int readers;

        Encoded(WatchEvent event) {
            this.bytes = ServerSentEvents.encode(event);
        }
    }

    /**
     * @param limit supplies the current limit for all events together, in bytes; a single reader's events may exceed it
     */
    public UnsentEvents(LongSupplier limit, Clock clock) {
        this.limit = limit;
        this.clock = clock;
    }

    /**
     * Encodes the events, and keeps them until {@link #release}. The reader must hold no other events.
     *
     * @return the encoded events; null if there is not enough memory for them
     */
    List<byte[]> hold(Reader reader, List<WatchEvent> events) {
        long before = bytes;
        List<byte[]> parts = events.stream().map(this::share).toList();
        long added = bytes - before;
        held.put(reader, new Held(events, clock.nanoTime()));
        // What fits into one write is never refused: the socket takes it at once unless its reader is slow.
        if (added > 0 && !makeRoom() && added > EventStream.PIECE_BYTES) {
            release(reader);
            return null;
        }
        return parts;
    }

    private byte[] share(WatchEvent event) {
        Encoded shared = encoded.computeIfAbsent(event, Encoded::new);
        if (shared.readers++ == 0) {
            bytes += shared.bytes.length;
        }
        return shared.bytes;
    }

    private boolean makeRoom() {
        while (held.size() > 1 && bytes > limit.getAsLong()) {
            Reader oldest = held.keySet().iterator().next();
            if (clock.nanoTime() - held.get(oldest).sinceNanos() < SLOW_NANOS) {
                return false;
            }
            release(oldest);
            oldest.disconnect();
        }
        return true;
    }

    /** Releases the events that a reader holds, if any. */
    void release(Reader reader) {
        Held released = held.remove(reader);
        if (released == null) {
            return;
        }
        for (WatchEvent event : released.events()) {
            Encoded shared = encoded.get(event);
            if (--shared.readers == 0) {
                encoded.remove(event);
                bytes -= shared.bytes.length;
            }
        }
    }
}
