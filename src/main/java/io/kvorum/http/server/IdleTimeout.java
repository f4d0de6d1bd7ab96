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
 * Closes connections on which nothing came or went for too long, or only a few bytes of what will perhaps be a request: each that
 * is open is missing to others. It looks at all of them now and then; Vert.x can do this too,
 * by taking the time at each read and listening to the end of each write, which is a fortieth of the time of a GET. Used on
 * the connections' event loop.
 */
final class IdleTimeout {
    private static final Logger LOG = LoggerFactory.getLogger(IdleTimeout.class);

    /** Looks in a row at which nothing has moved; so a connection may be silent for an eighth longer. */
    private static final int LOOKS = 8;
    /** A connection on which less than this comes between two answers is closed too, after twice the time of a silent one. */
    private static final int PIECE_BYTES = 1_024;

    /** The slowest small body and its answer take less. */
    private static final int LOOKS_AT_A_PIECE = 2 * LOOKS;

    /** Set while a request waits for events. Its connection then counts as silent only if the client does not read. */
    static final AttributeKey<Boolean> FOLLOWING = AttributeKey.valueOf(IdleTimeout.class, "following");

    private final long silenceMillis;
    private final Scheduler scheduler;
    private final Set<Watched> open = new HashSet<>();
    private boolean looking;

    /** @param silenceMillis for how long a connection may be silent */
    IdleTimeout(long silenceMillis, Scheduler scheduler) {
        this.silenceMillis = silenceMillis;
        this.scheduler = scheduler;
    }

    /** Watches a connection until it is closed, by whomever. */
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

    /** The handler next to the socket. */
    private static final class Watched extends ChannelDuplexHandler {
        private ChannelHandlerContext context;
        private boolean moved = true;
        private boolean progressed = true;
        /** Bytes of the present piece; 0 before the first after an answer. */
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

        /** At once: a close by way of the channel waits until all is sent, and who reads nothing would be kept for ever. */
        @SuppressWarnings("FutureReturnValueIgnored") // its end is heard of as that of any other
        void close() {
            context.close();
        }

        /** To be asked at each look. */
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

        /** Bytes that the other side did not take yet: whoever reads a large answer slowly is not silent. */
        private long unsent() {
            ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
            return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
        }
    }
}
