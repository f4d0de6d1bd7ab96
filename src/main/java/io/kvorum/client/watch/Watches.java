package io.kvorum.client.watch;

import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.vertx.core.Vertx;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open watches of one client, which end with it. Thread-safe. */
public final class Watches {
    private final Set<WatchStream> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** After {@link #close} the stream has ended from the start. */
    public WatchStream open(Vertx vertx, WatchTransport transport, WatchOptions options) {
        BufferedWatchStream stream =
                new BufferedWatchStream(vertx, new WatchFailover(vertx, transport, options), open::remove);
        stream.closeWithContext();
        // In this order, either close() sees the stream or the stream sees that it is too late.
        open.add(stream);
        if (closed) {
            stream.close();
        }
        return stream;
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        open.forEach(WatchStream::close);
    }
}
