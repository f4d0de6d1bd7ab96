package io.kvorum.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class WatchIT extends OneNode {

    @Test
    void a_listener_hears_of_writes_and_may_block_on_the_client() throws Exception {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Watch watch = kv.watch("order:", event -> {
            if (event.key() != null) {
                heard.add(event + " "
                        + event.entry()
                                .map(entry -> entry.as(Order.class).item())
                                .orElse("-") + " " + kv.count("nothing"));
            }
        });
        kv.put("order:1", new Order("tea", 1));
        assertThat(TestNode.next(heard)).isEqualTo("PUT order:1 tea 0");
        kv.delete("order:1");
        await().atMost(TestNode.PATIENCE).until(() -> heard.contains("DELETE order:1 - 0"));

        watch.close();
        assertThat(TestNode.result(watch.ended())).isNull();
    }

    @Test
    void every_kind_of_event_has_a_type_here() {
        assertThat(Stream.of(WatchEvent.Type.values()).map(Enum::name))
                .containsExactlyElementsOf(Stream.of(io.kvorum.client.WatchEvent.Type.values())
                        .map(Enum::name)
                        .toList());
    }

    @Test
    void a_mirror_is_complete_at_once_follows_changes_and_ends_with_its_client() throws Exception {
        kv.put("conf/a", 1);
        BlockingQueue<String> changes = new LinkedBlockingQueue<>();
        BlockingQueue<Mirror.Status> statuses = new LinkedBlockingQueue<>();
        Mirror mirror;
        try (Kvorum other = node.client().build()) {
            mirror = other.mirror("conf/")
                    .onChange((key, entry) ->
                            changes.add(key + "=" + entry.map(Entry::text).orElse("")))
                    .onStatus(statuses::add);
            Map<String, Entry> view = mirror.asMap();
            assertThat(mirror.get("conf/a", Integer.class)).contains(1);
            assertThat(mirror.isCurrent()).isTrue();

            kv.put("conf/b", "two");
            assertThat(TestNode.next(changes)).isEqualTo("conf/b=two");
            assertThat(view.values().stream().map(Entry::text).toList()).containsExactly("1", "two");
            kv.delete("conf/a");
            assertThat(TestNode.next(changes)).isEqualTo("conf/a=");
            assertThat(view).containsOnlyKeys("conf/b");
        }
        await().atMost(TestNode.PATIENCE).until(() -> statuses.stream().anyMatch(Mirror.Status::hasEnded));
        assertThat(mirror.isCurrent()).isFalse();
        assertThat(mirror.get("conf/b")).contains("two");
    }

    @Test
    void a_refused_mirror_and_its_views_throw_the_refusal() throws IOException {
        CompletableFuture<Void> revoked = new CompletableFuture<>();
        HttpServer mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String refusal = """
                event: error
                data: {"type":"urn:kvorum:problem:forbidden","status":403,"code":"forbidden","detail":"No"}

                """;
        mock.createContext("/kv", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            try (OutputStream events = exchange.getResponseBody()) {
                if (!revoked.isDone()) {
                    events.write("event: synced\nid: 1\ndata: {}\n\n".getBytes(UTF_8));
                    events.flush();
                    revoked.join();
                }
                events.write(refusal.getBytes(UTF_8));
            }
        });
        mock.setExecutor(task -> new Thread(task).start());
        mock.start();
        try (Kvorum refused = node.client()
                .endpoints("127.0.0.1:" + mock.getAddress().getPort())
                .build()) {
            Mirror mirror = refused.mirror("conf/");
            Map<String, Entry> view = mirror.asMap();
            Set<String> keys = view.keySet();

            revoked.complete(null);

            await().atMost(TestNode.PATIENCE)
                    .until(() -> mirror.status().reason().equals("No"));
            assertThat(List.<ThrowingCallable>of(() -> mirror.get("conf/a"), view::size, keys::iterator))
                    .allSatisfy(read -> assertThatThrownBy(read).isInstanceOf(RejectedException.class));
            assertThat(mirror.status().hasEnded()).isFalse();
        } finally {
            revoked.complete(null);
            mock.stop(0);
        }
    }

    @Test
    void a_read_waits_for_a_change() throws Exception {
        String etag = kv.put("job", "running").etag();
        CompletionStage<Optional<Entry>> changed =
                kv.async().getEntry("job", ReadOptions.DEFAULT.waitForChange(etag, TestNode.PATIENCE));
        assertThat(kv.getEntry("no job", ReadOptions.DEFAULT.waitForValue(Duration.ofMillis(50))))
                .isEmpty();
        kv.put("job", "done");
        assertThat(TestNode.result(changed).map(Entry::text)).contains("done");
    }

    @Test
    void a_watch_that_is_refused_throws() {
        assertThatThrownBy(() -> kv.watch(WatchOptions.key("k").since("no id"), event -> {}))
                .isInstanceOf(RejectedException.class);
    }
}
