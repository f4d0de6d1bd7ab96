package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.VertxException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BodyStreamTest {
    /** Vert.x can fail a write in this way before the response says that it is closed. */
    @Test
    void a_write_to_a_closed_connection_is_no_fault_of_the_node() {
        HttpServerResponse response = answering(
                HttpServerResponse.class,
                Map.of("write", Future.failedFuture(new VertxException("Connection was closed"))));
        HttpServerRequest request =
                answering(HttpServerRequest.class, Map.of("response", response, "version", HttpVersion.HTTP_1_1));

        Future<Void> sent = new BodyStream(request, null, null, false, Future::succeededFuture).send(new byte[1]);

        assertThat(sent.cause()).isInstanceOf(IOException.class);
    }

    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.get(method.getName())));
    }
}
