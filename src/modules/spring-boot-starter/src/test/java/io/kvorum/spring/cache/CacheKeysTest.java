package io.kvorum.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

class CacheKeysTest {
    record Name(String first, String last) {}

    @Test
    void different_keys_get_different_texts_that_fit_a_key() {
        Stream<Object> keys = Stream.of(
                new SimpleKey("a, b", "c"),
                new SimpleKey("a", "b, c"),
                new SimpleKey("a", null),
                new SimpleKey("a", "null"),
                new SimpleKey("a", "%null"),
                SimpleKey.EMPTY,
                List.of(""),
                "[]",
                "",
                "\ud800",
                "\ud801",
                "?",
                new int[] {1, 2},
                new int[] {12},
                new Name("a, last=b", "c"),
                new Name("a", "b, last=c"),
                Date.from(Instant.ofEpochMilli(1)),
                Date.from(Instant.ofEpochMilli(2)),
                "€".repeat(200),
                "€".repeat(999),
                "€".repeat(1000));

        assertThat(keys.map(key -> ByteBuffer.wrap(CacheKeys.of(key).text().getBytes(UTF_8))))
                .doesNotHaveDuplicates()
                .allMatch(bytes -> bytes.remaining() <= 600);
    }

    @Test
    void equal_keys_get_the_same_text() {
        assertThat(CacheKeys.of(new LinkedHashSet<>(List.of(2, 1))).text()).isEqualTo("[1,2]");
        assertThat(CacheKeys.of(new ArrayList<>(List.of(7L)))).isEqualTo(CacheKeys.of(List.of(7L)));
    }

    @Test
    void key_without_a_text_of_its_own_is_refused() {
        assertThatThrownBy(() -> CacheKeys.of(new SimpleKey(1, new Object())))
                .hasMessageContaining("java.lang.Object does not override toString()");
    }

    @Test
    void keys_are_equal_exactly_when_spring_takes_them_for_equal() {
        List<Object> keys = RandomKeys.generate(2000);
        List<CacheKey> stored = keys.stream().map(CacheKeys::of).toList();

        for (int i = 0; i < keys.size(); i++) {
            for (int j = 0; j < i; j++) {
                boolean isShared = stored.get(i).equals(stored.get(j));
                if (isShared != keys.get(i).equals(keys.get(j))) {
                    throw new AssertionError(
                            stored.get(i) + (isShared ? " is confused with " : " misses ") + stored.get(j));
                }
            }
        }
    }
}
