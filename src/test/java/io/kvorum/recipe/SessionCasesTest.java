package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.OneNode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code session-cases.json}, which all session stores share, with the calls that Vert.x Web makes. */
class SessionCasesTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final String name = UUID.randomUUID().toString();
    private final KvSessionStore store = KvSessionStore.create(NODE.vertx(), NODE.client(), name);
    private final Map<String, KvSession> requests = new HashMap<>();

    static Stream<Named<JsonObject>> cases() throws IOException {
        return new JsonObject(Files.readString(Path.of("src/clients/session-cases.json")))
                .getJsonArray("cases").stream()
                        .map(JsonObject.class::cast)
                        .map(each -> Named.of(each.getString("name"), each));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void the_store_follows_the_shared_rules(JsonObject given) {
        Session first = store.createSession(600_000);
        given.getJsonObject("stored").forEach(item -> first.put(item.getKey(), item.getValue()));
        await(store.put(first));
        List<JsonArray> rows =
                given.getJsonArray("rows").stream().map(JsonArray.class::cast).toList();
        rows.forEach(row -> requests.computeIfAbsent(row.getString(0), any -> load(first)));

        rows.forEach(row -> run(row, given.getString("name") + ": " + row));
    }

    private KvSession load(Session like) {
        return (KvSession) await(store.get(like.id()));
    }

    private void run(JsonArray row, String description) {
        KvSession session = requests.get(row.getString(0));
        switch (row.getString(1)) {
            case "load" -> requests.put(row.getString(0), load(requests.get(row.getString(2))));
            case "set" -> session.put(row.getString(2), row.getValue(3));
            case "assignBack" -> session.put(row.getString(2), session.get(row.getString(2)));
            case "append" -> session.<JsonArray>get(row.getString(2)).add(row.getValue(3));
            case "remove" -> session.remove(row.getString(2));
            case "save" ->
                await(store.put(session).recover(failure -> store.get(session.id())
                        .compose(found -> found == null ? Future.succeededFuture() : Future.failedFuture(failure))));
            case "saveWithoutWrite" -> {
                String etag = etag(session);
                await(store.put(session));
                // On a slow machine the expiry may no longer be recent.
                assertThat(etag(session).equals(etag) || System.currentTimeMillis() - session.lastAccessed() >= 1000)
                        .as(description)
                        .isTrue();
            }
            case "changeId" -> {
                await(store.delete(session.regenerateId().oldId()).compose(deleted -> store.put(session)));
                session.flushed(true);
            }
            case "logout" -> {
                session.destroy();
                await(store.delete(session.id()));
            }
            case "expect" -> {
                Session found = load(session);
                assertThat(found == null ? null : new JsonObject(found.data()))
                        .as(description)
                        .isEqualTo(row.getJsonObject(2));
            }
            case "expectSessions" ->
                assertThat(await(store.size())).as(description).isEqualTo(row.getInteger(2));
            default -> throw new IllegalArgumentException("Unknown step in " + description);
        }
    }

    private String etag(Session session) {
        return await(NODE.client().get("sessions:" + name + ":" + KvSessionKeys.hash(session.id())))
                .etag();
    }
}
