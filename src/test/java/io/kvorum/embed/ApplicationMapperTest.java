package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.SerializationConfig;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.version.Value;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.DatabindCodec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application has set Vert.x's global mapper to write numbers as strings. */
class ApplicationMapperTest {
    private static final JsonObject OBJECT = JsonObject.of("n", 7L);
    private static final String MAPPED = "{\"n\":\"7\"}";

    private final SerializationConfig original = DatabindCodec.mapper().getSerializationConfig();
    private final Vertx vertx = Vertx.vertx();
    private KvClient bus;
    private KvClient http;

    @BeforeEach
    void start(@TempDir Path directory) {
        DatabindCodec.mapper().setConfig(original.with(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS.mappedFeature()));
        EmbeddedKvorum node = await(EmbeddedKvorum.start(vertx, Verticles.config("inside", directory)));
        bus = node.client();
        http = KvClient.http(vertx, KvClientOptions.of("127.0.0.1:" + node.port()));
    }

    @AfterEach
    void stop() {
        DatabindCodec.mapper().setConfig(original);
        await(vertx.close());
    }

    @Test
    void json_text_is_stored_as_it_is_spelled_and_read_with_its_numbers() {
        Value text = Value.json("{\"n\": [12345678901, 0.10000000000000000001,1e9999999999,null,true]}");
        for (KvClient client : List.of(bus, http)) {
            await(client.put("single", text, PutOptions.DEFAULT));
            await(client.batch(List.of(BatchRequest.put("batched", text, PutOptions.DEFAULT))));

            for (String key : List.of("single", "batched")) {
                assertThat(await(http.get(key)).text()).isEqualTo(text.asText());
                assertThat(await(bus.get(key)).text()).isEqualToIgnoringWhitespace(text.asText());
                await(client.delete(key));
            }
        }
    }

    @Test
    void text_of_several_lines_keeps_its_numbers_in_a_batch() {
        await(http.batch(List.of(BatchRequest.put("k", Value.json("[7,\n19.90]"), PutOptions.DEFAULT))));

        assertThat(await(http.get("k")).text()).isEqualTo("[7,19.90]");
    }

    @Test
    void the_applications_objects_are_written_by_its_mapper() {
        await(vertx.eventBus().request("kvorum.inside.kv.put", JsonObject.of("key", "message", "value", OBJECT)));
        await(bus.put("bus", OBJECT));
        await(http.put("http", OBJECT));
        await(bus.batch(List.of(BatchRequest.put("bus batch", OBJECT))));
        await(http.batch(List.of(BatchRequest.put("http batch", OBJECT))));
        await(KvSharedData.create(vertx, bus).getAsyncMap("map").compose(map -> map.put(OBJECT, OBJECT)));

        assertThat(await(http.list(ListOptions.of(""))).entries())
                .hasSize(6)
                .anyMatch(entry -> entry.key().endsWith("~json:" + MAPPED))
                .allSatisfy(
                        entry -> assertThat(await(http.get(entry.key())).text()).isEqualTo(MAPPED));
    }
}
