package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.transport.HttpTransport;
import io.kvorum.client.watch.BufferedWatchStream;
import io.kvorum.client.watch.HttpWatch;
import io.kvorum.client.watch.WatchFailover;
import io.kvorum.testing.FakeNameServer;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsLoopbackAliases
@Tag("long")
class MovedNodeTest {
    private volatile boolean silent;

    @Test
    void a_watch_and_calls_leave_a_silent_address_when_their_name_moves() {
        try (FakeNameServer dns = new FakeNameServer()) {
            int port = serve(dns.vertx(), "127.0.0.8", 0, "old");
            serve(dns.vertx(), "127.0.0.9", port, "new");
            dns.set("kv.test", "127.0.0.8");
            HttpTransport transport = new HttpTransport(
                    dns.vertx(), KvClientOptions.of("kv.test:" + port).timeout(Duration.ofSeconds(30)));
            KvClient client = new HttpKvClient(transport);
            // With this patience, the silence alone would never end the stream.
            WatchFailover watch = new WatchFailover(
                    dns.vertx(), HttpWatch.over(transport, Duration.ofDays(1)), WatchOptions.ofKey("k"));
            List<String> ids = new CopyOnWriteArrayList<>();
            new BufferedWatchStream(dns.vertx(), watch, over -> {}).handler(event -> ids.add(event.id()));
            assertThat(await(client.get("k")).text()).isEqualTo("old");
            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> ids.contains("old"));

            silent = true;
            dns.set("kv.test", "127.0.0.9");

            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> ids.contains("new"));
            assertThat(await(client.get("k")).text()).isEqualTo("new");
        }
    }

    private int serve(Vertx vertx, String address, int port, String name) {
        HttpServer server = vertx.createHttpServer().requestHandler(request -> {
            if (silent && name.equals("old")) {
                return;
            }
            if (request.params().contains("watch")) {
                request.response()
                        .setChunked(true)
                        .putHeader("Content-Type", "text/event-stream")
                        .write("event: synced\nid: " + name + "\ndata: {}\n\n");
            } else {
                request.response().end("{\"key\":\"k\",\"value\":\"" + name + "\"}");
            }
        });
        return await(server.listen(port, address)).actualPort();
    }
}
