package io.kvorum.client.watch;

import io.kvorum.client.WatchStream;
import io.vertx.core.Vertx;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open watches of one client, which are closed with the client. Thread-safe. */
public final class OpenWatches {
    private final Set<WatchStream> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Opens a watch. After {@link #close}, the stream is returned already closed. */
    public WatchStream open(Vertx vertx, WatchFailover failover) {
        BufferedWatchStream stream = new BufferedWatchStream(vertx, failover, open::remove);
        stream.closeWithContext();
        // In this order, either close() sees the stream or this method sees that the client is closed.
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
