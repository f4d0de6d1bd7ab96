package io.kvorum.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.PutOptions;
import io.kvorum.request.RequestOptions;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchItemsTest {
    private static JsonObject item(String key, String text) {
        KvRequest put = KvRequest.put(key, Value.text(text), PutOptions.DEFAULT);
        return Buffer.buffer(BatchItems.json(put, RequestOptions.NONE, null)).toJsonObject();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "a\",\"op\":\"delete", "back\\slash", "two\nlines", "é", "漢字", "😀"})
    void a_key_and_a_value_stay_the_texts_that_they_are(String text) {
        assertThat(item(text, "v")).isEqualTo(JsonObject.of("op", "put", "key", text, "value", "v"));
        assertThat(item("k", text)).isEqualTo(JsonObject.of("op", "put", "key", "k", "value", text));
    }
}
