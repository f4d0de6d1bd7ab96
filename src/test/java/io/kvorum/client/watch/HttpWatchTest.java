package io.kvorum.client.watch;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeStore;
import io.kvorum.client.FakeWatchNode;
import io.kvorum.client.FakeWatchNode.Call;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.HeardEvents;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvMirror;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.KeyChecksum;
import io.kvorum.testing.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches and waiting reads over HTTP, against nodes that say what the test tells them to. */
@ExtendWith(VertxExtension.class)
class HttpWatchTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final WatchOptions APP = WatchOptions.ofPrefix("app/");

    private static Vertx vertx;
    private static VirtualClientTime time;

    private final FakeWatchNode first = new FakeWatchNode(vertx);
    private final FakeWatchNode second = new FakeWatchNode(vertx);
    private final KvClientOptions both = KvClientOptions.of(first.endpoint(), second.endpoint())
            .timeout(LONG)
            .connectTimeout(LONG);
    /** Its time stands still, or a health check could move a watch away from a node that a busy machine delays. */
    private KvClient client = time.client(both);

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
        time = new VirtualClientTime(vertx);
    }

    @AfterEach
    void closeClient() {
        await(client.close());
    }

    private void use(KvClientOptions options) {
        closeClient();
        client = KvClient.http(vertx, options);
    }

    private HeardEvents watch(WatchOptions options) {
        return new HeardEvents(client.watch(options));
    }

    @Test
    void events_are_read_however_they_are_cut_and_whatever_ends_their_lines() {
        String text = String.join(
                "",
                "retry: 1000\n\n: hello\nevent: later\ndata: {}\n\n",
                "event:put\r\ndata: {\"key\":\"ü\",\"etag\":\"e\",\r\ndata:\"value\":[1.10]}\r\n\r\n",
                "event: expire\rid: 7\rdata: {\"key\":\"ü\"}\r\r",
                "event: delete\ndata: {\"key\":\"unfinished\"}\n");
        Buffer bytes = Buffer.buffer(text);
        for (int size = 1; size <= bytes.length(); size++) {
            EventStreamParser parser = new EventStreamParser(100);
            List<WatchEvent> events = new ArrayList<>();
            for (int at = 0; at < bytes.length(); at += size) {
                parser.add(bytes.getBuffer(at, Math.min(bytes.length(), at + size)), events::add);
            }
            assertThat(events).hasSize(2);
            assertThat(events.get(0).entry().text()).isEqualTo("[1.10]");
            assertThat(events.get(0).entry().etag()).isEqualTo("e");
            assertThat(events.get(1)).isEqualTo(new WatchEvent(WatchEvent.Type.EXPIRE, "ü", null, "7", null));
        }
    }

    @Test
    void a_broken_stream_resumes_at_the_next_node_with_the_last_id_and_without_half_an_event() {
        HeardEvents heard = watch(APP.state(true).values(true));
        Call call = first.next();
        assertThat(call.uri()).isEqualTo("/kv?prefix=app%2F&watch=true&values=true&state=true");
        call.resync("0").put("app/a", "1", "x").synced("5").raw("event: synced\nid: 6\ndata: {");
        heard.expect("RESYNC", "PUT app/a", "SYNCED");
        call.breakOff();

        assertThat(heard.next().problem()).hasMessageContaining(first.endpoint());
        Call resumed = second.next().delete("app/a").synced("8");
        assertThat(resumed.uri()).isEqualTo("/kv?prefix=app%2F&watch=true&values=true");
        assertThat(resumed.header("Last-Event-ID")).isEqualTo("5");
        heard.expect("DELETE app/a", "SYNCED");
    }

    @Test
    void passing_failures_lead_round_the_nodes_until_one_serves() {
        HeardEvents heard = watch(WatchOptions.ofKey("../k"));
        Call call = first.next();
        assertThat(call.uri()).isEqualTo("/kv/%2E%2E%2Fk?watch=true");
        assertThat(call.header(KeyChecksum.HEADER)).isEqualTo(KeyChecksum.of("../k"));
        call.refuse(FailureCode.TOO_MANY_FOLLOWERS);
        second.next().stale(FailureCode.READ_QUORUM_UNAVAILABLE).end();
        first.next().answer(502, null, "<html>");
        second.next().raw("event: put\ndata: nonsense\n\n");
        // The endpoint at which a proxy has answered comes last in the next round.
        second.next().synced("1").end();
        first.next().refuse(FailureCode.TOO_MANY_FOLLOWERS);
        first.next().synced("2");

        assertThat(Stream.generate(heard::next).limit(4).map(stale -> stale.problem()
                        .codeText()))
                .containsExactly("too_many_followers", "read_quorum_unavailable", "", "unavailable");
        heard.expect("SYNCED", "STALE", "STALE", "SYNCED");
    }

    @Test
    void a_node_that_stays_stale_is_left() {
        watch(APP);
        Call call = first.next();
        for (int i = 0; i < 6; i++) {
            call.stale(FailureCode.NOT_READY);
        }
        call.awaitHangUp();
        assertThat(second.next().uri()).isEqualTo(call.uri());
    }

    @Test
    void a_node_that_reports_progress_is_kept_and_the_reports_are_not_shown() {
        HeardEvents heard = watch(APP);
        Call call = first.next();
        for (int i = 0; i < 7; i++) {
            call.stale(FailureCode.OVERLOADED).event("loading", JsonObject.of("keys", i));
            heard.expect("STALE");
        }
        call.synced("1");
        heard.expect("SYNCED");
        assertThat(second.isIdle()).isTrue();
    }

    @Test
    void silence_is_blamed_on_the_node_or_a_proxy_and_leads_to_the_next_node() {
        HttpTransport transport = new HttpTransport(vertx, both);
        WatchStream stream = new OpenWatches()
                .open(vertx, new WatchFailover(vertx, HttpWatch.over(transport, Duration.ofMillis(20)), APP));
        HeardEvents heard = new HeardEvents(stream);
        first.next().raw("retry: 1000\n\n").awaitHangUp();

        assertThat(heard.next().problem()).hasMessageContainingAll(first.endpoint(), "no proxy is buffering");
        assertThat(second.next().uri()).contains("watch=true");
        stream.close();
        await(transport.close());
    }

    @Test
    void a_lasting_failure_ends_the_stream_after_the_events_before_it() {
        HeardEvents heard = watch(APP);
        String error = FakeStore.problem(FailureCode.FORBIDDEN).encode();
        first.next().raw("event: delete\ndata: {\"key\":\"app/a\"}\n\nevent: error\ndata: " + error + "\n\n");

        assertThat(awaitFailure(heard.end(), RejectedException.class).code()).contains(FailureCode.FORBIDDEN);
        heard.expect("DELETE app/a");
        assertThat(second.isIdle()).isTrue();
    }

    @Test
    void a_watch_with_a_timeout_that_never_begins_fails_with_the_refusal_of_a_node() {
        HeardEvents heard = watch(APP.timeout(Duration.ofMillis(1)));
        first.next().refuse(FailureCode.TOO_MANY_FOLLOWERS);
        second.next().raw("retry: 1000\n\n").breakOff();
        assertThat(awaitFailure(heard.end(), UnavailableException.class).code())
                .contains(FailureCode.TOO_MANY_FOLLOWERS);
    }

    @Test
    void an_expired_token_is_renewed_and_only_the_refusal_of_the_fresh_one_is_final() {
        AtomicReference<String> token = new AtomicReference<>("old");
        use(both.tokenSupplier(token::get));
        HeardEvents heard = watch(APP);
        Call call = first.next().synced("1");
        assertThat(call.header("Authorization")).isEqualTo("Bearer old");
        token.set("new");
        call.error(FailureCode.UNAUTHENTICATED);

        Call renewed = second.next().synced("2");
        assertThat(renewed.header("Authorization")).isEqualTo("Bearer new");
        renewed.error(FailureCode.UNAUTHENTICATED);
        first.next().refuse(FailureCode.UNAUTHENTICATED);
        assertThat(awaitFailure(heard.end(), RejectedException.class).status()).isEqualTo(401);
    }

    @Test
    @Tag("medium")
    void a_paused_stream_holds_the_node_up_and_loses_nothing() {
        WatchStream stream = client.watch(APP).pause();
        HeardEvents heard = new HeardEvents(stream);
        stream.fetch(1);
        Call call = first.next().synced("1");
        heard.expect("SYNCED");
        int events = 200;
        String value = "x".repeat(100_000);
        Future<Void> written = null;
        for (int i = 0; i < events; i++) {
            written = call.write("event: put\ndata: {\"key\":\"" + i + "\",\"value\":\"" + value + "\"}\n\n");
        }

        // A second watch reads as much meanwhile, so the first would have had time enough.
        HeardEvents other = watch(APP);
        Call otherCall = first.next();
        for (int i = 0; i < events; i++) {
            otherCall.raw(":" + value + "\n");
        }
        otherCall.synced("1");
        other.expect("SYNCED");
        assertThat(written.isComplete()).isFalse();

        stream.resume();
        for (int i = 0; i < events; i++) {
            heard.expect("PUT " + i);
        }
    }

    @Test
    void an_event_beyond_the_limit_on_answers_ends_the_stream() {
        use(both.maxAnswerBytes(100));
        HeardEvents heard = watch(APP);
        first.next().raw("data: " + "x".repeat(101));
        assertThat(awaitFailure(heard.end(), RejectedException.class)).hasMessageContaining("maxAnswerBytes");
    }

    @Test
    void a_stream_ends_with_itself_its_client_and_its_verticle() {
        WatchStream stream = client.watch(APP);
        expectEnd(new HeardEvents(stream), stream::close);

        AtomicReference<HeardEvents> inVerticle = new AtomicReference<>();
        String verticle = await(vertx.deployVerticle(context -> {
            inVerticle.set(watch(APP));
            return Future.succeededFuture();
        }));
        expectEnd(inVerticle.get(), () -> await(vertx.undeploy(verticle)));

        expectEnd(watch(APP), this::closeClient);
        watch(APP).expectEnd();
    }

    private void expectEnd(HeardEvents heard, Runnable close) {
        Call call = first.next().synced("1");
        heard.expect("SYNCED");
        close.run();
        heard.expectEnd();
        call.awaitHangUp();
    }

    @Test
    void a_thousand_watches_and_waiting_reads_leave_the_connections_to_other_requests() {
        use(both.connections(1));
        List<HeardEvents> watches =
                Stream.generate(() -> watch(APP)).limit(1000).toList();
        List<Call> calls = Stream.generate(first::next).limit(1000).toList();
        Future<GetResult> waiting = client.get("k", GetOptions.DEFAULT.waitForValue(LONG));
        Call held = first.next();

        assertThat(await(client.put("written", "v")).key()).isEqualTo("written");
        calls.forEach(call -> call.write("event: synced\nid: 1\ndata: {}\n\n"));
        watches.forEach(heard -> heard.expect("SYNCED"));
        held.answer(200, "e", "{\"key\":\"k\",\"value\":\"v\"}");
        assertThat(await(waiting).text()).isEqualTo("v");
    }

    @Test
    void a_watch_speaks_tls_and_explains_a_failed_handshake(@TempDir Path directory) {
        TestAuthority authority = new TestAuthority(directory);
        TestAuthority.Issued issued = authority.node("node1");
        PemKeyCertOptions own = new PemKeyCertOptions()
                .setCertPath(issued.certificate().toString())
                .setKeyPath(issued.key().toString());
        FakeWatchNode secure =
                new FakeWatchNode(vertx, new HttpServerOptions().setSsl(true).setKeyCertOptions(own));
        TestAuthority.Issued caller = authority.client("shop");
        use(KvClientOptions.of(first.endpoint(), secure.endpoint())
                .timeout(LONG)
                .connectTimeout(LONG)
                .authorities(authority.file())
                .certificate(caller.certificate(), caller.key()));

        HeardEvents heard = watch(APP);
        assertThat(heard.next().problem()).hasMessageContaining("TLS");
        secure.next().synced("1");
        heard.expect("SYNCED");
    }

    @Test
    void a_long_wait_is_made_of_polls_that_fail_over_and_ends_with_a_plain_read() {
        Future<GetResult> read =
                client.get("k", GetOptions.DEFAULT.waitForChange("node1@36de369d631f8723:7", Duration.ofSeconds(25)));
        first.next().refuse(FailureCode.NOT_READY);
        Call poll = second.next();
        assertThat(poll.header("If-None-Match")).isEqualTo("\"node1@36de369d631f8723:7\"");
        assertThat(waitMillis(poll)).isBetween(5_001L, 20_000L);
        poll.answer(304, "node1@36de369d631f8723:7", "");
        Call rest = first.next();
        assertThat(waitMillis(rest)).isLessThanOrEqualTo(5_000L);
        rest.answer(304, "node1@36de369d631f8723:7", "");

        Call plain = first.next();
        assertThat(plain.uri()).isEqualTo("/kv/k");
        assertThat(plain.header("If-None-Match")).isNull();
        plain.answer(200, "node1@36de369d631f8723:7", "{\"key\":\"k\",\"value\":\"same\"}");
        assertThat(await(read).text()).isEqualTo("same");
    }

    private static long waitMillis(Call call) {
        return Long.parseLong(call.parameter("wait").replace("ms", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 401, 403, 404, 413, 501})
    void an_answer_that_no_node_wrote_ends_no_mirror(int status) {
        KvMirror mirror = client.mirror("app/");
        first.next().answer(status, null, "{\"code\":\"forbidden\"}");
        second.next().resync("1").put("app/a", "e", "on").synced("2");
        assertThat(await(mirror.ready()).text("app/a")).isEqualTo("on");
    }
}
