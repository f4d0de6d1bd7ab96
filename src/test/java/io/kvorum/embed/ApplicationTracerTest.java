package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvMirror;
import io.kvorum.client.PutOptions;
import io.kvorum.config.DeploymentConfig;
import io.kvorum.testing.FreePorts;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.spi.observability.HttpRequest;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.ext.web.client.WebClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationTracerTest {
    private final Set<String> spans = ConcurrentHashMap.newKeySet();
    private final Vertx vertx =
            Vertx.builder().withTracer(options -> new Tracer()).build();

    /** Assumes the worst: that every sender is inside a trace. */
    private final class Tracer implements VertxTracer<Object, Object> {
        @Override
        public <R> Object sendRequest(
                Context context,
                SpanKind kind,
                TracingPolicy policy,
                R request,
                String operation,
                BiConsumer<String, String> headers,
                TagExtractor<R> tags) {
            // Vert.x reports a reply here only if its request had no span, and then the reply has no parent.
            boolean isReply =
                    request instanceof Message<?> message && message.address().startsWith("__vertx.reply.");
            if (policy == TracingPolicy.IGNORE || isReply) {
                return null;
            }
            headers.accept("trace", "1");
            return span("to ", request);
        }

        @Override
        public <R> Object receiveRequest(
                Context context,
                SpanKind kind,
                TracingPolicy policy,
                R request,
                String operation,
                Iterable<Map.Entry<String, String>> headers,
                TagExtractor<R> tags) {
            boolean hasParent = StreamSupport.stream(headers.spliterator(), false)
                    .anyMatch(header -> header.getKey().equals("trace"));
            return policy == TracingPolicy.ALWAYS || (policy == TracingPolicy.PROPAGATE && hasParent)
                    ? span("at ", request)
                    : null;
        }

        private Object span(String side, Object request) {
            String name =
                    side + (request instanceof Message<?> message ? message.address() : ((HttpRequest) request).uri());
            spans.add(name);
            return name;
        }
    }

    @AfterEach
    void close() {
        await(vertx.close());
    }

    @Test
    void of_all_that_three_nodes_do_only_the_applications_calls_make_spans(@TempDir Path directory) {
        List<Integer> ports = FreePorts.allocate(3);
        String peers =
                "n0=127.0.0.1:%d,n1=127.0.0.1:%d,n2=127.0.0.1:%d".formatted(ports.get(0), ports.get(1), ports.get(2));
        for (int i = 0; i < 3; i++) {
            var settings = Verticles.settings("n" + i, directory.resolve("n" + i))
                    .put("http.port", ports.get(i))
                    .put("cluster.peers", peers);
            await(EmbeddedKvorum.start(vertx, DeploymentConfig.read(settings)));
        }
        KvClient client = KvClient.eventBus(vertx, "n0");

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> await(client.put("k", Value.text("v"), PutOptions.DEFAULT.w("all"))));
        KvMirror mirror = client.mirror("k");
        await(mirror.ready());
        WebClient web = WebClient.create(vertx);
        await(web.get(ports.get(1), "127.0.0.1", "/kv/k").send());
        web.close();

        assertThat(spans)
                .containsOnly(
                        "to kvorum.n0.kv.put",
                        "at kvorum.n0.kv.put",
                        "to kvorum.n0.kv.watch",
                        "at kvorum.n0.kv.watch",
                        "to /kv/k",
                        "at /kv/k");
        mirror.close();
    }
}
