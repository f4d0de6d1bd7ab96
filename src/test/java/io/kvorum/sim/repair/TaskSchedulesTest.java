package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.task.RunningTasks;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a rebuild obeys its rate limit, and reports whether it is throttled or stalled. */
@Tag("long")
class TaskSchedulesTest {
    private static final List<String> KEYS =
            IntStream.range(0, 160).mapToObj(i -> "key" + i).toList();
    /** Dropping these calls disables anti-entropy, so that only the rebuild transfers records. */
    private static final String REPAIRS = ".* (fetch|bucket-digests)";

    private final MoveScript script = MoveScript.of(3);
    private RunningTasks tasks;

    @BeforeEach
    void beginThrottledRebuild() {
        script.cluster()
                .tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, 100, ScanLimits.DEFAULT).asIfLarge());
        for (int number = 1; number <= 3; number++) {
            script.crash(number);
            script.start(number);
        }
        script.awaitMembers(1, 2, 3);
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2, 3));
        script.drop(REPAIRS + "|.* transfer");
        script.crash(3);
        script.node(3).wipe();
        script.start(3);
        tasks = script.node(3).process().coordinator().tasks();
        tasks.limit(OptionalLong.of(100));
        script.drop(REPAIRS);
        script.advance(60_000);
    }

    private TaskStatus rebuild() {
        return tasks.statuses().stream()
                .filter(task -> task.kind().equals("rebuild"))
                .findAny()
                .orElseThrow();
    }

    private long rebuiltKeyCount() {
        return KEYS.stream()
                .filter(key -> !script.holders(key, "v", 3).isEmpty())
                .count();
    }

    @Test
    void rebuild_keeps_to_the_limit_and_ends_soon_after_it_is_lifted() {
        assertThat(rebuiltKeyCount()).isBetween(10L, KEYS.size() / 2L);
        assertThat(rebuild().throttled()).isTrue();
        assertThat(rebuild().bytesPerSecond()).isBetween(50L, 150L);
        assertThat(rebuild().secondsLeft()).isPositive();

        tasks.limit(OptionalLong.empty());
        script.advance(10_000);

        assertThat(rebuiltKeyCount()).isEqualTo(KEYS.size());
        assertThat(tasks.statuses()).extracting(TaskStatus::kind).doesNotContain("rebuild");
    }

    @Test
    void rebuild_whose_calls_fail_is_stalled_until_they_succeed() {
        script.drop(REPAIRS + "|.* transfer.*");
        tasks.limit(OptionalLong.empty());
        script.advance(TaskStatus.STALLED_SECONDS * 1_000 + 5_000);
        assertThat(rebuild().isStalled()).isTrue();

        script.drop(REPAIRS);
        script.awaitMembers(1, 2, 3);

        assertThat(rebuiltKeyCount()).isEqualTo(KEYS.size());
        assertThat(tasks.statuses()).noneMatch(TaskStatus::isStalled);
    }
}
