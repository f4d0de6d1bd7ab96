package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.testing.Http;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.SessionHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class KvSessionStoreTest {
    private static final long TIMEOUT = 600_000;

    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final KvSessionStore store = KvSessionStore.create(NODE.vertx(), NODE.client(), "app");
    private final Session session = store.createSession(TIMEOUT).put("user", "Ada");

    @BeforeEach
    void begin() {
        await(store.clear());
        await(store.put(session));
    }

    private Session read() {
        return await(store.get(session.id()));
    }

    private static KeyEntry entry() {
        return await(NODE.client().list(ListOptions.of("sessions:app:")))
                .entries()
                .get(0);
    }

    @Test
    void a_session_ends_with_its_timeout_and_each_use_prolongs_it() {
        assertThat(entry().key()).doesNotContain(session.id());
        assertThat(entry().expires()).isEqualTo(Instant.ofEpochMilli(read().lastAccessed() + TIMEOUT));
        Instant soon = await(NODE.client().expire(entry().key(), Duration.ofMillis(TIMEOUT / 2)))
                .expires();
        await(store.put(read()));
        assertThat(entry().expires()).isAfter(soon);
    }

    @Test
    void a_slow_request_does_not_undo_a_change() {
        Session slow = read();
        await(store.put(read().put("cart", 1)));
        await(store.put(slow));
        assertThat(awaitFailure(store.put(slow.put("cart", 2)), IllegalStateException.class))
                .hasMessageContaining("another request");
        awaitFailure(store.put(slow), IllegalStateException.class);
        assertThat(read().data()).isEqualTo(Map.of("user", "Ada", "cart", 1));
    }

    @Test
    void a_slow_request_does_not_undo_a_logout() {
        Session slow = read();
        await(store.delete(session.id()));
        await(store.put(slow));
        awaitFailure(store.put(slow.put("cart", 2)), IllegalStateException.class);
        assertThat(await(store.size())).isZero();
    }

    @Test
    void a_read_sees_the_writes_that_nobody_waited_for() {
        for (int i = 1; i <= 5; i++) {
            store.put(session.put("cart", i));
        }
        assertThat(read().data()).containsEntry("cart", 5);
    }

    @Test
    void a_read_of_a_new_id_waits_for_the_put_that_follows_the_delete_of_the_old_one() {
        KvSessionStore otherVerticle = KvSessionStore.create(NODE.vertx(), NODE.client(), "app");
        Session login = read().regenerateId().put("role", "admin");
        Session sentTwice = read().regenerateId();
        Future<Session> next = Future.future(found -> NODE.vertx().runOnContext(now -> {
            store.delete(login.oldId()).compose(deleted -> store.put(login));
            otherVerticle.get(login.id()).onComplete(found);
        }));
        assertThat(await(next).data()).containsEntry("role", "admin");
        assertThat(await(store.get(sentTwice.id()))).isNull();
    }

    @Test
    void a_put_of_unknown_outcome_succeeds_only_if_it_was_applied() {
        MemoryKvClient dying = new MemoryKvClient(() -> 1);
        dying.plan(Fault.REQUEST_LATE, Fault.ANSWER_LOST);
        KvSessionStore sessions = KvSessionStore.create(NODE.vertx(), dying, "app");
        Session fresh = sessions.createSession(TIMEOUT).put("cart", 1);
        awaitFailure(sessions.put(fresh), UnknownOutcomeException.class);
        await(sessions.put(fresh));
        assertThat(await(sessions.get(fresh.id())).data()).containsEntry("cart", 1);
    }

    @Test
    void odd_cookies_other_applications_and_unreadable_values_have_no_session() {
        assertThat(await(store.get("../\n".repeat(1000)))).isNull();
        assertThat(await(KvSessionStore.create(NODE.vertx(), NODE.client(), "other")
                        .get(session.id())))
                .isNull();
        await(NODE.client().put(entry().key(), "something else"));
        assertThat(read()).isNull();
    }

    @Test
    void a_user_stays_logged_in_under_a_new_id() {
        Router router = Router.router(NODE.vertx());
        router.route()
                .handler(SessionHandler.create(store))
                .handler(BasicAuthHandler.create(any -> Future.succeededFuture(User.fromName("Ada"))))
                .handler(request -> request.end(request.user().subject()));
        String url = "http://127.0.0.1:"
                + await(NODE.vertx().createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
                        .actualPort();
        String before = "vertx-web.session=" + session.id();
        String after = Http.get(url, "Cookie", before, "Authorization", "Basic YTpi")
                .header("Set-Cookie")
                .split(";", 2)[0];

        assertThat(Http.get(url, "Cookie", after).body()).isEqualTo("Ada");
        assertThat(Http.get(url, "Cookie", after).body()).isEqualTo("Ada");
        assertThat(read()).isNull();
    }

    @Test
    void of_siblings_the_newest_counts_and_the_next_put_settles_them(@TempDir Path elsewhere) {
        try (TestNodes nodes = new TestNodes(elsewhere).with("conflicts=siblings")) {
            nodes.startWithoutAwaitingPeers("node1");
            KvClient client = KvClient.eventBus(nodes.vertx("node1"), "node1");
            KvSessionStore sessions = KvSessionStore.create(nodes.vertx("node1"), client, "app");
            String key = entry().key();
            for (int i = 1; i <= 2; i++) {
                await(client.put(
                        key, ((KvSession) session.put("cart", i)).state().value(), PutOptions.DEFAULT));
            }
            await(sessions.get(session.id()).compose(sessions::put));
            assertThat(await(client.get(key)).siblings()).hasSize(1);
            assertThat(await(sessions.get(session.id())).data()).containsEntry("cart", 2);
        }
    }
}
