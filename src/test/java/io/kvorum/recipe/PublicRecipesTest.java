package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.released.Release;
import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.OneNode;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applications with a released client and with today's share their sessions, maps, counters and locks. */
class PublicRecipesTest {
    private static final List<Object> SCALARS = List.of(
            "text",
            "~text",
            true,
            'c',
            (byte) 1,
            (short) 2,
            3,
            4L,
            5.5f,
            6.5,
            BigInteger.TEN,
            new BigDecimal("1.10"),
            new UUID(1, 2),
            Instant.EPOCH);

    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    @Test
    void maps_counters_and_locks_are_stored_as_in_the_release() {
        KvSharedData shared =
                KvSharedData.create(NODE.vertx(), NODE.client()).allowedClasses(List.of("java.time.DayOfWeek"));
        AsyncMap<Object, Object> map = await(shared.getAsyncMap("shop:%"));
        SCALARS.forEach(scalar -> await(map.put(scalar, scalar)));
        await(map.put("document", JsonObject.of("size", 1)));
        await(map.put("buffer", Buffer.buffer("bytes")));
        await(map.put("array", "bytes".getBytes(UTF_8)));
        await(map.put(JsonObject.of("b", 2, "a", 1), "of a document"));
        await(map.put(Buffer.buffer("key"), "of a buffer"));
        await(map.put("key".getBytes(UTF_8), "of an array"));
        await(map.put(DayOfWeek.MONDAY, "of a serializable object"));
        await(await(shared.getCounter("visits")).addAndGet(7));
        List<String> stored = new ArrayList<>();
        for (KeyEntry entry : await(NODE.client().list(ListOptions.of(""))).entries()) {
            if (!entry.key().startsWith("sessions:")) {
                Value value = stored(entry.key());
                stored.add(entry.key() + " = " + value.asText() + ", type " + value.contentType());
            }
        }
        JsonObject lock = await(shared.withLock("nightly", () -> NODE.client()
                .get("lock:nightly")
                .map(read -> new JsonObject(read.value().asText()))));
        ApiBaseline.members(lock).forEach(member -> stored.add("lock:nightly has " + member));
        ApiBaseline.assertStillOffered(stored, "recipes");
    }

    @ParameterizedTest
    @EnumSource(names = {"VERSION_0_3", "VERSION_0_4", "VERSION_0_5"})
    void a_session_of_the_release_is_found_and_written_again_the_same(Release release) throws IOException {
        JsonObject released = new JsonObject(Files.readString(release.files().resolve("vertx-session.json")));
        Value value = new Value(released.getBinary("value"), released.getString("contentType"));
        await(NODE.client().put(released.getString("key"), value, PutOptions.DEFAULT));

        KvSession session = (KvSession) await(
                KvSessionStore.create(NODE.vertx(), NODE.client(), "shop:%").get(released.getString("id")));

        assertThat(session.timeout()).isEqualTo(600_000);
        assertThat(session.data()).isEqualTo(Map.of("user", "Ada", "items", 3, "cart", JsonObject.of("tea", 1)));
        assertThat(session.state().value()).isEqualTo(value);
    }

    private static Value stored(String key) {
        return await(NODE.client().get(key)).value();
    }
}
