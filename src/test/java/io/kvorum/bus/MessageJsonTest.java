package io.kvorum.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

class MessageJsonTest {
    @Test
    void a_document_keeps_its_text_unless_an_interceptor_has_changed_it() {
        byte[] text = "{\"card\": 4242}".getBytes(UTF_8);
        DocumentMessage message = new DocumentMessage(text);
        message.mergeIn(DocumentMessage.parse(text));
        assertThat(MessageJson.write(message)).asString(UTF_8).isEqualTo("{\"value\":{\"card\": 4242}}");

        message.getJsonObject("value").remove("card");
        assertThat(MessageJson.write(message)).asString(UTF_8).isEqualTo("{\"value\":{}}");
    }

    @Test
    void a_delivered_document_is_parsed_only_for_an_interceptor_and_keeps_its_scale() {
        byte[] text = "{\"price\": 19.90, \"card\": 4242}".getBytes(UTF_8);
        JsonObject sent = new DocumentMessage(text).mergeIn(DocumentMessage.parse(text));
        JsonObject delivered = sent.copy();
        assertThat(((DocumentMessage) delivered).isUnchanged()).isTrue();
        assertThat(UnparsedObject.textOrNull(delivered.getJsonObject("value"))).isEqualTo(text);

        delivered.getJsonObject("value").remove("card");
        assertThat(MessageJson.write(delivered)).asString(UTF_8).isEqualTo("{\"value\":{\"price\":19.90}}");
        assertThat(sent.getJsonObject("value").size()).isEqualTo(2);
        assertThat(((DocumentMessage) sent).isUnchanged()).isTrue();
    }
}
