package io.kvorum.http.server;

import io.kvorum.runtime.VertxNetty;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.vertx.core.http.HttpConnection;

/**
 * A handler that makes a connection end with a TCP reset however it is closed, even by the kernel after the process was
 * killed. In HTTP/1.0 a body without a length ends with its connection, so only a reset tells the client that the body
 * was truncated (RFC 9112, section 8).
 */
public final class ResetOnClose extends ChannelOutboundHandlerAdapter {
    private static final int RESET = 0;
    private static final int ORDERLY = -1;

    private final Channel channel;

    private ResetOnClose(Channel channel) {
        this.channel = channel;
    }

    /** Arms the reset until {@link #cancel}. Call it on the connection's event loop. */
    public static ResetOnClose of(HttpConnection connection) {
        ChannelHandlerContext http = VertxNetty.handlerContext(connection);
        ResetOnClose reset = new ResetOnClose(http.channel());
        if (reset.channel.isActive()) {
            reset.channel.config().setOption(ChannelOption.SO_LINGER, RESET);
            http.pipeline().addBefore(http.name(), null, reset);
        }
        return reset;
    }

    /** Restores the orderly close. Call it once the kernel has the whole body. */
    public void cancel() {
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, ORDERLY);
            channel.pipeline().remove(this);
        }
    }

    /** Closes below TLS, whose {@code close_notify} would tell the reader that nothing is missing. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise notifies the caller
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.pipeline().firstContext().close(promise);
    }
}
