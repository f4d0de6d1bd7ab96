package example;

import io.vertx.core.Context;
import io.vertx.core.eventbus.Message;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.VertxTracerFactory;
import io.vertx.core.spi.observability.HttpRequest;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.Map;

/** Prints each request that starts a trace. Like an agent, it attaches itself to every Vert.x instance in the process. */
public final class PrintingTracer implements VertxServiceProvider, VertxTracer<Void, Void> {
    @Override
    public void init(VertxBootstrap bootstrap) {
        VertxTracerFactory factory = options -> this;
        factory.init(bootstrap);
    }

    @Override
    public <R> Void receiveRequest(
            Context context,
            SpanKind kind,
            TracingPolicy policy,
            R request,
            String operation,
            Iterable<Map.Entry<String, String>> headers,
            TagExtractor<R> tags) {
        if (policy == TracingPolicy.ALWAYS) {
            System.out.println("span "
                    + (request instanceof Message<?> message ? message.address() : ((HttpRequest) request).uri()));
        }
        return null;
    }
}
