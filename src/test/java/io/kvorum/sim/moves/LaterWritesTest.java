package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.check.History;
import io.kvorum.check.Seen;
import io.kvorum.check.Violation.Promise;
import io.kvorum.version.Versioned;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests what the history checker requires of reads after a simulated later build has written directly to the replicas.
 */
@Tag("medium")
class LaterWritesTest {
    private final MoveScript script = MoveScript.of(3);
    private final History history = script.cluster().history();

    private String writeAsLaterBuild() {
        script.cluster().futureBuildWriter().start();
        script.await("a write of a later build", () -> history.counts().acknowledged() > 0);
        script.cluster().futureBuildWriter().stop();
        return history.keys().get(0);
    }

    private void recordEmptyRead(String key) {
        history.read(key, 2).answered(Seen.of(Versioned.empty()), true);
        history.verify();
    }

    @Test
    void reads_must_see_a_write_that_a_stable_cluster_acknowledged() {
        String key = writeAsLaterBuild();

        assertThatThrownBy(() -> recordEmptyRead(key))
                .hasMessageContaining(Promise.READS_SEE_ACKNOWLEDGED_WRITES.text());
    }

    @Test
    void reads_may_miss_an_injected_write_that_skipped_the_new_replicas() {
        script.requestMoveTo(1, 4, 5);
        script.copyButHoldSwitch();
        script.client().put(2, "coordinated", "v");
        String key = writeAsLaterBuild();

        assertThat(script.holders("coordinated", "v", 4, 5)).isNotEmpty();
        assertThat(script.node(4).storedRecord(key)).isNull();
        assertThat(script.node(5).storedRecord(key)).isNull();
        assertThatCode(() -> recordEmptyRead(key)).doesNotThrowAnyException();
    }
}
