package io.kvorum.http.server;

import io.kvorum.runtime.VertxNetty;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.vertx.core.http.HttpConnection;

/**
 * Makes a connection end with a TCP reset, whoever closes it: also the kernel, for a process that was killed. In HTTP/1.0 a body
 * without a length ends where its connection does, so only a reset tells the reader that it was cut (RFC 9112, section 8).
 */
public final class ResetOnClose extends ChannelOutboundHandlerAdapter {
    private static final int RESET = 0;
    private static final int ORDERLY = -1;

    private final Channel channel;

    private ResetOnClose(Channel channel) {
        this.channel = channel;
    }

    /** Holds until {@link #cancel}. To be called on the connection's event loop. */
    public static ResetOnClose of(HttpConnection connection) {
        ChannelHandlerContext http = VertxNetty.handlerContext(connection);
        ResetOnClose reset = new ResetOnClose(http.channel());
        if (reset.channel.isActive()) {
            reset.channel.config().setOption(ChannelOption.SO_LINGER, RESET);
            http.pipeline().addBefore(http.name(), null, reset);
        }
        return reset;
    }

    /** The kernel has all of the body, so the connection may end as any other does. */
    public void cancel() {
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, ORDERLY);
            channel.pipeline().remove(this);
        }
    }

    /** Closes below TLS, whose {@code close_notify} would tell the reader that nothing is missing. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise tells whoever closes
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.pipeline().firstContext().close(promise);
    }
}
