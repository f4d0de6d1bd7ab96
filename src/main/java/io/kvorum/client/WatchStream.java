package io.kvorum.client;

import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;

/**
 * The events of a watch. If its node fails or is silent for 15 seconds, the stream emits {@code STALE}, resumes on
 * another node, and reports what changed in the meantime. A paused stream does not read from its node, so a slow
 * consumer misses intermediate states instead of using memory.
 *
 * <p>The watch starts when a {@link #handler} is set. Methods may be called from any thread, and handlers run on the
 * Vert.x context that created the stream.
 */
public interface WatchStream extends ReadStream<WatchEvent> {
    @Override
    WatchStream handler(Handler<WatchEvent> each);

    /**
     * Sets the handler that is called once when the stream or its client is closed. It is not called after a failure.
     */
    @Override
    WatchStream endHandler(Handler<Void> end);

    /**
     * Sets the handler that receives a {@link KvClientException} on a permanent failure, such as a missing permission.
     * This ends the stream.
     */
    @Override
    WatchStream exceptionHandler(Handler<Throwable> failed);

    @Override
    WatchStream pause();

    @Override
    WatchStream resume();

    @Override
    WatchStream fetch(long amount);

    /** Ends the watch and discards undelivered events. Closing again has no effect. */
    void close();
}
