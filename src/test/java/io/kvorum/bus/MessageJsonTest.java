package io.kvorum.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
}
