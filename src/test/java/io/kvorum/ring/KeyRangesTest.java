package io.kvorum.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.Rings;
import io.kvorum.testing.Seeds;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRangesTest {
    @Test
    void sets_agree_with_the_ring_key_by_key() {
        Seeds.forEach(30, (random, run) -> {
            List<String> nodes = List.of("a" + random.nextInt(), "b" + random.nextInt(), "c", "d");
            Ring ring = Rings.of(1, nodes, 1 + random.nextInt(8));
            int n = 1 + random.nextInt(4);
            List<KeyRanges> all =
                    nodes.stream().map(node -> KeyRanges.of(ring, node, n)).toList();
            assertThat(KeyRanges.inAtLeast(n, all)).isEqualTo(KeyRanges.ALL);
            assertThat(KeyRanges.inAtLeast(n + 1, all)).isEqualTo(KeyRanges.NONE);
            KeyRanges a = all.get(0);
            KeyRanges b = all.get(1);
            List<KeyRanges> made = List.of(KeyRanges.parse(a.toString()), a.plus(b), a.within(b), a.minus(b));
            for (int i = 0; i < 50; i++) {
                String key = "k" + random.nextInt();
                boolean inA = ring.preferenceList(key, n).contains(nodes.get(0));
                boolean inB = ring.preferenceList(key, n).contains(nodes.get(1));
                assertThat(made.stream().map(set -> set.contains(key)).toList())
                        .isEqualTo(List.of(inA, inA || inB, inA && inB, inA && !inB));
            }
        });
    }

    @Test
    void position_of_a_token_belongs_to_its_node() {
        Ring ring = Rings.of(1, List.of("a", "b"), 1);
        Token first = ring.tokens().get(0);
        Token second = ring.tokens().get(1);
        assertThat(KeyRanges.of(ring, second.node(), 1))
                .hasToString((first.position() + 1) + "-" + (second.position() + 1));
        long at = KeyHash.hash("key");
        assertThat(KeyRanges.parse(at + "-" + (at + 1)).contains("key")).isTrue();
        assertThat(KeyRanges.parse("0-" + at).contains("key")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2-1", "1-2,2-3", "1,2", "-1", "0-4294967297", "a-b", "1-2,"})
    void other_texts_are_refused(String text) {
        assertThatThrownBy(() -> KeyRanges.parse(text)).hasMessageContaining("key ranges in ascending order");
    }

    @Test
    void position_is_in_at_least_as_many_sets_as_contain_it_also_where_their_borders_meet() {
        List<KeyRanges> sets = Stream.of("0-4,6-9", "4-6", "2-6,8-9", "", "0-3,5-12", "4-6")
                .map(KeyRanges::parse)
                .toList();

        assertThat(IntStream.rangeClosed(1, 5)
                        .mapToObj(min -> KeyRanges.inAtLeast(min, sets).toString()))
                .containsExactly("0-12", "0-9", "2-3,4-6,8-9", "5-6", "");
    }
}
