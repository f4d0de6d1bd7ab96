package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.released.Release;
import org.junit.jupiter.api.Test;

class LevelTest {
    @Test
    void levels_are_numbered_from_the_oldest_in_their_order_and_say_what_they_added() {
        int number = Level.OLDEST.number();
        for (Level level : Level.values()) {
            assertThat(level.number()).as(level.name()).isEqualTo(number++);
            assertThat(level.added()).as(level.name()).isNotBlank();
        }
    }

    /** A release that adds a level deletes the branches of the one before the last. */
    @Test
    void a_build_knows_the_level_of_the_last_release_and_at_most_the_next() {
        assertThat(Level.values()).hasSizeLessThanOrEqualTo(2);
        assertThat(Level.OLDEST.number()).isEqualTo(Release.LAST.level());
    }
}
