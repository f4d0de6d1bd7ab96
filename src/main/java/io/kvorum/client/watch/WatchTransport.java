package io.kvorum.client.watch;

import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** The port through which a watch reaches nodes, over HTTP or the event bus. */
public interface WatchTransport {
    /**
     * How long a connection may deliver nothing: three times the interval at which a node sends {@code synced} or
     * {@code stale}.
     */
    Duration SILENCE = Duration.ofSeconds(15);

    /** Returns the nodes to try for this watch, best first. */
    List<Node> nodes(WatchOptions watch);

    /**
     * Records that a node has rejected the access token, and returns whether the next connection may have a different
     * one.
     */
    boolean renewToken();

    /** A node or endpoint that serves watches. */
    interface Node {
        /** Creates a connection, which sends nothing before its first {@link Connection#next}. */
        Connection connection(WatchOptions options);
    }

    /** The connection of a watch to one node. It is confined to the context of its first call. */
    interface Connection {
        /**
         * Returns the next events, possibly none. Only one call may be pending at a time.
         *
         * @return fails with a {@link KvClientException} when the connection has ended or has delivered nothing for too
         *     long. An {@link UnavailableException} is transient
         */
        Future<List<WatchEvent>> next();

        /** Ends the watch at the node. A pending {@link #next} may never complete. */
        void close();
    }
}
