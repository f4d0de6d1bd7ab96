package io.kvorum.http.server;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class ResetOnCloseTest {

    @Test
    void tls_says_that_nothing_is_missing_only_once_the_reset_is_cancelled(@TempDir Path directory, Vertx vertx)
            throws Exception {
        TestAuthority authority = new TestAuthority(directory);
        HttpServerOptions tls = new HttpServerOptions()
                .setSsl(true)
                .setKeyCertOptions(
                        KeyCertOptions.wrap(authority.node("node1").bundle().toKeyManagerFactory()));
        HttpServer server = await(vertx.createHttpServer(tls)
                .requestHandler(request -> {
                    ResetOnClose reset = ResetOnClose.of(request.connection());
                    request.response().setChunked(true).write("line\n").onComplete(written -> {
                        if (request.path().equals("/whole")) {
                            reset.cancel();
                        }
                        request.connection().close();
                    });
                })
                .listen(0, "127.0.0.1"));

        assertThat(read(authority, server, "/whole")).endsWith("line\n");
        assertThatThrownBy(() -> read(authority, server, "/cut")).hasMessageContaining("reset");
    }

    private static String read(TestAuthority authority, HttpServer server, String path) throws IOException {
        try (Socket socket =
                authority.clientContext(null).getSocketFactory().createSocket("127.0.0.1", server.actualPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
