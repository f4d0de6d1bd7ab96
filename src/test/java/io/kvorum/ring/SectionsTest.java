package io.kvorum.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Rings;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class SectionsTest {
    @Test
    void keys_spread_over_all_sections() {
        BitSet met = new BitSet();
        for (int i = 0; i < 20 * Sections.COUNT; i++) {
            met.set(Sections.of("schlüssel" + i));
        }
        assertThat(met.cardinality()).isEqualTo(Sections.COUNT);
        assertThat(met.length()).isEqualTo(Sections.COUNT);
    }

    @Test
    void there_are_no_borders_where_every_node_has_every_key() {
        Ring ring = Rings.of(1, List.of("node1", "node2", "node3"), 150);
        assertThat(Sections.borders(ring, "node1")).isEmpty();
    }

    @Test
    void the_borders_of_a_node_are_those_of_the_ranges_that_it_shares_with_each_other_node() {
        Ring ring = Rings.of(1, List.of("node1", "node2", "node3", "node4", "node5", "node6"), 150);
        KeyRanges own = ring.rangesOf("node2");
        List<Long> expected = ring.nodes().stream()
                .flatMapToLong(other -> ring.rangesOf(other).within(own).borders())
                .filter(border -> border > 0)
                .sorted()
                .distinct()
                .boxed()
                .toList();

        assertThat(Sections.borders(ring, "node2")).hasSizeGreaterThan(150).isEqualTo(expected);
    }
}
