package io.kvorum.http.server;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.transport.Transport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConnectionsTest {
    /** Not every machine has all of them; each that it has must be told from the others. */
    static List<Transport> transports() {
        return Stream.of(Transport.IO_URING, Transport.EPOLL, Transport.NIO)
                .filter(Transport::available)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void only_a_loop_of_io_uring_gathers_what_is_flushed(Transport transport) {
        Vertx vertx = Vertx.builder().withTransport(transport).build();
        try {
            EventLoop loop = ((ContextInternal) vertx.getOrCreateContext()).nettyEventLoop();
            assertThat(Connections.batchesFlushes(loop)).isEqualTo(transport == Transport.IO_URING);
        } finally {
            await(vertx.close());
        }
    }

    @Test
    void an_answer_with_a_small_body_is_one_piece() {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpResponseEncoder());
        channel.config().setAllocator(new AnswerBuffers(channel.alloc()));
        ByteBuf body = Unpooled.copiedBuffer("x".repeat(700), US_ASCII);
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, body));
        assertThat(channel.outboundMessages()).hasSize(1);
        ByteBuf sent = channel.readOutbound();
        assertThat(sent.toString(US_ASCII)).startsWith("HTTP/1.1 200 OK").endsWith("xxx");
        sent.release();
        channel.finishAndReleaseAll();
    }

    @Test
    void what_was_written_before_a_close_goes_out_before_it() {
        EmbeddedChannel channel = new EmbeddedChannel(new Connections.FlushBeforeClose());
        ChannelFuture written = channel.write("last words");
        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(channel.close().isSuccess()).isTrue();
        assertThat(written.isSuccess()).isTrue();
        assertThat(channel.<String>readOutbound()).isEqualTo("last words");
    }
}
