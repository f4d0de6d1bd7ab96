package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.kvorum.runtime.VertxNetty;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.vertx.core.http.HttpConnection;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of one server. This class counts them, rejects those beyond the node's limit, and tunes their
 * pipelines so that writing a response is cheap. Used on the server's event loop.
 */
public final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final ServerLoad load;
    private final ReservedConnections reserved;
    private final IdleTimeout idleTimeout;
    /** The allocator shared by all connections, created with the first one. */
    private AnswerBuffers buffers;

    /**
     * @param idleMillis how long a connection may be idle
     * @param reservedIdleMillis how long a connection beyond the limit may be idle
     */
    public Connections(ServerLoad load, long idleMillis, long reservedIdleMillis, Scheduler scheduler) {
        this.load = load;
        this.reserved = new ReservedConnections(load.limits().open(), reservedIdleMillis, scheduler);
        this.idleTimeout = new IdleTimeout(idleMillis, scheduler);
    }

    /** The connections beyond the limit. */
    public ReservedConnections reserved() {
        return reserved;
    }

    /**
     * Registers a new connection. Call it before anything is read.
     *
     * @param channelInitializer adds the handlers between HTTP and the socket; see {@link TlsPort#receive}
     */
    public void opened(HttpConnection connection, Consumer<Channel> channelInitializer) {
        int open = load.connectionOpened();
        ConnectionLimits limits = load.limits();
        connection.closeHandler(closed -> {
            load.connectionClosed();
            reserved.closed(connection);
        });
        connection.exceptionHandler(failure -> LOG.debug("A connection failed", failure));
        if (open > limits.open() + limits.reserved()) {
            LOG.debug("Rejecting a connection: {} connections are already open (limits.connections)", open - 1);
            connection.close();
            return;
        }
        if (open > limits.open()) {
            reserved.add(connection);
        }
        Channel channel = VertxNetty.handlerContext(connection).channel();
        if (buffers == null) {
            load.acceptedBy(channel.parent());
            buffers = new AnswerBuffers(channel.alloc());
        }
        channel.config().setAllocator(buffers);
        configurePipeline(channel.pipeline(), channelInitializer);
        idleTimeout.add(channel);
    }

    /** Resets the idle timeout of a connection whose request is in progress although no bytes are moving. */
    public static void keepOpen(HttpConnection connection) {
        // The idle timeout counts any flush as activity, even an empty one.
        VertxNetty.handlerContext(connection).channel().flush();
    }

    /** Marks whether the request on a connection is waiting for events, which may take longer than the idle timeout. */
    public static void setFollowing(HttpConnection connection, boolean following) {
        VertxNetty.handlerContext(connection)
                .channel()
                .attr(IdleTimeout.FOLLOWING)
                .set(following);
    }

    /**
     * Closes a connection at once. An orderly close would wait until the client has read everything that was written.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the close is observed like any other
    public static void abort(HttpConnection connection) {
        ChannelHandlerContext first =
                VertxNetty.handlerContext(connection).pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    private static void configurePipeline(ChannelPipeline pipeline, Consumer<Channel> channelInitializer) {
        pipeline.addFirst(new FlushBeforeClose());
        channelInitializer.accept(pipeline.channel());
        if (pipeline.get(ChunkedWriteHandler.class) != null) {
            // This handler only serves to send files, which the API never does.
            pipeline.remove(ChunkedWriteHandler.class);
        }
        if (!batchesFlushes(pipeline.channel().eventLoop())) {
            // Responses that become ready in one loop turn, such as those to all writes of one fsync, are flushed
            // together at its end. A client with many connections then wakes once instead of once for each.
            pipeline.addFirst(new FlushConsolidationHandler(
                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        }
    }

    /**
     * A handler that flushes pending writes before a close. Vert.x flushes only when a read is complete, but closes the
     * connection in the middle of a read if part of a body is not valid HTTP.
     */
    static final class FlushBeforeClose extends ChannelOutboundHandlerAdapter {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the promise notifies the caller
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            context.flush();
            context.close(promise);
        }
    }

    /** Whether a loop already defers flushed writes to the end of its turn, which only the io_uring loop does. */
    static boolean batchesFlushes(EventLoop loop) {
        return loop instanceof IoEventLoop io && io.isIoType(IoUringIoHandler.class);
    }
}
