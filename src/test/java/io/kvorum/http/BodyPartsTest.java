package io.kvorum.http;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class BodyPartsTest {
    /** Far more than the socket's buffers and the write queue hold. */
    private static final List<byte[]> PARTS = Collections.nCopies(100, new byte[1 << 20]);

    /** The memory of a response is given back only when its sending has ended. */
    @Test
    void sending_ends_when_a_client_that_does_not_read_disconnects(Vertx vertx) throws IOException {
        Promise<Future<Void>> begun = Promise.promise();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        HttpServer server = await(vertx.createHttpServer()
                .requestHandler(request ->
                        begun.complete(BodyParts.send(request.response().setChunked(true), PARTS)))
                .listen(0, loopback.getHostAddress()));
        Future<Void> sent;
        try (Socket client = new Socket(loopback, server.actualPort())) {
            client.getOutputStream().write("GET / HTTP/1.1\r\nHost: kvorum\r\n\r\n".getBytes(US_ASCII));
            sent = await(begun.future());
            assertThat(sent.isComplete()).isFalse();
        }

        await(sent.otherwiseEmpty());

        assertThat(sent.failed()).isTrue();
    }
}
