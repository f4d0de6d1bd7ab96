package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveClient.ABSENT;
import static io.kvorum.sim.moves.MoveClient.FROM_ALL;
import static io.kvorum.sim.moves.MoveClient.IF_ABSENT;
import static io.kvorum.sim.moves.MoveClient.LINEARIZABLE;
import static io.kvorum.sim.moves.MoveClient.TO_ALL;
import static io.kvorum.sim.moves.MoveClient.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript.Stage;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.Expiry;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Values that expire during a long move from members 1, 2, 3 to 1, 2, 4. Their bytes are freed, but their records
 * remain.
 */
@Tag("long")
class MoveExpirySchedulesTest {
    /** Long enough for every node to sweep a value with a TTL of a few seconds. */
    private static final long SWEPT_MILLIS = 45_000;

    private static final int CAPACITY_BYTES = 40_000;
    private static final String SESSION = "s".repeat(1_000);
    private static final String TRANSFERS = ".* transfer";
    private static final RequestOptions IF_PRESENT = RequestOptions.NONE.with(RequestFields.IF_MATCH, ETags.ANY);

    private final MoveScript script = new MoveScript(3);
    private final MoveClient client = script.client();

    private void bootstrap(EngineType engine, MemorySettings memory, long quotaBytes) {
        int diskPercent = engine == EngineType.DISK ? 100 : 0;
        script.cluster().tune(new Tuning(Tuning.NONE.busy(), 0, memory, diskPercent, Tuning.NONE.scans(), quotaBytes));
        script.bootstrap();
    }

    /** Begins the move, whose transfers stall until the test stops dropping them. */
    private void beginMove() {
        script.requestMoveTo(1, 2, 4);
        script.drop(TRANSFERS);
        script.advanceTo(Stage.COPYING);
        script.advance(1_000);
    }

    private static RequestOptions expiring(RequestOptions options) {
        return options.with(RequestFields.TTL, Expiry.after(3_000));
    }

    /** Writes twice the capacity, slowly enough for the sweeps to keep up. */
    private void writeSessionsThroughMove(RequestOptions options) {
        beginMove();
        int sessions = 2 * CAPACITY_BYTES / SESSION.length();
        for (int i = 0; i < sessions; i++) {
            assertThat(client.put(1 + i % 4, "session" + i, SESSION, expiring(options)))
                    .isEqualTo(WRITTEN);
            script.advance(3_000);
        }
        script.advance(SWEPT_MILLIS);

        assertThat(script.topology(1).layout().isMoving()).isTrue();
        for (int at = 1; at <= 4; at++) {
            assertThat(script.node(at).process().storage().keyCount()).isZero();
            assertThat(script.node(at).storedRecord("session0")).isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, false", "DISK, false", "MEMORY, true", "DISK, true"})
    void sessions_and_idempotency_keys_do_not_fill_a_quota(EngineType engine, boolean isReserved) {
        bootstrap(engine, Tuning.AMPLE_MEMORY, CAPACITY_BYTES);

        writeSessionsThroughMove(isReserved ? IF_ABSENT : TO_ALL);
    }

    @Test
    void sessions_do_not_fill_the_memory() {
        bootstrap(EngineType.MEMORY, new MemorySettings(CAPACITY_BYTES, 12_000, 0, 0, 2_048), 0);

        writeSessionsThroughMove(TO_ALL);
    }

    @Test
    void full_quota_names_the_move_and_frees_itself_when_its_values_expire() {
        script.configure(MoveScript.PURGING);
        bootstrap(EngineType.MEMORY, Tuning.AMPLE_MEMORY, CAPACITY_BYTES);
        beginMove();

        assertThat(IntStream.range(0, 50)
                        .mapToObj(i -> client.put(1, "session" + i, SESSION, expiring(TO_ALL)))
                        .toList())
                .last()
                .asString()
                .contains("Quota exceeded", "until the layout change ends");

        script.advance(SWEPT_MILLIS);
        assertThat(client.put(1, "next", SESSION)).isEqualTo(WRITTEN);
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, false", "DISK, false", "MEMORY, true", "DISK, true"})
    void sweeping_an_expired_value_does_not_resurrect_the_value_that_it_replaced(
            EngineType engine, boolean isCancelled) {
        bootstrap(engine, Tuning.AMPLE_MEMORY, 0);
        beginMove();
        script.injectWrite("key", "old", 1, 2, 3, 4);
        script.advance(1);
        script.drop(TRANSFERS + "|.>[34] (replicate|\\S*digests)|3>. \\S*digests");
        assertThat(client.put(1, "key", "new", expiring(RequestOptions.NONE))).isEqualTo(WRITTEN);
        script.advance(SWEPT_MILLIS);
        assertThat(script.holders("key", "new", 1, 2)).isEmpty();
        assertThat(script.holders("key", "old", 3, 4)).containsExactly(3, 4);

        if (isCancelled) {
            assertThat(script.cancel(1)).isEqualTo("ok");
        }
        script.drop("");
        script.awaitMembers(1, 2, isCancelled ? 3 : 4);

        assertThat(client.get(1, "key", FROM_ALL)).isEqualTo(ABSENT);
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void lock_that_was_renewed_outlasts_the_sweep_of_a_newcomer_that_missed_the_renewal(EngineType engine) {
        bootstrap(engine, Tuning.AMPLE_MEMORY, 0);
        beginMove();
        assertThat(client.put(1, "lock", "mine", expiring(IF_ABSENT))).isEqualTo(WRITTEN);
        script.advance(100);
        assertThat(script.holders("lock", "mine", 4)).containsExactly(4);
        script.drop(TRANSFERS + "|.>4 (replicate|look|reserve|accept)");
        assertThat(client.put(1, "lock", "mine", IF_PRESENT)).isEqualTo(WRITTEN);
        script.advance(SWEPT_MILLIS);
        assertThat(script.holders("lock", "mine", 1, 2, 4)).containsExactly(1, 2);

        script.drop("");
        script.awaitMembers(1, 2, 4);
        script.crash(1, 3);

        assertThat(client.get(4, "lock", LINEARIZABLE)).isEqualTo("mine");
    }
}
