package io.kvorum.http;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerResponse;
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

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final byte[] REQUEST =
            "GET / HTTP/1.1\r\nHost: kvorum\r\nConnection: close\r\n\r\n".getBytes(US_ASCII);

    @Test
    void small_parts_share_a_write_with_one_large_part(Vertx vertx) throws IOException {
        byte[] small = {'s'};
        byte[] large = "l".repeat(0x20000).getBytes(US_ASCII);
        HttpServer server = serve(vertx, response -> BodyParts.send(response, List.of(small, large, small, large)));
        try (Socket client = new Socket(LOOPBACK, server.actualPort())) {
            client.getOutputStream().write(REQUEST);
            String response = new String(client.getInputStream().readAllBytes(), US_ASCII);

            assertThat(response.lines().filter(line -> line.matches("\\d+")))
                    .as("the hexadecimal sizes of the chunks")
                    .containsExactly("20002", "20000", "0");
        }
    }

    /** The memory of a response is given back only when its sending has ended. */
    @Test
    void sending_ends_when_a_client_that_does_not_read_disconnects(Vertx vertx) throws IOException {
        Promise<Future<Void>> begun = Promise.promise();
        HttpServer server = serve(vertx, response -> begun.complete(BodyParts.send(response, PARTS)));
        Future<Void> sent;
        try (Socket client = new Socket(LOOPBACK, server.actualPort())) {
            client.getOutputStream().write(REQUEST);
            sent = await(begun.future());
            assertThat(sent.isComplete()).isFalse();
        }

        await(sent.otherwiseEmpty());

        assertThat(sent.failed()).isTrue();
    }

    private static HttpServer serve(Vertx vertx, Handler<HttpServerResponse> respond) {
        return await(vertx.createHttpServer()
                .requestHandler(request -> respond.handle(request.response().setChunked(true)))
                .listen(0, LOOPBACK.getHostAddress()));
    }
}
