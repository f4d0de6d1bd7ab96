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

    private int keys() {
        return script.node(4).process().storage().keyCount();
    }

    private List<TaskStatus> cleanups() {
        return script.node(4).process().coordinator().tasks().statuses().stream()
                .filter(task -> task.kind().equals("cleanup"))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void reset_continues_after_a_restart_and_no_power_loss_brings_its_records_back(EngineType engine) {
        int diskPercent = engine == EngineType.DISK ? 100 : 0;
        script.cluster()
                .tune(new Tuning(Tuning.NONE.busy(), 0, Tuning.AMPLE_MEMORY, diskPercent, Tuning.NONE.scans())
                        .asIfLarge());
        script.found().wish(1, 4, 5);
        script.drop(".* transfer");
        script.reach(Stage.COPYING);
        script.pass(1_000);
        KEYS.forEach(key -> script.plant(key, "v".repeat(1_000), 4));
        assertThat(script.client().delete(1, "deleted")).isEqualTo(WRITTEN);
        script.kill(4, 5);
        script.until("the end of the move", () -> !script.topology(1).layout().isMoving());

        script.start(4, 5);
        script.until("half of the reset", () -> keys() < RECORDS / 2);
        assertThat(cleanups()).singleElement().matches(task -> task.done() > 0.4 && task.done() < 0.6);
        script.node(4).stop();
        script.until("the stop", () -> !script.node(4).isRunning());
        script.start(4);
        assertThat(keys()).isBetween(1, RECORDS / 2);

        script.until("the next move", () -> script.topology(4).layout().isMoving());
        assertThat(cleanups()).isEmpty();
        script.kill(4);
        script.start(4);
        assertThat(KEYS).allMatch(key -> script.node(4).held(key) == null);
        script.drop("");
        script.awaitMembers(1, 4, 5);
    }
}
