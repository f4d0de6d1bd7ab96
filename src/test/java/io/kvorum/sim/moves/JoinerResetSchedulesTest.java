package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript.Stage;
import io.kvorum.storage.EngineType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After its move is aborted, node 4 discards many pages of copied records. No other node has these records, as if they
 * had been purged.
 */
@Tag("long")
class JoinerResetSchedulesTest {
    private static final int RECORDS = 300;
    private static final List<String> KEYS =
            IntStream.range(0, RECORDS).mapToObj(i -> "key" + i).toList();

    private final MoveScript script = new MoveScript(3).configure("{\"tasks\":{\"maxBytesPerSecond\":65536}}");

    private int keyCount() {
        return script.node(4).process().storage().keyCount();
    }

    private List<TaskStatus> cleanups() {
        return script.node(4).process().coordinator().tasks().statuses().stream()
                .filter(task -> task.kind().equals("cleanup"))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void reset_continues_after_a_restart_and_a_power_loss_resurrects_no_records(EngineType engine) {
        int diskPercent = engine == EngineType.DISK ? 100 : 0;
        script.cluster()
                .tune(new Tuning(Tuning.NONE.busy(), 0, Tuning.AMPLE_MEMORY, diskPercent, Tuning.NONE.scans())
                        .asIfLarge());
        script.bootstrap().requestMoveTo(1, 4, 5);
        script.drop(".* transfer");
        script.advanceTo(Stage.COPYING);
        script.advance(1_000);
        KEYS.forEach(key -> script.injectWrite(key, "v".repeat(1_000), 4));
        assertThat(script.client().delete(1, "deleted")).isEqualTo(WRITTEN);
        script.crash(4, 5);
        script.await("the end of the move", () -> !script.topology(1).layout().isMoving());

        script.start(4, 5);
        script.await("half of the reset", () -> keyCount() < RECORDS / 2);
        assertThat(cleanups()).singleElement().matches(task -> task.done() > 0.4 && task.done() < 0.6);
        script.node(4).stop();
        script.await("the stop", () -> !script.node(4).isRunning());
        script.start(4);
        assertThat(keyCount()).isBetween(1, RECORDS / 2);

        script.await("the next move", () -> script.topology(4).layout().isMoving());
        assertThat(cleanups()).isEmpty();
        script.crash(4);
        script.start(4);
        assertThat(KEYS).allMatch(key -> script.node(4).storedRecord(key) == null);
        script.drop("");
        script.awaitMembers(1, 4, 5);
    }
}
