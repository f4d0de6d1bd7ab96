package io.kvorum.http.watch;

import static io.kvorum.http.ApiFixture.sibling;
import static io.kvorum.http.ApiFixture.state;
import static io.kvorum.http.ApiFixture.text;
import static io.kvorum.testing.FakeFollowers.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchRequest;
import io.kvorum.testing.EventSource;
import io.kvorum.testing.EventSource.Event;
import io.kvorum.testing.FakeFollowers;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.Nginx;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.RawHttp.Response;
import io.kvorum.testing.TestAccounts;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches and waiting reads over HTTP, in front of a protocol that says what the test says. */
class WatchRoutesTest {
    private static final String WATCH = "/kv?prefix=app/&watch=true";
    private static final String ETAG = "\"node1@00:1\"";
    private static final WatchEvent SYNCED = new WatchEvent.Synced("id1");

    @TempDir
    Path directory;

    private final FakeFollowers followers = new FakeFollowers();
    private volatile Versioned stored = Versioned.empty();
    private ApiFixture api;

    private void serve(String... settings) {
        api = ApiFixture.serving(settings);
        api.coordinator = question -> question instanceof ReadRequest read
                ? Future.succeededFuture(ApiFixture.read(read.key(), stored))
                : followers.handle(question);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(20))
                .until(condition);
    }

    private EventSource watch(String target, String... headers) {
        return new EventSource(api.port(), target, headers);
    }

    /** A read that has begun to wait. */
    private RawHttp waiting(int port, String target, String... headers) {
        int before = followers.requests().size();
        RawHttp http = new RawHttp(port);
        http.write(RawHttp.request("GET", target, null, headers));
        until(() -> followers.requests().size() > before);
        return http;
    }

    private double counted() {
        return api.meters.get("kvorum.followers").gauge().value();
    }

    private static void assertRefused(Response answer, int status, String words) {
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().getString("detail")).contains(words);
    }

    @Test
    void events_have_their_names_ids_and_data() {
        serve();
        try (EventSource stream = watch(WATCH + "&state&values=true")) {
            assertThat(stream.head().headers())
                    .containsEntry("content-type", "text/event-stream; charset=utf-8")
                    .containsEntry("x-accel-buffering", "no")
                    .containsEntry("cache-control", "no-store");
            assertThat(followers.requests()).containsExactly(new WatchRequest("app/", false, true, true, null));

            followers.emit(new WatchEvent.Resync("id0"), put("app/a", text("one")), SYNCED);
            followers.emit(new WatchEvent.Delete("app/a"), new WatchEvent.Expire("app/b", "id2"));
            followers.end(new WatchEvent.Failed(new KvorumException(FailureCode.PREFIX_TOO_LARGE, "It grew")));

            assertThat(stream.next()).isEqualTo(new Event("resync", "id0", new JsonObject()));
            assertThat(stream.next("put").data().getMap())
                    .containsEntry("key", "app/a")
                    .containsEntry("value", "one")
                    .containsEntry("etag", "node1@00:1");
            assertThat(stream.next()).isEqualTo(new Event("synced", "id1", JsonObject.of("id", "id1")));
            assertThat(stream.next()).isEqualTo(new Event("delete", null, JsonObject.of("key", "app/a")));
            assertThat(stream.next()).isEqualTo(new Event("expire", "id2", JsonObject.of("key", "app/b")));
            assertThat(stream.next("error").data().getString("code")).isEqualTo("prefix_too_large");
            assertThat(stream.next()).isNull();
        }
        until(() -> counted() == 0);
    }

    @Test
    void no_key_or_value_can_end_a_line_or_forge_an_event() {
        serve();
        String nasty = "a\r\n\nevent: delete\nid: 1\rdata: {}\n\n\0\u2028é";
        String large = nasty.repeat(2_000);
        Value document = new Value("{\r\n\n\"a\":\n1}".getBytes(UTF_8), null, true);
        Value bytes = new Value(new byte[] {-1, '\n', '\n'}, null);
        try (EventSource stream = watch(WATCH + "&values")) {
            followers.emit(
                    put(nasty, text(large)),
                    put("document", state(sibling("a", 1, document))),
                    put("siblings", state(sibling("a", 1, bytes), sibling("b", 1, document))),
                    new WatchEvent.Delete(nasty));

            assertThat(stream.next().data().getMap())
                    .containsEntry("key", nasty)
                    .containsEntry("value", large);
            assertThat(stream.next().data().getJsonObject("value")).isEqualTo(JsonObject.of("a", 1));
            assertThat(stream.next().data().encode())
                    .contains("\"valueBase64\":\"/woK\"")
                    .doesNotContain("etag");
            assertThat(stream.next()).isEqualTo(new Event("delete", null, JsonObject.of("key", nasty)));
        }
    }

    @Test
    void the_header_of_a_reconnecting_browser_overrides_since() {
        serve();
        watch("/kv/a%2Fb?watch&since=first").close();
        watch("/kv/a%2Fb?watch&since=first", "Last-Event-ID", "later").close();

        assertThat(followers.requests())
                .containsExactly(
                        new WatchRequest("a/b", true, false, false, "first"),
                        new WatchRequest("a/b", true, false, false, "later"));
    }

    @Test
    void a_client_that_leaves_is_forgotten_and_logged_as_a_success() {
        serve();
        try (LoggedLines log = LoggedLines.of("kvorum.http")) {
            watch(WATCH).close();
            until(() -> !log.all().isEmpty());
            waiting(api.port(), "/kv/k?wait=60s").close();
            until(() ->
                    followers.openCount() == 0 && counted() == 0 && log.all().size() == 2);

            assertThat(log.all().get(0)).contains("GET /kv 200");
            assertThat(log.all().get(1)).contains("GET /kv/:key 499");
            assertThat(api.admission.requests()).isZero();
        }
    }

    @Test
    void bad_requests_are_refused_with_what_was_expected() {
        serve();
        assertRefused(
                api.send("GET", WATCH + "&limit=5"), 400, "Valid parameters: watch, state, since, prefix, values");
        assertRefused(api.send("GET", "/kv/k?watch&prefix=a"), 400, "either a key or a prefix");
        assertRefused(api.send("GET", "/kv/k?watch&wait=1s"), 400, "\"wait\" is not known");
        assertRefused(api.send("GET", "/kv?watch=yes"), 400, "true or false");
        assertRefused(api.send("GET", "/kv?state=true"), 400, "\"state\" is not known");
        assertRefused(api.send("GET", WATCH, "Accept", "application/json"), 406, "text/event-stream");
        assertRefused(api.send("GET", "/kv/k?wait=2m"), 400, "at most 60s");
        assertRefused(api.send("GET", "/kv/k?wait"), 400, "a duration like 30s");
        assertRefused(api.send("GET", "/kv/k?wait=1s", "If-None-Match", "true"), 400, "If-None-Match must be");
        assertThat(api.sendBody("POST", "/kv", "[{\"op\":\"get\",\"key\":\"k\",\"wait\":1}]")
                        .text())
                .contains("\\\"wait\\\" is not allowed in a batch");
        assertThat(api.send("GET", "/kv/k?watch=false").status()).isEqualTo(404);
        assertThat(followers.requests()).isEmpty();
    }

    @Test
    void a_refusal_of_the_protocol_has_its_status_and_keeps_no_place() {
        serve();
        api.coordinator = question -> Future.failedFuture(new KvorumException(FailureCode.LEVEL_NOT_REACHED, "Old"));

        assertRefused(api.send("GET", WATCH, "Accept", "text/event-stream"), 409, "Old");
        assertThat(counted()).isZero();
    }

    @Test
    void head_answers_the_headers_and_follows_nothing() {
        serve();
        assertThat(api.send("HEAD", WATCH).header("Content-Type")).isEqualTo("text/event-stream; charset=utf-8");
        until(() -> followers.openCount() == 0 && counted() == 0);
    }

    @Test
    void in_http_1_0_events_come_at_once_and_a_close_ends_them() throws IOException {
        serve();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(("GET " + WATCH + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.0 200");

            followers.end(SYNCED);

            assertThat(socket.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .endsWith("\r\n\r\nretry: 1000\n\nevent: synced\nid: id1\ndata: {\"id\":\"id1\"}\n\n");
        }
    }

    @Test
    void followers_have_their_own_limit_and_an_event_source_hears_of_it_as_stale() {
        serve("limits.followers=2", "limits.inFlightRequests=1");
        try (EventSource first = watch(WATCH);
                RawHttp second = waiting(api.port(), "/kv/k?wait=60s")) {
            assertThat(counted()).isEqualTo(2);
            assertThat(api.send("GET", "/kv/k").status()).isEqualTo(404);
            assertRefused(api.send("GET", WATCH), 503, "limits.followers");
            assertRefused(api.send("GET", "/kv/k?wait=1s"), 503, "limits.followers");

            Response toBrowser = api.send("GET", WATCH, "Accept", "text/event-stream");
            assertThat(toBrowser.status()).isEqualTo(200);
            assertThat(toBrowser.text()).contains("event: stale\n", "too_many_followers");

            stored = text("one");
            followers.emit(put("k", stored));
            assertThat(first.next().name()).isEqualTo("put");
            assertThat(second.read().status()).isEqualTo(200);
        }
    }

    @Test
    void followers_leave_a_quarter_of_the_connections_to_others() {
        serve("limits.connections=4");
        try (EventSource a = watch(WATCH);
                EventSource b = watch(WATCH);
                EventSource c = watch(WATCH)) {
            assertThat(new int[] {a.head().status(), b.head().status(), c.head().status()})
                    .containsOnly(200);
            assertRefused(api.send("GET", WATCH), 503, "increase limits.connections");
            assertThat(counted()).isEqualTo(3);
        }
    }

    @Test
    void a_follower_needs_the_whole_prefix_and_loses_its_stream_with_its_token() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String[] token = {"Authorization", accounts.bearer("shop", "read:app/")};
        serve(accounts.setting());
        assertThat(api.send("GET", WATCH).status()).isEqualTo(401);
        assertRefused(api.send("GET", "/kv?prefix=app&watch", token), 403, "read permission for this prefix");
        assertRefused(api.send("GET", "/kv/other?watch", token), 403, "for this key");
        assertRefused(api.send("GET", "/kv/other?wait=1s", token), 403, "for this key");

        try (EventSource stream = watch(WATCH, token);
                RawHttp wait = waiting(api.port(), "/kv/app/k?wait=60s", token)) {
            accounts.revoke("shop");
            until(() -> {
                api.files.lookInBackground();
                return api.send("GET", "/kv/app/k", token).status() != 404;
            });
            stored = text("secret");
            followers.emit(put("app/k", stored));

            Event last = stream.next();
            assertThat(last.name()).isEqualTo("error");
            assertThat(last.data().getString("code")).isEqualTo("unauthenticated");
            assertThat(stream.next()).isNull();
            assertRefused(wait.read(), 401, "has been revoked");
        }
    }

    @Test
    @Tag("medium")
    void a_reader_that_does_not_read_is_given_no_more_and_cannot_hold_up_a_stop() {
        serve();
        WatchEvent large = put("app/a", text("v".repeat(1 << 20)));
        int told = 24;
        try (EventSource stuck = watch(WATCH);
                EventSource reading = watch(WATCH)) {
            for (int i = 0; i < told; i++) {
                followers.emit(large);
                assertThat(reading.next().name()).isEqualTo("put");
            }
            assertThat(stuck.head().status()).isEqualTo(200);
            assertThat(followers.pulls()).isLessThan(2 * told);
            assertThat(api.admission.bodies().reservedBytes()).isZero();

            Future<Void> stopped = api.shutDown();

            assertThat(reading.next("stale").data().getString("code")).isEqualTo("not_ready");
            assertThat(reading.next()).isNull();
            until(stopped::succeeded);
        }
    }

    @Test
    void a_stream_that_ends_while_the_server_shuts_down_has_its_last_chunk() {
        serve();
        try (EventSource stream = watch(WATCH);
                RawHttp idle = api.connect()) {
            idle.write(RawHttp.request("GET", "/health/live", null));
            idle.read();
            Future<Void> stopped = api.shutDownServer();
            assertThat(idle.isClosedByServer()).isTrue();

            followers.end(SYNCED);

            assertThat(stream.next().name()).isEqualTo("synced");
            assertThat(stream.next()).isNull();
            until(stopped::succeeded);
        }
    }

    @Test
    void a_stop_ends_a_wait_with_503() {
        serve();
        try (RawHttp wait = waiting(api.port(), "/kv/k?wait=60s")) {
            Future<Void> stopped = api.shutDown();
            assertRefused(wait.read(), 503, "stopping");
            until(stopped::succeeded);
        }
    }

    @Test
    void a_wait_answers_like_a_read_and_follows_only_when_it_must() {
        serve();
        stored = text("one");
        assertThat(api.send("GET", "/kv/k?wait=60s&raw").text()).isEqualTo("one");
        assertThat(api.send("GET", "/kv/k?wait=0", "If-None-Match", ETAG).status())
                .isEqualTo(304);
        assertThat(followers.requests()).isEmpty();

        for (String known : new String[] {ETAG, "*"}) {
            Response unchanged = api.send("GET", "/kv/k?wait=20ms", "If-None-Match", known);
            assertThat(unchanged.status()).isEqualTo(304);
            assertThat(unchanged.header("ETag")).isEqualTo(ETAG);
        }
        try (RawHttp wait = waiting(api.port(), "/kv/k?wait=60s", "If-None-Match", ETAG)) {
            stored = Versioned.empty();
            followers.emit(new WatchEvent.Delete("k"));
            assertThat(wait.read().status()).isEqualTo(404);
        }
    }

    @Test
    void a_wait_outlasts_the_idle_timeout_and_its_connection_does_not() {
        serve("http.idleTimeoutMs=400", "quorum.maxTimeoutMs=300", "quorum.timeoutMs=300", "quorum.peerTimeoutMs=300");
        api.clock.pause();
        try (RawHttp wait = waiting(api.port(), "/kv/k?wait=60s");
                RawHttp first = api.connect()) {
            api.clock.resume();
            assertThat(first.isClosedByServer()).isTrue();
            try (RawHttp second = api.connect()) {
                assertThat(second.isClosedByServer()).isTrue();
            }
            api.clock.pause();
            stored = text("one");
            followers.emit(put("k", stored));

            assertThat(wait.read().status()).isEqualTo(200);
            api.clock.resume();
            assertThat(wait.isClosedByServer()).isTrue();
        }
    }

    @Test
    @Tag("deploy")
    void nginx_passes_events_and_waits_on_at_once() throws IOException {
        serve();
        String node = "127.0.0.1:" + api.port();
        try (Nginx deployed = Nginx.withShippedConfig(directory, node, node, node);
                Nginx plain = Nginx.withDirectives(directory, "proxy_pass http://" + node + ";");
                EventSource stream = new EventSource(deployed.port(), WATCH, "Last-Event-ID", "id0");
                EventSource behindDefaults = new EventSource(plain.port(), WATCH);
                RawHttp wait = waiting(deployed.port(), "/kv/k?wait=60s")) {
            stored = text("one");
            followers.emit(put("k", stored));

            assertThat(stream.next().name()).isEqualTo("put");
            assertThat(behindDefaults.next().name()).isEqualTo("put");
            assertThat(wait.read().status()).isEqualTo(200);
            assertThat(followers.requests().get(0).since()).isEqualTo("id0");
        }
        until(() -> followers.openCount() == 0);
    }
}
