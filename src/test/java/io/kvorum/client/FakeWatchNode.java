package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A node that holds every read and watch until the test answers it. It acknowledges writes at once. */
public final class FakeWatchNode {
    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private final HttpServer server;

    public FakeWatchNode(Vertx vertx) {
        this(vertx, new HttpServerOptions());
    }

    public FakeWatchNode(Vertx vertx, HttpServerOptions options) {
        server = await(vertx.createHttpServer(options.setAcceptBacklog(2000))
                .requestHandler(request -> {
                    if (request.method().equals(HttpMethod.GET)
                            && request.path().startsWith("/kv")) {
                        calls.add(new Call(request));
                    } else {
                        request.response().end("{\"key\":\"written\"}");
                    }
                })
                .listen(0, "127.0.0.1"));
    }

    public String endpoint() {
        return "127.0.0.1:" + server.actualPort();
    }

    public Call next() {
        return take(calls);
    }

    public boolean isIdle() {
        return calls.isEmpty();
    }

    static <T> T take(BlockingQueue<T> queue) {
        try {
            T next = queue.poll(30, TimeUnit.SECONDS);
            assertThat(next).as("what was to come next").isNotNull();
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** One request, and the way to answer it. */
    public static final class Call {
        private final HttpServerRequest request;
        private final Promise<Void> hungUp = Promise.promise();

        private Call(HttpServerRequest request) {
            this.request = request;
            request.connection().closeHandler(hungUp::tryComplete);
        }

        public String uri() {
            return request.uri();
        }

        public String header(String name) {
            return request.getHeader(name);
        }

        public String parameter(String name) {
            return request.getParam(name);
        }

        /** Completes when the text has left for the client. */
        public Future<Void> write(String text) {
            if (!request.response().headWritten()) {
                request.response().setChunked(true).putHeader("Content-Type", "text/event-stream");
            }
            return request.response().write(text);
        }

        /** Sends an event without an id. */
        public Call event(String name, JsonObject data) {
            return raw("event: " + name + "\ndata: " + data.encode() + "\n\n");
        }

        public Call raw(String text) {
            await(write(text));
            return this;
        }

        public Call put(String key, String etag, String value) {
            return event("put", JsonObject.of("key", key, "etag", etag, "bytes", value.length(), "value", value));
        }

        public Call delete(String key) {
            return event("delete", JsonObject.of("key", key));
        }

        public Call resync(String id) {
            return raw("event: resync\nid: " + id + "\ndata: {}\n\n");
        }

        public Call synced(String id) {
            return raw("event: synced\nid: " + id + "\ndata: {\"id\":\"" + id + "\"}\n\n");
        }

        public Call stale(FailureCode code) {
            return event("stale", FakeStore.problem(code));
        }

        public void error(FailureCode code) {
            event("error", FakeStore.problem(code));
        }

        public void end() {
            request.response().end();
        }

        public void breakOff() {
            request.response().reset();
        }

        public void answer(int status, String etag, String body) {
            if (etag != null) {
                request.response().putHeader("ETag", "\"" + etag + "\"");
            }
            request.response().setStatusCode(status).end(body);
        }

        public void refuse(FailureCode code) {
            answer(code.status(), null, FakeStore.problem(code).encode());
        }

        public void awaitHangUp() {
            await(hungUp.future());
        }
    }
}
