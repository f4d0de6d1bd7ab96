package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RangeDigestsTest {
    private final RangeDigests digests = new RangeDigests(List.of(10L, 20L, Sections.WIDTH));

    @BeforeEach
    void hold_a_record_on_each_side_of_each_border() {
        long[] positions = {9, 10, 19, 20, Sections.WIDTH - 1, Sections.WIDTH, KeyHash.POSITIONS - 1};
        for (int i = 0; i < positions.length; i++) {
            digests.toggle(positions[i], 1L << i);
        }
    }

    private long[] of(String ranges) {
        return digests.of(Sections.within(KeyRanges.parse(ranges)));
    }

    @Test
    void a_bucket_between_borders_has_just_its_own_records() {
        assertThat(of("10-20")).containsExactly(0b110);
        assertThat(of("0-10,20-" + 2 * Sections.WIDTH)).containsExactly(0b1, 0b11000, 0b100000);
        assertThat(of(KeyRanges.ALL.toString()))
                .hasSize(Sections.COUNT)
                .startsWith(0b11111, 0b100000, 0)
                .endsWith(0b1000000);
    }

    @Test
    void a_bucket_of_another_ring_has_all_records_of_the_ranges_that_it_touches() {
        assertThat(of("9-11")).containsExactly(0b111);
    }
}
