package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class ListWarmupTest {
    /** A node goes on when the warm-up fails, so no other test would tell. */
    @Test
    void the_warmup_takes_a_whole_page_all_the_way() {
        assertThat(Buffer.buffer(ListWarmup.list()).toJsonObject().getJsonArray("keys"))
                .hasSize(1_000);
    }
}
