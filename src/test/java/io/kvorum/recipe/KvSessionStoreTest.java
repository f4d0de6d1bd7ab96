package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.ListOptions;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Http;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.TestNodes;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.SessionHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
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
        // Ages the session, so that its next use extends it.
        await(NODE.client().expire(entry().key(), Duration.ofMillis(TIMEOUT - 10_000)));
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
    void a_slow_request_that_changes_nothing_does_not_undo_a_change() {
        Session slow = read();
        await(store.put(read().put("cart", 1)));
        await(store.put(slow));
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

    /** A store on another server, each of whose puts is preceded by the next of these calls. */
    private static KvSessionStore overtakenBy(List<Supplier<Future<?>>> others) {
        Deque<Supplier<Future<?>>> left = new ArrayDeque<>(others);
        KvClient client = new KvClient() {
            @Override
            public Future<GetResult> get(String key, GetOptions options) {
                return NODE.client().get(key, options);
            }

            @Override
            public Future<PutResult> put(String key, Value value, PutOptions options) {
                Future<?> other = left.isEmpty()
                        ? Future.succeededFuture()
                        : left.remove().get();
                return other.compose(done -> NODE.client().put(key, value, options));
            }

            @Override
            public Future<DeleteResult> delete(String key, DeleteOptions options) {
                return NODE.client().delete(key, options);
            }

            @Override
            public Future<Void> close() {
                return Future.succeededFuture();
            }
        };
        return KvSessionStore.create(NODE.vertx(), client, "app");
    }

    @Test
    void a_logout_between_the_check_and_the_write_stays() {
        String key = entry().key();
        KvSessionStore slow = overtakenBy(List.of(() -> NODE.client().delete(key)));

        assertThat(awaitFailure(slow.put(read().put("cart", 1)), IllegalStateException.class))
                .hasMessageContaining("destroyed");
        assertThat(read()).isNull();
    }

    @Test
    void a_change_between_the_check_and_the_write_is_merged() {
        String key = entry().key();
        Value first = ((KvSession) read().put("cart", 1)).state().value();
        KvSessionStore slow = overtakenBy(List.of(() -> NODE.client().put(key, first, PutOptions.DEFAULT)));

        await(slow.put(read().put("theme", "dark")));
        assertThat(read().data()).isEqualTo(Map.of("user", "Ada", "cart", 1, "theme", "dark"));
    }

    /** Changes the id, while another server acts just before the new key is written. */
    private Map<String, Object> changeIdOvertakenBy(Supplier<Future<?>> other) {
        Session slow = read().regenerateId();
        await(overtakenBy(List.of(other)).delete(slow.oldId()));
        assertThat(read()).isNull();
        return await(store.get(slow.id())).data();
    }

    @Test
    void a_logout_during_a_change_of_id_ends_the_login_under_both_ids() {
        String key = entry().key();
        assertThat(changeIdOvertakenBy(() -> NODE.client().delete(key))).isEmpty();
    }

    @Test
    void an_item_that_is_put_during_a_change_of_id_comes_along() {
        String key = entry().key();
        Value changed = ((KvSession) read().put("cart", 1)).state().value();
        assertThat(changeIdOvertakenBy(() -> NODE.client().put(key, changed, PutOptions.DEFAULT)))
                .containsOnlyKeys("user", "cart");
    }

    @Test
    void a_change_of_id_that_has_replaced_the_marker_of_the_winner_keeps_the_user() {
        KvSession.Save winner = ((KvSession) read().regenerateId()).beginSave().orElseThrow();
        KvSessionKeys keys = new KvSessionKeys(new Namespace(NODE.client(), "sessions", "app"));

        assertThat(changeIdOvertakenBy(new KvSessionWriter(NODE.client(), keys, winner, Duration.ofMinutes(1))::run))
                .containsOnlyKeys("user");
    }

    @Test
    void a_change_of_id_does_not_take_its_own_delete_for_a_logout() {
        AtomicInteger deletes = new AtomicInteger();
        Throwable unanswered = Exceptions.unknownOutcome(Failure.ofSentWrite("No response"));
        Throwable shed = Exceptions.unavailable(Failure.of(FailureCode.OVERLOADED, "Not sent"));
        KvClient overloaded = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("delete")) {
                        return method.invoke(NODE.client(), arguments);
                    }
                    return deletes.getAndIncrement() > 0
                            ? Future.failedFuture(shed)
                            : NODE.client()
                                    .delete((String) arguments[0])
                                    .transform(any -> Future.failedFuture(unanswered));
                });
        Session login = read().regenerateId().put("role", "admin");

        await(KvSessionStore.create(NODE.vertx(), overloaded, "app").delete(login.oldId()));

        assertThat(await(store.get(login.id())).data()).containsOnlyKeys("user", "role");
    }

    @Test
    void a_logout_on_the_same_server_is_not_taken_for_a_pending_change_of_id() {
        Session slow = read().regenerateId();
        await(store.delete(session.id()));
        await(store.delete(slow.oldId()).compose(deleted -> store.put(slow)));

        assertThat(await(store.get(slow.id())).data()).isEmpty();
    }

    @Test
    void an_application_may_delete_the_old_id_itself_before_the_flush() {
        Session login = read().regenerateId().put("role", "admin");
        await(store.delete(login.oldId()));
        await(store.delete(login.oldId()).compose(deleted -> store.put(login)));

        assertThat(read()).isNull();
        assertThat(await(store.get(login.id())).data()).containsOnlyKeys("user", "role");
    }

    @Test
    void the_marker_of_an_unfinished_change_of_id_does_not_hide_a_logout() {
        Session slow = read().regenerateId();
        Session copy = store.createSession(TIMEOUT).put("user", "Ada");
        await(store.put(copy));
        await(NODE.client()
                .put("sessions:app:new-id:" + KvSessionKeys.hash(session.id()), KvSessionKeys.hash(copy.id())));
        await(store.delete(session.id()));
        await(store.delete(slow.oldId()));

        assertThat(await(store.get(slow.id())).data()).isEmpty();
    }

    @Test
    void a_session_that_is_used_after_its_logout_is_a_new_one() {
        Session again = read();
        await(store.put(read().put("cart", 1)));
        again.destroy();
        again.put("user", "Ada");
        await(store.delete(again.oldId()).compose(deleted -> store.put(again)));

        assertThat(read()).isNull();
        assertThat(await(store.get(again.id())).data()).containsOnlyKeys("user");
    }

    @Test
    void the_old_id_ends_even_if_the_new_one_cannot_be_saved() {
        Session broken = read().regenerateId().put("socket", new Object());

        awaitFailure(store.delete(broken.oldId()), IllegalStateException.class);
        assertThat(await(store.size())).isZero();
    }

    @Test
    void a_save_outlasts_extensions_of_the_ttl_but_not_endless_ones() {
        String key = entry().key();
        Supplier<Future<?>> extension = () -> NODE.client().expire(key, Duration.ofMillis(TIMEOUT));

        await(overtakenBy(Collections.nCopies(3, extension)).put(read().put("cart", 1)));
        awaitFailure(
                overtakenBy(Collections.nCopies(KvSessionWriter.MAX_ATTEMPTS, extension))
                        .put(read().put("cart", 2)),
                ConditionFailedException.class);
        assertThat(read().data()).containsEntry("cart", 1);
    }

    @Test
    void a_session_is_extended_at_most_once_a_second_but_always_if_the_clocks_disagree() {
        KvSession found = (KvSession) read();
        long extended = found.lastAccessed();

        assertThat(found.wasJustExtended(extended + 999)).isTrue();
        assertThat(found.wasJustExtended(extended + 1000)).isFalse();
        assertThat(found.wasJustExtended(extended - 1000)).isFalse();
    }

    @Test
    void a_put_that_was_applied_after_it_had_failed_does_not_block_the_next() {
        MemoryKvClient slow = new MemoryKvClient(() -> 1);
        slow.plan(Fault.REQUEST_LATE);
        KvSessionStore sessions = KvSessionStore.create(NODE.vertx(), slow, "app");
        Session fresh = sessions.createSession(TIMEOUT).put("cart", 1);
        awaitFailure(sessions.put(fresh), UnknownOutcomeException.class);
        slow.deliver();

        await(sessions.put(fresh.put("cart", 2)));
        assertThat(await(sessions.get(fresh.id())).data()).containsEntry("cart", 2);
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

            await(sessions.get(session.id()).compose(found -> sessions.put(found.put("cart", 3))));
            assertThat(await(client.get(key)).siblings()).hasSize(1);
            assertThat(await(sessions.get(session.id())).data()).containsEntry("cart", 3);

            for (Session login : List.of(await(sessions.get(session.id())), await(sessions.get(session.id())))) {
                await(sessions.delete(login.regenerateId().oldId()).compose(deleted -> sessions.put(login)));
                assertThat(await(sessions.get(login.id())).data()).containsEntry("cart", 3);
            }
            assertThat(await(sessions.get(session.id()))).isNull();
        }
    }
}
