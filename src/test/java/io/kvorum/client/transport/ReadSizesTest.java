package io.kvorum.client.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.GetResult;
import io.kvorum.client.SiblingView;
import io.kvorum.request.DetachedForm;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReadSizesTest {
    /** 20 bytes, of which JSON escapes three. */
    private static final String LINE = "colour = \"darkblue\"\n";

    private static boolean countsAsLarge(Value value) {
        ReadSizes sizes = new ReadSizes();
        List<SiblingView> only = List.of(new SiblingView(value, null, Optional.empty()));
        for (int i = 0; i < 4; i++) {
            sizes.saw(new GetResult("k", only, Map.of(), null, null, null, new JsonObject()));
        }
        return sizes.areLarge();
    }

    @Test
    void text_with_many_escapes_is_large_from_about_half_the_usual_size() {
        assertThat(countsAsLarge(Value.text(LINE.repeat(1_500)))).isTrue();
        assertThat(countsAsLarge(new Value(LINE.repeat(800).getBytes(UTF_8), "text/plain")))
                .isTrue();
        assertThat(countsAsLarge(Value.text(LINE.repeat(600)))).isFalse();
    }

    @Test
    void values_that_need_no_escapes_are_large_only_from_the_usual_size() {
        byte[] binary = new byte[20_000];
        new Random(1).nextBytes(binary);
        assertThat(countsAsLarge(new Value(binary, "image/png"))).isFalse();
        assertThat(countsAsLarge(Value.json("[" + "\"a\",".repeat(7_000) + "1]")))
                .isFalse();
        assertThat(countsAsLarge(Value.text("x".repeat(ReadSizes.LARGE_BYTES - 1))))
                .isFalse();
        assertThat(countsAsLarge(Value.text("x".repeat(ReadSizes.LARGE_BYTES)))).isTrue();
    }

    @Test
    void a_value_that_a_node_would_not_detach_is_never_large() {
        assertThat(countsAsLarge(Value.text("\n".repeat(DetachedForm.MIN_BYTES - 1))))
                .isFalse();
        assertThat(countsAsLarge(Value.text("\n".repeat(DetachedForm.MIN_BYTES))))
                .isTrue();
    }
}
