package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.AttributeKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timeout that closes connections that are idle for too long, or that only trickle a few bytes of a possible
 * request, because each open connection is one fewer for other clients. It checks all connections periodically. Vert.x
 * has its own idle timeout, but that reads the clock on each read and listens for the end of each write, which costs a
 * fortieth of the time of a GET. Used on the connections' event loop.
 */
final class IdleTimeout {
    private static final Logger LOG = LoggerFactory.getLogger(IdleTimeout.class);

    /**
     * The number of consecutive checks without activity that close a connection. A connection may thus stay idle an
     * eighth longer than the timeout.
     */
    private static final int LOOKS = 8;
    /**
     * The minimum progress between two responses. A connection that receives less is also closed, after twice the idle
     * timeout.
     */
    private static final int PIECE_BYTES = 1_024;

    /** The number of checks allowed for that progress. Even the slowest small body and its response take less. */
    private static final int LOOKS_AT_A_PIECE = 2 * LOOKS;

    /** Set while a request waits for events. Its connection then counts as idle only if the client does not read. */
    static final AttributeKey<Boolean> FOLLOWING = AttributeKey.valueOf(IdleTimeout.class, "following");

    private final long silenceMillis;
    private final Scheduler scheduler;
    private final Set<Watched> open = new HashSet<>();
    private boolean looking;

    /** @param silenceMillis how long a connection may be idle */
    IdleTimeout(long silenceMillis, Scheduler scheduler) {
        this.silenceMillis = silenceMillis;
        this.scheduler = scheduler;
    }

    /** Monitors a connection until it is closed, for whatever reason. */
    void add(Channel channel) {
        Watched watched = new Watched();
        channel.pipeline().addFirst(watched);
        open.add(watched);
        channel.closeFuture().addListener(closed -> open.remove(watched));
        lookLater();
    }

    private void lookLater() {
        if (!looking && !open.isEmpty()) {
            looking = true;
            scheduler.after(Math.max(1, silenceMillis / LOOKS), this::look);
        }
    }

    private void look() {
        looking = false;
        for (Watched watched : List.copyOf(open)) {
            if (watched.isSilent()) {
                LOG.debug("Closing an idle or slow connection after {} ms (http.idleTimeoutMs)", silenceMillis);
                watched.close();
            }
        }
        lookLater();
    }

    /** The handler next to the socket, which records one connection's activity. */
    private static final class Watched extends ChannelDuplexHandler {
        private ChannelHandlerContext context;
        private boolean moved = true;
        private boolean progressed = true;
        /** The bytes received toward the minimum progress; 0 after a response, until more arrive. */
        private long piece;

        private long unsent;
        private int quietLooks;
        private int slowLooks;

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
        }

        @Override
        public void channelRead(ChannelHandlerContext read, Object message) {
            moved = true;
            if (piece == 0 || piece >= PIECE_BYTES) {
                progressed = true;
                piece = 0;
            }
            piece += message instanceof ByteBuf bytes ? bytes.readableBytes() : PIECE_BYTES;
            read.fireChannelRead(message);
        }

        @Override
        public void flush(ChannelHandlerContext flushed) {
            moved = true;
            progressed = true;
            piece = 0;
            flushed.flush();
        }

        /**
         * Closes the connection at once. Closing through the channel waits until everything is sent, so a client that
         * never reads would keep its connection forever.
         */
        @SuppressWarnings("FutureReturnValueIgnored") // the close is observed like any other
        void close() {
            context.close();
        }

        /** Whether the connection has timed out. Call it once for each check. */
        boolean isSilent() {
            long before = unsent;
            unsent = unsent();
            boolean alive = unsent != before
                    || (unsent == 0
                            && Boolean.TRUE.equals(
                                    context.channel().attr(FOLLOWING).get()));
            quietLooks = moved || alive ? 0 : quietLooks + 1;
            slowLooks = progressed || alive ? 0 : slowLooks + 1;
            moved = false;
            progressed = false;
            return quietLooks == LOOKS || slowLooks == LOOKS_AT_A_PIECE;
        }

        /** The bytes that the client has not accepted yet. A client that reads a large response slowly is not idle. */
        private long unsent() {
            ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
            return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
        }
    }
}
