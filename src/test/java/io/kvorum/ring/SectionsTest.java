package io.kvorum.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Rings;
import io.kvorum.testing.Seeds;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class SectionsTest {
    @Test
    void keys_spread_over_all_sections_and_bytes_say_the_same_as_text() {
        BitSet met = new BitSet();
        for (int i = 0; i < 20 * Sections.COUNT; i++) {
            String key = "schlüssel" + i;
            byte[] within = ("--" + key + "-").getBytes(UTF_8);
            int section = Sections.of(key);
            assertThat(Sections.of(within, 2, within.length - 3)).isEqualTo(section);
            met.set(section);
        }
        assertThat(met.cardinality()).isEqualTo(Sections.COUNT);
        assertThat(met.length()).isEqualTo(Sections.COUNT);
    }

    @Test
    void all_sections_are_shared_where_every_node_has_every_key() {
        Ring ring = Rings.of(1, List.of("node1", "node2", "node3"), 150);
        assertThat(Sections.notShared(ring, 3, "node1", "node3").isEmpty()).isTrue();
        assertThat(Sections.notShared(ring, 3, "node1", "node4").cardinality()).isEqualTo(Sections.COUNT);
    }

    @Test
    void every_key_of_a_shared_section_has_both_replicas() {
        Ring ring = Rings.of(1, List.of("node1", "node2", "node3", "node4", "node5"), 150);
        BitSet notShared = Sections.notShared(ring, 3, "node2", "node5");
        Seeds.forEach(1, (random, unused) -> {
            int shared = 0;
            for (int i = 0; i < 200_000; i++) {
                String key = "key" + random.nextInt();
                PreferenceList replicas = ring.preferenceList(key, 3);
                if (!notShared.get(Sections.of(key))) {
                    assertThat(replicas.contains("node2") && replicas.contains("node5"))
                            .as(key)
                            .isTrue();
                    shared++;
                }
            }
            // Two of five nodes have three keys in ten in common, but for the sections that a token cuts through.
            assertThat(shared).isBetween(30_000, 80_000);
        });
    }
}
