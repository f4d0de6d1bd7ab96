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
 * The open connections of one server: counts them, turns away those that are too many for the node, and sees to it that an answer
 * costs little on its way to the socket. Used on the server's event loop.
 */
public final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final ServerLoad load;
    private final ReservedConnections reserved;
    private final IdleTimeout silence;
    /** Made with the first connection, for all. */
    private AnswerBuffers buffers;

    /**
     * @param idleMillis for how long one may be silent
     * @param patienceMillis for how long one beyond the limit may
     */
    public Connections(ServerLoad load, long idleMillis, long patienceMillis, Scheduler scheduler) {
        this.load = load;
        this.reserved = new ReservedConnections(load.limits().open(), patienceMillis, scheduler);
        this.silence = new IdleTimeout(idleMillis, scheduler);
    }

    /** Those beyond the limit. */
    public ReservedConnections reserved() {
        return reserved;
    }

    /**
     * To be told of each before anything is read.
     *
     * @param below adds what lies between HTTP and the socket, see {@link TlsPort#receive}
     */
    public void opened(HttpConnection connection, Consumer<Channel> below) {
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
        arrange(channel.pipeline(), below);
        silence.add(channel);
    }

    /** Something is under way on a connection, although nothing moves: for now it does not count as silent. */
    public static void keepOpen(HttpConnection connection) {
        // A flush is what is watched, of nothing too.
        VertxNetty.handlerContext(connection).channel().flush();
    }

    /** Says whether the request on a connection waits for events, which may take longer than a connection may be silent. */
    public static void setFollowing(HttpConnection connection, boolean following) {
        VertxNetty.handlerContext(connection)
                .channel()
                .attr(IdleTimeout.FOLLOWING)
                .set(following);
    }

    /** Closes a connection at once. An orderly close waits until the other side has read all that was written. */
    @SuppressWarnings("FutureReturnValueIgnored") // its end is heard of as that of any other
    public static void abort(HttpConnection connection) {
        ChannelHandlerContext first =
                VertxNetty.handlerContext(connection).pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    private static void arrange(ChannelPipeline pipeline, Consumer<Channel> below) {
        pipeline.addFirst(new LastWords());
        below.accept(pipeline.channel());
        if (pipeline.get(ChunkedWriteHandler.class) != null) {
            // It sends files, and there are none here.
            pipeline.remove(ChunkedWriteHandler.class);
        }
        if (!gathers(pipeline.channel().eventLoop())) {
            // Answers that become known in one turn of the loop, as those to all writes of one fsync do, leave at
            // its end in a row: a client with many connections then wakes once and not for each.
            pipeline.addFirst(new FlushConsolidationHandler(
                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        }
    }

    /**
     * What was written before a close goes out before it. Vert.x flushes when a read is over, and hangs up in the middle of one
     * when a part of a body is no valid HTTP.
     */
    static final class LastWords extends ChannelOutboundHandlerAdapter {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the promise tells whoever closes
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            context.flush();
            context.close(promise);
        }
    }

    /** Whether a loop hands to the kernel what was flushed when its turn ends anyway; only that of io_uring does. */
    static boolean gathers(EventLoop loop) {
        return loop instanceof IoEventLoop io && io.isIoType(IoUringIoHandler.class);
    }
}
