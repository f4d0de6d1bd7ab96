package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.storage.metadata.PromiseHorizon;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Paxos rounds that combine prepare and accept in one message. The replicas are the key's home, b and c; x is another
 * coordinator.
 */
@Tag("long")
class CombinedRoundSchedulesTest {
    private static final Tuning ALWAYS_BUSY = LongStream.range(0, 100)
            .mapToObj(Tuning::draw)
            .filter(drawn -> drawn.busy().writes() == 1 && drawn.diskPercent() == 0 && !drawn.hasSmallMemory())
            .findFirst()
            .orElseThrow();

    private PaxosScript script;
    private SimNode home;
    private SimNode b;
    private SimNode c;
    private SimNode x;
    private RegisterResult first;

    @BeforeEach
    void startCluster() {
        script = new PaxosScript(ALWAYS_BUSY);
        home = script.replica(0);
        b = script.replica(1);
        c = script.replica(2);
        x = script.coordinator(0);
        first = script.call(home, RegisterOperation.create("first"));
    }

    /** Makes a write that shows the home that all replicas are healthy. Its later rounds are combined. */
    private RegisterResult warmUp() {
        return script.call(home, RegisterOperation.after(first, "old").lasting(3_000));
    }

    private String valueAt(SimNode replica) {
        return script.stateAt(replica).last().value().asText();
    }

    private void assertEveryMajorityReads(String value) {
        for (SimNode excluded : List.of(home, b, c)) {
            assertThat(script.readWithout(excluded).value()).isEqualTo(value);
        }
    }

    @Test
    void one_call_to_one_replica_decides_and_the_home_stores_the_value_only_afterwards() {
        RegisterResult old = warmUp();
        Hold toB = script.hold(Calls.ALL, home, b);
        script.hold(Calls.ALL, home, c);
        Pending write = script.submit(home, RegisterOperation.after(old, "new"));
        assertThat(valueAt(home)).isEqualTo("old");

        toB.deliver();

        assertThat(write.isDone()).isTrue();
        assertThat(write.awaitResult().isWritten()).isTrue();
        assertEveryMajorityReads("new");
    }

    @Test
    void home_that_missed_a_write_does_not_replace_it() {
        RegisterResult old = warmUp();
        script.hold(Calls.ALL, x, home);
        RegisterResult missed = script.call(x, RegisterOperation.after(old, "missed"));

        assertThat(script.call(home, RegisterOperation.after(old, "new")))
                .isEqualTo(RegisterResult.conditionFailed(missed.etag()));
        assertEveryMajorityReads("missed");
    }

    @Test
    void round_that_one_replica_refuses_does_not_wait_for_a_silent_one() {
        RegisterResult old = warmUp();
        script.hold(Calls.ALL, x, b);
        RegisterResult missed = script.call(x, RegisterOperation.after(old, "missed"));
        script.hold(Calls.ALL, home, c);

        Pending write = script.submit(home, RegisterOperation.after(missed, "new"));
        script.advance(250);

        assertThat(write.isDone()).isTrue();
        assertThat(write.awaitResult().isWritten()).isTrue();
    }

    @Test
    void failed_combined_round_leaves_no_hint() {
        RegisterResult old = warmUp();
        script.hold(Calls.ALL, x, home);
        script.call(x, RegisterOperation.after(old, "missed"));
        script.hold(Calls.VOTES, home, b, c);

        assertThat(script.call(home, RegisterOperation.after(old, "new")).isWritten())
                .isFalse();
        script.advance(5_000);

        assertEveryMajorityReads("missed");
    }

    @Test
    void replica_that_missed_a_write_still_gets_the_next_one() {
        RegisterResult old = warmUp();
        script.hold(Calls.ALL, x, c);
        RegisterResult missed = script.call(x, RegisterOperation.after(old, "missed"));

        assertThat(script.call(home, RegisterOperation.after(missed, "new")).isWritten())
                .isTrue();
        assertThat(valueAt(c)).isEqualTo("new");
    }

    @Test
    void value_that_has_expired_at_the_others_is_not_replaced() {
        RegisterResult old = warmUp();
        b.clock().setOffset(4_000);
        c.clock().setOffset(4_000);

        assertThat(script.call(home, RegisterOperation.after(old, "new")))
                .isEqualTo(RegisterResult.conditionFailed(null));
    }

    @Test
    void home_with_a_hung_disk_and_an_unsynced_promise_needs_no_second_round() {
        RegisterResult old = warmUp();
        Hold prepares = script.holdEverywhere(Calls.QUERIES_AND_PREPARES);
        home.slowDisk(FaultInjector.RECOVERY_TIMEOUT_NANOS);

        assertThat(script.call(home, RegisterOperation.after(old, "new")).isWritten())
                .isTrue();
        assertThat(prepares.isEmpty()).isTrue();
    }

    @Test
    void home_with_a_hung_disk_falls_back_to_two_phases() {
        RegisterResult old = warmUp();
        // Beyond the horizon, the home's promise needs its disk.
        script.advance(PromiseHorizon.AHEAD_MILLIS);
        Hold combined = script.holdEverywhere(Calls.COMBINED);
        home.slowDisk(FaultInjector.RECOVERY_TIMEOUT_NANOS);

        assertThat(script.call(home, RegisterOperation.after(old, "new")).isWritten())
                .isTrue();
        assertThat(combined.isEmpty()).isTrue();
    }
}
