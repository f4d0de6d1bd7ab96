package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.node.storage.ScanLimits;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a rebuild gives way to client writes while compaction lags on the receiving node. */
@Tag("long")
class CompactionLagSchedulesTest {
    private static final List<String> KEYS =
            IntStream.range(0, 80).mapToObj(i -> "key" + i).toList();
    /** Dropping these calls disables anti-entropy, so that only the rebuild transfers records. */
    private static final String REPAIRS = ".* (fetch|bucket-digests)";

    private static final RequestOptions TO_ALL = RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ALL);

    private final MoveScript script = MoveScript.of(3);

    private void beginRebuildWithLag() {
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
        script.node(3).process().setLagging(true);
        script.drop(REPAIRS);
        script.await("the first page", () -> rebuiltKeyCount() > 0);
    }

    private long rebuiltKeyCount() {
        return KEYS.stream()
                .filter(key -> !script.holders(key, "v", 3).isEmpty())
                .count();
    }

    private void writeEachSecond(String prefix, int seconds) {
        for (int i = 0; i < seconds; i++) {
            assertThat(script.client().put(1 + i % 3, prefix + i, "w", TO_ALL)).isEqualTo("written");
            assertThat(script.holders(prefix + i, "w", 3)).containsExactly(3);
            script.advance(1_000);
        }
    }

    @Test
    void rebuild_pauses_during_compaction_lag_without_blocking_writes_and_then_completes() {
        beginRebuildWithLag();

        writeEachSecond("delayed", 4);
        long first = rebuiltKeyCount();
        assertThat(first).as("a page of two slices").isBetween(1L, 2L * Tuning.PAGE_RECORDS);
        writeEachSecond("refused", 20);
        assertThat(rebuiltKeyCount()).isEqualTo(first);

        script.node(3).process().setLagging(false);
        script.awaitMembers(1, 2, 3);

        assertThat(rebuiltKeyCount()).isEqualTo(KEYS.size());
    }
}
