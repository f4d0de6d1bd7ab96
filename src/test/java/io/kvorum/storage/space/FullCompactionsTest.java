package io.kvorum.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FullCompactionsTest {
    private static final long MB = 1 << 20;
    private static final long TABLE = 90_000 * MB;

    private final FullCompactions compactions = new FullCompactions();

    @Test
    void a_small_gain_must_double_the_room() {
        assertThat(compactions.isWorthwhile(100 * MB, TABLE, 2_000 * MB, 0)).isFalse();
        assertThat(compactions.isWorthwhile(100 * MB, TABLE, 100 * MB, 0)).isTrue();
        assertThat(compactions.isWorthwhile(TABLE / 20, TABLE, TABLE, 0)).isTrue();
    }

    @Test
    void a_full_disk_rests_between_small_gains_of_about_one_size() {
        compactions.ended(100 * MB, 0, 1_000);

        assertThat(compactions.isWorthwhile(150 * MB, TABLE, -1, 20_000)).isFalse();
        assertThat(compactions.isWorthwhile(150 * MB, TABLE, -1, 21_000)).isTrue();
        assertThat(compactions.isWorthwhile(250 * MB, TABLE, -1, 1_000)).isTrue();
    }
}
