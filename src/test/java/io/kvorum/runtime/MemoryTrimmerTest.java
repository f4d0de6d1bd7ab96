package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryTrimmerTest {
    private int trims;

    @ParameterizedTest
    @CsvSource({"false, true, 2", "true, true, 400", "false, false, 40", "true, , 1"})
    void trims_are_rare_unless_the_limit_is_near_or_one_was_skipped_and_never_overlap(
            boolean isUrgent, Boolean isDone, int inTwoMinutes) {
        MemoryTrimmer trimmer = new MemoryTrimmer(() -> isUrgent, () -> {
            trims++;
            return isDone == null ? Promise.<Boolean>promise().future() : Future.succeededFuture(isDone);
        });

        for (int i = 0; i < 1_200; i++) {
            trimmer.tick();
        }

        assertThat(trims).isEqualTo(inTwoMinutes);
    }
}
