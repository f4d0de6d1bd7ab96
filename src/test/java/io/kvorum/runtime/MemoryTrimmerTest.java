package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryTrimmerTest {
    private int trims;

    @ParameterizedTest
    @CsvSource({"false, true, 2", "true, true, 400", "true, false, 1"})
    void trims_are_rare_unless_the_limit_is_near_and_never_overlap(boolean isUrgent, boolean ends, int inTwoMinutes) {
        MemoryTrimmer trimmer = new MemoryTrimmer(() -> isUrgent, () -> {
            trims++;
            return ends ? Future.succeededFuture() : Promise.promise().future();
        });

        for (int i = 0; i < 1_200; i++) {
            trimmer.tick();
        }

        assertThat(trims).isEqualTo(inTwoMinutes);
    }
}
