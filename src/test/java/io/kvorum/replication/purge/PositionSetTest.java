package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PositionSetTest {
    private static final KeyRanges WITHIN = KeyRanges.parse("10-20,1000-1030,4294967290-4294967296");
    private static final KeyRanges ADDED = KeyRanges.parse("19-20,1010-1017,4294967295-4294967296");

    private static long[] positions(KeyRanges ranges) {
        return LongStream.concat(LongStream.range(0, 2_000), LongStream.range(KeyHash.POSITIONS - 9, KeyHash.POSITIONS))
                .filter(ranges::contains)
                .toArray();
    }

    private static long[] contained(long bits) {
        PositionSet set = new PositionSet(WITHIN, bits);
        set.add(ADDED);
        return LongStream.of(positions(WITHIN)).filter(set::mayContain).toArray();
    }

    @Test
    void with_a_bit_for_each_position_it_contains_exactly_what_was_added() {
        assertThat(contained(100)).containsExactly(positions(ADDED));
    }

    @Test
    void with_fewer_bits_it_contains_more_but_never_less() {
        for (int bits = 1; bits < 100; bits++) {
            assertThat(contained(bits)).as("%d bits", bits).contains(positions(ADDED));
        }
    }

    @Test
    void whole_ring_fits_however_many_bits_are_wanted() {
        PositionSet set = new PositionSet(KeyRanges.ALL, Long.MAX_VALUE);

        set.add(KeyRanges.parse("4294967295-4294967296"));

        assertThat(set.mayContain(KeyHash.POSITIONS - 1)).isTrue();
        assertThat(set.mayContain(KeyHash.POSITIONS - 2 * KeyHash.POSITIONS / PositionSet.MAX_BITS))
                .isFalse();
    }
}
