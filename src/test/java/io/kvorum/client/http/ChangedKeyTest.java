package io.kvorum.client.http;

import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.request.KeyChecksum;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ChangedKeyTest {
    private Vertx vertx;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
    }

    @Test
    void the_checksum_is_the_crc_32_that_other_languages_have() {
        assertThat(KeyChecksum.of("123456789")).isEqualTo("cbf43926");
    }

    @Test
    void the_answer_of_a_node_that_ignores_the_checksum_shows_that_another_key_was_hit() {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.override(request -> request.response().end("{\"key\":\"b\",\"value\":\"of b\"}"));
        KvClient client = KvClient.http(vertx, KvClientOptions.of(node.endpoint()));

        assertThat(awaitFailure(client.get("a/../b"), RejectedException.class))
                .hasMessageContaining("read the key \"b\"");
        assertThat(awaitFailure(client.put("a/../b", "v"), UnknownOutcomeException.class))
                .hasMessageContaining("wrote the key \"b\"");
        awaitFailure(client.delete("a/../b"), UnknownOutcomeException.class);
    }
}
