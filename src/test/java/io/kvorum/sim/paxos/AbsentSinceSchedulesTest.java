package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult.Outcome;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Versioned;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore's put at replica a, while an application uses the replicas b and c. */
@Tag("medium")
class AbsentSinceSchedulesTest {
    private final PaxosScript script = new PaxosScript();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private long beganMillis = script.nowMillis();

    private Pending restore() {
        RequestOptions options =
                RequestOptions.NONE.with(RequestFields.ABSENT_SINCE, HybridTimestamp.ofMillis(beganMillis));
        return script.attempt(a, RegisterOperation.put("saved"), options);
    }

    private static RegisterOperation writeOf(String valueOrNull) {
        return valueOrNull == null ? RegisterOperation.DELETE : RegisterOperation.put(valueOrNull);
    }

    private void assertEveryMajorityReads(String value) {
        for (SimNode excluded : List.of(a, b, c)) {
            assertThat(script.readWithout(excluded).value()).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_or_delete_that_the_coordinator_has_missed_stays(boolean deletes) {
        String value = deletes ? null : "new";
        script.advance(PaxosScript.STEP_MILLIS);
        script.hold(Calls.REPLICATION, b, a);
        script.call(b, writeOf(value));

        assertThat(restore().awaitResult().outcome()).isEqualTo(Outcome.CONDITION_FAILED);

        assertEveryMajorityReads(value);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_or_delete_after_the_read_wins_although_its_clock_is_behind(boolean deletes) {
        String value = deletes ? null : "new";
        b.clock().setOffset(-b.config().clock().maxSkewMs() / 2);
        script.advance(2 * b.config().clock().maxSkewMs());
        Hold restored = script.hold(Calls.REPLICATION, a, b, c);
        Hold written = script.hold(Calls.REPLICATION, b, a);
        Pending put = restore();
        assertThat(script.stateAt(a).hasValue()).isTrue();

        assertThat(script.call(b, writeOf(value)).isWritten()).isTrue();
        restored.release();
        written.release();

        assertThat(put.awaitResult().isWritten()).isTrue();
        assertEveryMajorityReads(value);
    }

    @Test
    void an_insert_that_overtakes_the_put_is_not_replaced_by_a_round() {
        Hold restored = script.hold(Calls.REPLICATION, a, b, c);
        Pending put = restore();
        SimNode other = script.coordinator(0);
        script.hold(Calls.ALL, other, a);

        assertThat(script.call(other, RegisterOperation.create("new")).isWritten())
                .isTrue();
        restored.release();

        assertThat(put.awaitResult().isWritten()).isFalse();
        assertEveryMajorityReads("new");
    }

    @Test
    void a_retry_brings_its_own_value_from_one_replica_to_a_quorum_and_reserves_nothing() {
        Hold lost = script.hold(Calls.REPLICATION, a, b, c);
        restore();
        Pending retry = restore();
        assertThat(retry.isDone()).isFalse();

        lost.release();

        assertThat(retry.awaitResult().isWritten()).isTrue();
        assertThat(script.distinctStates())
                .singleElement()
                .matches(Versioned::hasValue)
                .matches(state -> !state.isReserved());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_key_that_was_deleted_just_before_the_restore_returns(boolean reserved) {
        script.call(b, reserved ? RegisterOperation.create("old") : RegisterOperation.put("old"));
        script.call(b, RegisterOperation.DELETE);
        beganMillis = script.nowMillis();

        assertThat(restore().awaitResult().isWritten()).isTrue();

        assertEveryMajorityReads("saved");
    }
}
