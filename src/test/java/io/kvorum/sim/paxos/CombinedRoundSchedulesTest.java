package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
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

    private Script script;
    private SimNode home;
    private SimNode b;
    private SimNode c;
    private SimNode x;
    private Told first;

    @BeforeEach
    void startCluster() {
        script = new Script(ALWAYS_BUSY);
        home = script.replica(0);
        b = script.replica(1);
        c = script.replica(2);
        x = script.coordinator(0);
        first = script.call(home, Asked.create("first"));
    }

    /** Makes the write during which the home probes the other replicas. Its later rounds are combined. */
    private Told warmUp() {
        return script.call(home, Asked.after(first, "old").lasting(3_000));
    }

    private String valueAt(SimNode replica) {
        return script.held(replica).last().value().asText();
    }

    private void assertStands(String value) {
        for (SimNode silent : List.of(home, b, c)) {
            assertThat(script.readWithout(silent).value()).isEqualTo(value);
        }
    }

    @Test
    void one_call_to_one_replica_decides_and_the_home_holds_nothing_before_it() {
        Told old = warmUp();
        Hold toB = script.hold(Calls.ALL, home, b);
        script.hold(Calls.ALL, home, c);
        Pending write = script.begin(home, Asked.after(old, "new"));
        assertThat(valueAt(home)).isEqualTo("old");

        toB.deliver();

        assertThat(write.isAnswered()).isTrue();
        assertThat(write.answer().isWritten()).isTrue();
        assertStands("new");
    }

    @Test
    void replica_that_has_not_read_the_probe_gets_two_steps() {
        script.hold(Calls.COMBINED, home, c);
        Told old = warmUp();

        script.call(home, Asked.after(old, "new"));

        assertThat(valueAt(c)).isEqualTo("new");
    }

    @Test
    void home_that_missed_a_write_does_not_replace_it() {
        Told old = warmUp();
        script.hold(Calls.ALL, x, home);
        Told missed = script.call(x, Asked.after(old, "missed"));

        assertThat(script.call(home, Asked.after(old, "new"))).isEqualTo(Told.conditionFailed(missed.etag()));
        assertStands("missed");
    }

    @Test
    void round_that_one_replica_refuses_does_not_wait_for_a_silent_one() {
        Told old = warmUp();
        script.hold(Calls.ALL, x, b);
        Told missed = script.call(x, Asked.after(old, "missed"));
        script.hold(Calls.ALL, home, c);

        Pending write = script.begin(home, Asked.after(missed, "new"));
        script.pass(250);

        assertThat(write.isAnswered()).isTrue();
        assertThat(write.answer().isWritten()).isTrue();
    }

    @Test
    void combined_step_that_fails_leaves_no_hint() {
        Told old = warmUp();
        script.hold(Calls.ALL, x, home);
        script.call(x, Asked.after(old, "missed"));
        script.hold(Calls.VOTES, home, b, c);

        assertThat(script.call(home, Asked.after(old, "new")).isWritten()).isFalse();
        script.pass(5_000);

        assertStands("missed");
    }

    @Test
    void replica_that_missed_a_write_gets_the_next_one_all_the_same() {
        Told old = warmUp();
        script.hold(Calls.ALL, x, c);
        Told missed = script.call(x, Asked.after(old, "missed"));

        assertThat(script.call(home, Asked.after(missed, "new")).isWritten()).isTrue();
        assertThat(valueAt(c)).isEqualTo("new");
    }

    @Test
    void value_that_has_expired_at_the_others_is_not_replaced() {
        Told old = warmUp();
        b.clock().skew(4_000);
        c.clock().skew(4_000);

        assertThat(script.call(home, Asked.after(old, "new"))).isEqualTo(Told.conditionFailed(null));
    }

    @Test
    void home_whose_disk_hangs_sends_no_combined_step_and_writes_in_two() {
        Told old = warmUp();
        Hold combined = script.holdEverywhere(Calls.COMBINED);
        home.slowDisk(FaultPlayer.RECOVERS_WITHIN);

        assertThat(script.call(home, Asked.after(old, "new")).isWritten()).isTrue();
        assertThat(combined.isEmpty()).isTrue();
    }
}
