package io.kvorum.client.watch;

import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** What a watch needs of HTTP or of the event bus. */
public interface WatchTransport {
    /** Three times as long as a node takes from one {@code synced} or {@code stale} to the next. */
    Duration SILENCE = Duration.ofSeconds(15);

    /** The nodes to try, the most promising first. */
    List<Node> nodes();

    /** A node has refused the token. Returns whether the next connection may bring another. */
    boolean renewToken();

    /** One place that serves watches. */
    interface Node {
        /** Sends nothing before the connection's first {@link Connection#next}. */
        Connection connection(WatchOptions options);
    }

    /** A watch at one node. It belongs to the context of its first call. */
    interface Connection {
        /**
         * The next events, perhaps none. One call at a time.
         *
         * @return fails with a {@link KvClientException} when the connection is over, also after too long a silence. An {@link
         *     UnavailableException} is passing
         */
        Future<List<WatchEvent>> next();

        /** Frees the node of the watch. A pending {@link #next} may never complete. */
        void close();
    }
}
