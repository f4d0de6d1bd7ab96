package io.kvorum.sim.paxos;

import static io.kvorum.sim.paxos.RoundSchedulesTest.UNUSED_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.failure.FailureCode;
import io.kvorum.paxos.Vote;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.members.MemberScript;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reserved keys are purged soon after they are deleted or expire, and delayed messages must not resurrect them. The
 * replicas are a, b and c; x and y coordinate.
 */
@Tag("long")
class ReservedPurgeSchedulesTest {
    private static final long WALK_MILLIS = 10_000;
    /** Long enough to purge an unused reserved key, but too short to purge an ordinary tombstone. */
    private static final long PURGED_MILLIS = UNUSED_MILLIS + WALK_MILLIS + 2_000;

    private Script script;
    private SimNode a;
    private SimNode b;
    private SimNode c;
    private SimNode x;
    private SimNode y;

    @BeforeEach
    void startCluster() {
        script = new Script();
        a = script.replica(0);
        b = script.replica(1);
        c = script.replica(2);
        x = script.coordinator(0);
        y = script.coordinator(1);
    }

    private void assertPurgedWithin(long millis) {
        script.pass(millis);
        assertThat(script.states()).containsExactly(Versioned.empty());
    }

    private void assertAbsent() {
        for (SimNode silent : List.of(a, b, c)) {
            assertThat(script.readWithout(silent)).isEqualTo(Told.ABSENT);
        }
    }

    /** Returns the lock's record from the time when it was held. */
    private Record takeAndReleaseLock() {
        Told taken = script.call(x, Asked.create("holder"));
        Record held = a.held(Script.KEY);
        assertThat(script.call(x, Asked.remove(taken.etag())).isWritten()).isTrue();
        return held;
    }

    /** Returns whether the node removed the key, as a list of one, or null if it refused the floor. */
    private List<Boolean> askToPurge(SimNode node, long floorMillis) {
        return script.answer(
                node,
                new CoordinatorMessages.PurgeReserved(
                        new ReservedPurgeRequest(floorMillis, List.of(Script.KEY), true)));
    }

    @Test
    void expired_key_is_purged_and_can_be_created_again_with_a_later_timestamp() {
        Told first = script.call(x, Asked.create("x").lasting(1_000));

        assertPurgedWithin(1_000 + PURGED_MILLIS + WALK_MILLIS);

        assertThat(script.call(y, Asked.create("y")).timestamp()).isGreaterThan(first.timestamp());
    }

    @Test
    void key_that_all_its_replicas_purge_at_once_is_counted_once() {
        takeAndReleaseLock();

        assertPurgedWithin(PURGED_MILLIS);

        assertThat(script.times("key purged")).isOne();
    }

    @Test
    void failed_condition_on_an_absent_key_leaves_nothing() {
        script.hold(Calls.WRITES, x, a, b, c);
        script.begin(x, Asked.create("x"));
        x.kill();
        assertThat(script.call(y, Asked.remove("node1@0:1"))).isEqualTo(Told.conditionFailed(null));
        assertThat(script.states()).allMatch(Versioned::isReserved);
        script.start(x);

        assertPurgedWithin(PURGED_MILLIS);
    }

    @Test
    void expired_value_goes_while_a_replica_is_down_and_the_rest_when_it_is_back() {
        c.leaveDown();
        c.kill();
        script.call(x, Asked.create("x").lasting(5_000));
        Versioned written = script.held(a);
        assertThat(x.process().coordinator().repair().hintedHandoff().waiting(c.id()))
                .isOne();

        script.pass(5_000 + 2 * SimSettings.MAX_SKEW_MILLIS - 1_000);
        assertThat(script.held(a)).isEqualTo(written);
        script.pass(2 * PURGED_MILLIS);

        assertThat(List.of(script.held(a), script.held(b))).containsOnly(ReservedKeys.withoutValue(written));
        assertThat(script.held(a).values()).isEmpty();
        assertThat(x.process().coordinator().repair().hintedHandoff().waiting(c.id()))
                .isZero();
        script.start(c);
        assertPurgedWithin(PURGED_MILLIS);
    }

    @Test
    void expired_value_goes_although_its_round_had_to_exceed_a_promise_from_the_future() {
        HybridTimestamp future = HybridTimestamp.ofMillis(a.clock().wallMillis() + 7_200_000);
        Record promise = Record.of(Script.KEY, Versioned.empty().promising(future));
        for (SimNode replica : List.of(a, b, c)) {
            script.answer(replica, new StorageMessages.Receive(List.of(promise)));
        }
        assertThat(script.call(x, Asked.create("x").lasting(1_000)).isWritten()).isTrue();

        script.pass(1_000 + PURGED_MILLIS);

        assertThat(script.states()).allMatch(state -> state.values().isEmpty());
    }

    @Test
    void value_that_one_replica_has_dropped_is_written_down_before_a_reader_is_told() {
        script.call(x, Asked.create("x").lasting(60_000));
        Record dropped = Record.of(Script.KEY, ReservedKeys.withoutValue(script.held(a)));
        script.answer(a, new StorageMessages.Receive(List.of(dropped)));

        assertThat(script.readWithout(c)).isEqualTo(Told.ABSENT);

        assertAbsent();
    }

    @Test
    void replica_that_missed_the_release_is_repaired_so_that_the_key_can_go() {
        // Wait out the anti-entropy run that follows startup.
        script.pass(2 * WALK_MILLIS);
        Told taken = script.call(x, Asked.create("holder"));
        script.hold(Calls.ALL, y, c);
        script.call(y, Asked.remove(taken.etag()));
        assertThat(script.held(c).values()).hasSize(1);
        y.kill();
        script.hold(Calls.ALL, y, a, b);
        script.start(y);

        assertPurgedWithin(PURGED_MILLIS + WALK_MILLIS);
    }

    @Test
    void key_stays_while_a_member_is_silent_that_may_hold_a_write_of_unknown_outcome() {
        script.hold(Calls.WRITES, x, b, c);
        script.begin(x, Asked.create("unknown"));
        x.kill();
        script.start(x);
        script.hold(Calls.ALL, y, a);
        Told taken = script.call(y, Asked.create("y"));
        script.call(y, Asked.remove(taken.etag()));
        y.kill();
        script.start(y);
        assertThat(script.held(a).values()).hasSize(1);
        a.pause();

        script.pass(PURGED_MILLIS);

        assertThat(script.held(b).isReserved()).isTrue();
    }

    @ParameterizedTest(name = "late_step_does_not_bring_a_purged_lock_back({0})")
    @ValueSource(booleans = {false, true})
    void late_step_does_not_bring_a_purged_lock_back(boolean afterLossOfPower) {
        script.hold(Calls.ALL, x, c);
        Record held = takeAndReleaseLock();
        x.kill();
        script.start(x);
        assertPurgedWithin(PURGED_MILLIS);

        for (SimNode replica : List.of(a, c)) {
            if (afterLossOfPower) {
                replica.losePower();
                script.start(replica);
            }
            assertThat(script.deliverLate(replica, held)).isInstanceOf(Vote.Rejected.class);
            assertThat(script.held(replica).values()).isEmpty();
        }
    }

    @Test
    void node_whose_floor_is_damaged_starts_and_still_refuses_the_late_step() {
        Record held = takeAndReleaseLock();
        assertPurgedWithin(PURGED_MILLIS);
        a.kill();
        Map<String, byte[]> files = new HashMap<>(a.disk().files());
        files.put("floor.json", "{\"millis\":1".getBytes(StandardCharsets.UTF_8));
        a.restore(files, true);

        script.start(a);

        assertThat(script.deliverLate(a, held)).isInstanceOf(Vote.Rejected.class);
        assertThat(script.call(a, Asked.create("next")).isWritten()).isTrue();
    }

    @Test
    void late_copy_does_not_bring_a_purged_lock_back() {
        Record held = takeAndReleaseLock();
        assertPurgedWithin(PURGED_MILLIS);

        assertThat(script.copyLate(c, held).orElseThrow().code()).isEqualTo(FailureCode.KEY_RESERVED);

        assertAbsent();
    }

    @Test
    void value_below_the_floor_reaches_the_replica_that_missed_it_by_a_round() {
        script.pass(2 * WALK_MILLIS);
        script.hold(Calls.ALL, x, c);
        Told taken = script.call(x, Asked.create("lasts"));
        x.kill();
        script.pass(UNUSED_MILLIS);
        assertThat(askToPurge(c, taken.timestamp().millis() + 1_000)).containsExactly(false);
        assertThat(script.held(c).isEmpty()).isTrue();

        assertThat(script.call(y, Asked.GET).etag()).isEqualTo(taken.etag());

        script.until("the replica has it", () -> !script.held(c).values().isEmpty());
    }

    @Test
    void write_is_not_tried_again_once_the_key_that_showed_its_outcome_may_be_purged() {
        // The clock of x is so far behind that the replicas immediately accept a promise floor above its ballot.
        x.clock().skew(-2 * SimSettings.TIMEOUT_MILLIS);
        Hold writes = script.hold(Calls.WRITES, x, a, b, c);
        Script.Pending creator = script.begin(x, Asked.create("x"));
        long promised = script.held(a).promised().millis();
        for (SimNode replica : List.of(a, b, c)) {
            assertThat(askToPurge(replica, promised)).containsExactly(true);
        }

        writes.release();

        assertThat(creator.answer()).isEqualTo(Told.UNKNOWN);
        assertAbsent();
    }

    @Test
    void key_that_had_a_plain_write_stays_as_long_as_any_tombstone() {
        Told plain = script.call(a, Asked.put("plain"));
        Record copy = a.held(Script.KEY);
        script.call(x, Asked.remove(plain.etag()));

        script.pass(PURGED_MILLIS);
        script.copyLate(c, copy);

        assertThat(script.held(c).values()).isEmpty();
        script.until("the tombstone is gone", () -> script.states().equals(List.of(Versioned.empty())));
    }

    @Test
    void key_stays_as_long_as_any_tombstone_when_a_round_has_completed_a_plain_write() {
        Hold missed = script.hold(Calls.ALL, x, a);
        Told first = script.call(x, Asked.create("x"));
        // The round reaches only replicas that refused the plain write, so only the request knows that it was
        // replicated.
        Hold copies = script.hold(Calls.COPIES, a, b, c);
        Script.Pending sent = script.begin(a, Asked.put("plain"));
        script.hold(Calls.ALL, y, a);
        script.call(y, Asked.replace(first.etag(), "later"));
        a.slowDisk(FaultPlayer.RECOVERS_WITHIN / 1_000);
        copies.release();
        Told plain = sent.answer();
        assertThat(plain.isWritten()).isTrue();
        a.slowDisk(0);
        missed.release();
        assertThat(script.call(x, Asked.remove(plain.etag())).isWritten()).isTrue();

        script.pass(PURGED_MILLIS);

        assertThat(script.states()).allMatch(Versioned::isReserved);
    }

    @Test
    void key_whose_plain_write_has_expired_is_purged_soon() {
        Told plain = script.call(a, Asked.put("plain").lasting(1_000));
        script.call(x, Asked.remove(plain.etag()));

        assertPurgedWithin(1_000 + PURGED_MILLIS);
    }

    @Test
    void member_refuses_a_floor_below_which_one_of_its_writes_may_still_be_under_way() {
        long now = a.clock().wallMillis();

        assertThat(askToPurge(a, now - SimSettings.TIMEOUT_MILLIS / 2)).isNull();
        assertThat(askToPurge(a, now - SimSettings.TIMEOUT_MILLIS))
                .as("it takes part, and has nothing to remove")
                .containsExactly(false);
    }

    @Test
    void node_that_left_and_comes_back_with_its_files_brings_no_purged_key_back() {
        MemberScript members = MemberScript.of(3);
        assertThat(members.create(1, MemberScript.KEY, "holder")).isEqualTo("created");
        members.pass(100);
        members.kill(3);
        members.leave(1, 3);
        members.awaitVoters(1, 2);
        assertThat(members.delete(1, MemberScript.KEY)).isEqualTo("deleted");
        // The others keep requesting key ranges from the dead node for about five minutes, and purge nothing meanwhile.
        members.pass(360_000);
        assertThat(members.node(1).held(MemberScript.KEY)).isNull();

        members.join(1, 3);
        members.start(3);
        members.awaitVoters(1, 2, 3);
        members.kill(1, 3);
        members.start(3);
        members.until("a vote", () -> members.votes(3));

        assertThat(members.read(3, MemberScript.KEY)).isEqualTo("absent");
    }

    @Test
    void node_that_has_left_discards_its_reserved_keys() {
        MemberScript members = MemberScript.of(3);
        assertThat(members.create(1, MemberScript.KEY, "holder")).isEqualTo("created");
        members.pass(100);
        assertThat(members.node(3).held(MemberScript.KEY)).isNotNull();

        members.leave(1, 3);
        members.awaitVoters(1, 2);
        members.pass(10_000);

        assertThat(members.node(3).held(MemberScript.KEY)).isNull();
        assertThat(members.node(1).held(MemberScript.KEY)).isNotNull();
    }
}
