package io.kvorum.runtime;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.List;

/** The Netty objects behind those of Vert.x. Only its internal API exposes them, and any release may change that. */
public final class VertxNetty {
    private VertxNetty() {}

    public static EventLoopGroup eventLoops(Vertx vertx) {
        return ((VertxInternal) vertx).nettyEventLoopGroup();
    }

    public static EventLoop eventLoop(Context context) {
        return ((ContextInternal) context).nettyEventLoop();
    }

    /** The place of Vert.x's handler in the pipeline of a connection that a server accepted. */
    public static ChannelHandlerContext handlerContext(HttpConnection connection) {
        return ((HttpServerConnection) connection).channelHandlerContext();
    }

    /** Closes a connection at once. Vert.x's own close first waits until all that was written has been sent. */
    @SuppressWarnings("FutureReturnValueIgnored") // a connection that fails to close is gone too
    public static void abort(HttpConnection connection) {
        ((ConnectionBase) connection).channelHandlerContext().close();
    }

    /** A buffer that shares the bytes instead of copying them, so they must not change afterwards. */
    public static Buffer wrap(byte[] bytes, int offset, int length) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes, offset, length));
    }

    /** A buffer that concatenates several arrays without copying them. */
    public static Buffer wrap(List<byte[]> parts) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(parts.toArray(byte[][]::new)));
    }
}
