package io.kvorum.client;

import static io.kvorum.testing.Futures.await;

import io.kvorum.failure.FailureCode;
import io.kvorum.request.Attempt;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** A node that speaks the API over HTTP on a free port, and misbehaves when told to. */
public final class FakeHttpNode {
    private final FakeStore store;
    private final HttpServer server;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger healthAsked = new AtomicInteger();
    private final Map<String, Consumer<HttpServerRequest>> routes = new ConcurrentHashMap<>();
    /** Bound and never listening, once this has stopped: the kernel refuses connections to it. */
    private final Socket held = new Socket();

    private volatile BiConsumer<HttpServerRequest, Buffer> override;
    private volatile boolean takesBatches = true;
    private volatile LongSupplier clusterMillis;

    private FakeHttpNode(Vertx vertx, FakeStore store) {
        this.store = store;
        HttpServerOptions options =
                new HttpServerOptions().setHost("127.0.0.1").setPort(0).setMaxHeaderSize(16384);
        this.server = await(
                vertx.createHttpServer(options).requestHandler(this::handle).listen());
    }

    public static FakeHttpNode start(Vertx vertx) {
        return new FakeHttpNode(vertx, new FakeStore());
    }

    /** {@code host:port}. */
    public String endpoint() {
        return "127.0.0.1:" + server.actualPort();
    }

    public FakeStore store() {
        return store;
    }

    /** The last key request as the node understood it. */
    public JsonObject lastRequest() {
        return store.lastRequest;
    }

    /** Stores text without a request. */
    public void store(String key, String text) {
        FakeStore.Reply unused = store.put(new JsonObject().put("key", key).put("value", text));
    }

    /** Leaves concurrent values at a key. */
    public void conflict(String key) {
        store.conflict(key);
    }

    /** {@code METHOD uri} of every request that arrived, but for questions whether the node lives. */
    public List<String> requests() {
        return requests;
    }

    /** How often somebody asked whether the node lives. */
    public int healthAsked() {
        return healthAsked.get();
    }

    /** Answers every request this way from now on; null ends it. */
    public void override(Consumer<HttpServerRequest> answer) {
        override = answer == null ? null : (request, body) -> answer.accept(request);
    }

    /** As {@link #override}, for an answer that depends on the body. */
    public void overrideWithBody(BiConsumer<HttpServerRequest, Buffer> answer) {
        override = answer;
    }

    /** Never answers, from now on. */
    public void fallSilent() {
        override = (request, body) -> {};
    }

    /** Fails every request with this code, from now on. */
    public void failWith(FailureCode code) {
        override = (request, body) -> request.response()
                .setStatusCode(code.status())
                .putHeader("Content-Type", "application/problem+json")
                .end(FakeStore.problem(code).encode());
    }

    /** Answers {@code METHOD path} with this JSON. */
    public void route(String methodAndPath, int status, JsonObject answer) {
        routes.put(
                methodAndPath,
                request -> request.response().setStatusCode(status).end(answer.encode()));
    }

    /** Answers {@code METHOD path} with one after another, and then with the last for ever. */
    public void routeInTurn(String methodAndPath, JsonObject... answers) {
        AtomicInteger asked = new AtomicInteger();
        routes.put(methodAndPath, request -> {
            JsonObject next = answers[Math.min(asked.getAndIncrement(), answers.length - 1)];
            request.response().end(next.encode());
        });
    }

    /** Answers whoever asks whether the node lives. */
    public void healthAnswers(Consumer<HttpServerRequest> answer) {
        routes.put("GET /health/live", answer);
    }

    /** Answers {@code METHOD path} with this text. */
    void route(String methodAndPath, String text) {
        routes.put(methodAndPath, request -> request.response().end(text));
    }

    /** Stops listening, drops every connection and keeps the port, so that nobody else can answer at it. */
    public void stop() {
        int port = server.actualPort();
        await(server.close());
        Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> holds(port));
    }

    private boolean holds(int port) {
        try {
            held.setReuseAddress(true);
            held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reports the cluster's time in each response from now on, so that clients give their writes ids and may repeat them. */
    public void reportTime(LongSupplier millis) {
        clusterMillis = millis;
    }

    private void handle(HttpServerRequest request) {
        if (clusterMillis != null) {
            request.response().putHeader(Attempt.TIME_HEADER, Long.toString(clusterMillis.getAsLong()));
        }
        if (request.uri().equals("/health/live")) {
            healthAsked.incrementAndGet();
        } else {
            requests.add(request.method() + " " + request.uri());
        }
        if (override != null) {
            request.body().onSuccess(body -> override.accept(request, body));
        } else if (request.path().equals("/kv") && request.method().equals(HttpMethod.POST)) {
            request.body().onSuccess(body -> batch(request, body));
        } else if (request.path().equals("/kv")) {
            JsonObject understood = new JsonObject();
            request.params().forEach((name, value) -> understood.put(name, parameter(name, value)));
            answer(request, store.list(understood));
        } else if (request.uri().startsWith("/kv/")) {
            request.body().onSuccess(body -> key(request, body));
        } else {
            Consumer<HttpServerRequest> route = routes.get(request.method() + " " + request.uri());
            if (route == null) {
                answer(request, new FakeStore.Reply(404, FakeStore.problem(FailureCode.NO_SUCH_ROUTE)));
            } else {
                request.body().onSuccess(body -> {
                    if (request.method().equals(HttpMethod.POST)) {
                        store.lastRequest = body.toJsonObject();
                    }
                    route.accept(request);
                });
            }
        }
    }

    /** Refuses batches, as a proxy may. */
    public void refuseBatches() {
        takesBatches = false;
    }

    private void batch(HttpServerRequest request, Buffer body) {
        if (!takesBatches) {
            answer(request, new FakeStore.Reply(404, FakeStore.problem(FailureCode.NO_SUCH_ROUTE)));
            return;
        }
        List<JsonObject> answers =
                store.batch(body.toString().lines().map(JsonObject::new).toList());
        if (answers != null) {
            request.response().end(answers.stream().map(JsonObject::encode).collect(Collectors.joining("\n")));
        }
    }

    private void key(HttpServerRequest request, Buffer body) {
        String rawPath = request.uri().replaceFirst("\\?.*$", "");
        JsonObject understood = new JsonObject().put("key", decode(rawPath.substring("/kv/".length())));
        request.params().forEach((name, value) -> understood.put(name, parameter(name, value)));
        String context = request.getHeader("X-Kvorum-Context");
        if (context != null) {
            understood.put("context", context);
        }
        String type = request.getHeader("Content-Type");
        if (body.length() > 0 && "application/json".equals(type)) {
            understood.mergeIn(body.toJsonObject());
        } else if (request.method().equals(HttpMethod.PUT)) {
            understood
                    .put("valueBase64", Base64.getEncoder().encodeToString(body.getBytes()))
                    .put("contentType", type);
        }
        answer(
                request,
                switch (request.method().name()) {
                    case "GET" -> store.get(understood);
                    case "PUT" -> store.put(understood);
                    case "PATCH" -> store.expire(understood);
                    default -> store.delete(understood);
                });
    }

    private static Object parameter(String name, String value) {
        return switch (name) {
            case "timeoutMs", "limit" -> Integer.valueOf(value);
            case "returnBody", "values", "count" -> Boolean.valueOf(value);
            default -> value;
        };
    }

    private static void answer(HttpServerRequest request, FakeStore.Reply reply) {
        if (reply != null) {
            request.response().setStatusCode(reply.status()).end(reply.json().encode());
        }
    }

    /** Percent-decodes once and takes everything else as it is, as the real node does. */
    private static String decode(String raw) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < raw.length(); i++) {
            if (raw.charAt(i) == '%') {
                bytes.write(Integer.parseInt(raw.substring(i + 1, i + 3), 16));
                i += 2;
            } else {
                bytes.write(raw.charAt(i));
            }
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
