package io.kvorum.sim.paxos;

import static io.kvorum.sim.paxos.RoundSchedulesTest.UNUSED_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.failure.FailureCode;
import io.kvorum.paxos.Vote;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.members.MemberScript;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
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
    private static final long SCAN_INTERVAL_MILLIS = 10_000;
    /** Long enough to purge an unused reserved key, but too short to purge an ordinary tombstone. */
    private static final long PURGED_MILLIS = UNUSED_MILLIS + SCAN_INTERVAL_MILLIS + 2_000;

    private PaxosScript script;
    private SimNode a;
    private SimNode b;
    private SimNode c;
    private SimNode x;
    private SimNode y;

    @BeforeEach
    void startCluster() {
        script = new PaxosScript();
        a = script.replica(0);
        b = script.replica(1);
        c = script.replica(2);
        x = script.coordinator(0);
        y = script.coordinator(1);
    }

    private void assertPurgedWithin(long millis) {
        script.advance(millis);
        assertThat(script.distinctStates()).containsExactly(Versioned.empty());
    }

    private void assertAbsent() {
        for (SimNode excluded : List.of(a, b, c)) {
            assertThat(script.readWithout(excluded)).isEqualTo(RegisterResult.ABSENT);
        }
    }

    /** Returns the lock's record from the time when it was held. */
    private Record acquireAndReleaseLock() {
        RegisterResult acquired = script.call(x, RegisterOperation.create("holder"));
        Record held = a.storedRecord(PaxosScript.KEY);
        assertThat(script.call(x, RegisterOperation.remove(acquired.etag())).isWritten())
                .isTrue();
        return held;
    }

    /** Returns whether the node removed the key, as a list of one, or null if it refused the floor. */
    private List<Boolean> requestPurge(SimNode node, long floorMillis) {
        return script.requestOrFail(
                node,
                new CoordinatorMessages.PurgeReserved(
                        new ReservedPurgeRequest(floorMillis, List.of(PaxosScript.KEY), true)));
    }

    @Test
    void expired_key_is_purged_and_can_be_created_again_with_a_later_timestamp() {
        RegisterResult first = script.call(x, RegisterOperation.create("x").lasting(1_000));

        assertPurgedWithin(1_000 + PURGED_MILLIS + SCAN_INTERVAL_MILLIS);

        assertThat(script.call(y, RegisterOperation.create("y")).timestamp()).isGreaterThan(first.timestamp());
    }

    @Test
    void key_that_all_its_replicas_purge_at_once_is_counted_once() {
        acquireAndReleaseLock();

        assertPurgedWithin(PURGED_MILLIS);

        assertThat(script.coverageCount("key purged")).isOne();
    }

    @Test
    void failed_condition_on_an_absent_key_leaves_nothing() {
        script.hold(Calls.ACCEPTS, x, a, b, c);
        script.submit(x, RegisterOperation.create("x"));
        x.kill();
        assertThat(script.call(y, RegisterOperation.remove("node1@0:1")))
                .isEqualTo(RegisterResult.conditionFailed(null));
        assertThat(script.distinctStates()).allMatch(Versioned::isReserved);
        script.start(x);

        assertPurgedWithin(PURGED_MILLIS);
    }

    @Test
    void expired_value_is_freed_while_a_replica_is_down_and_its_record_is_purged_when_it_returns() {
        c.disableAutoRestart();
        c.kill();
        script.call(x, RegisterOperation.create("x").lasting(5_000));
        Versioned written = script.stateAt(a);
        assertThat(x.process().coordinator().repair().hintedHandoff().waiting(c.id()))
                .isOne();

        script.advance(5_000 + 2 * SimSettings.MAX_SKEW_MILLIS - 1_000);
        assertThat(script.stateAt(a)).isEqualTo(written);
        // One sweep later, and before the dead member is excluded.
        script.advance(11_000);

        assertThat(List.of(script.stateAt(a), script.stateAt(b))).containsOnly(ReservedKeys.withoutValue(written));
        assertThat(script.stateAt(a).values()).isEmpty();
        assertThat(x.process().coordinator().repair().hintedHandoff().waiting(c.id()))
                .isZero();
        script.start(c);
        assertPurgedWithin(PURGED_MILLIS);
    }

    @Test
    void expired_value_is_freed_although_its_round_had_to_exceed_a_promise_from_the_future() {
        HybridTimestamp future = HybridTimestamp.ofMillis(a.clock().wallMillis() + 7_200_000);
        Record promise = Record.of(PaxosScript.KEY, Versioned.empty().promising(future));
        for (SimNode replica : List.of(a, b, c)) {
            script.requestOrFail(replica, new StorageMessages.Receive(List.of(promise)));
        }
        assertThat(script.call(x, RegisterOperation.create("x").lasting(1_000)).isWritten())
                .isTrue();

        script.advance(1_000 + PURGED_MILLIS);

        assertThat(script.distinctStates()).allMatch(state -> state.values().isEmpty());
    }

    @Test
    void read_replicates_an_expiry_seen_on_one_replica_before_reporting_it() {
        script.call(x, RegisterOperation.create("x").lasting(60_000));
        Record dropped = Record.of(PaxosScript.KEY, ReservedKeys.withoutValue(script.stateAt(a)));
        script.requestOrFail(a, new StorageMessages.Receive(List.of(dropped)));

        assertThat(script.readWithout(c)).isEqualTo(RegisterResult.ABSENT);

        assertAbsent();
    }

    @Test
    void replica_that_missed_the_release_is_repaired_so_that_the_key_can_be_purged() {
        // Wait out the anti-entropy run that follows startup.
        script.advance(2 * SCAN_INTERVAL_MILLIS);
        RegisterResult acquired = script.call(x, RegisterOperation.create("holder"));
        script.hold(Calls.ALL, y, c);
        script.call(y, RegisterOperation.remove(acquired.etag()));
        assertThat(script.stateAt(c).values()).hasSize(1);
        y.kill();
        script.hold(Calls.ALL, y, a, b);
        script.start(y);

        assertPurgedWithin(PURGED_MILLIS + SCAN_INTERVAL_MILLIS);
    }

    @Test
    void key_is_kept_while_an_unresponsive_member_may_hold_a_write_of_unknown_outcome() {
        script.hold(Calls.ACCEPTS, x, b, c);
        script.submit(x, RegisterOperation.create("unknown"));
        x.kill();
        script.start(x);
        script.hold(Calls.ALL, y, a);
        RegisterResult acquired = script.call(y, RegisterOperation.create("y"));
        script.call(y, RegisterOperation.remove(acquired.etag()));
        y.kill();
        script.start(y);
        assertThat(script.stateAt(a).values()).hasSize(1);
        a.pause();

        script.advance(PURGED_MILLIS);

        assertThat(script.stateAt(b).isReserved()).isTrue();
    }

    @ParameterizedTest(name = "late_accept_does_not_resurrect_a_purged_lock({0})")
    @ValueSource(booleans = {false, true})
    void late_accept_does_not_resurrect_a_purged_lock(boolean afterPowerLoss) {
        script.hold(Calls.ALL, x, c);
        Record held = acquireAndReleaseLock();
        x.kill();
        script.start(x);
        assertPurgedWithin(PURGED_MILLIS);

        for (SimNode replica : List.of(a, c)) {
            if (afterPowerLoss) {
                replica.losePower();
                script.start(replica);
            }
            assertThat(script.deliverLateAccept(replica, held)).isInstanceOf(Vote.Rejected.class);
            assertThat(script.stateAt(replica).values()).isEmpty();
        }
    }

    @Test
    void node_whose_floor_is_damaged_starts_and_still_rejects_a_late_accept() {
        Record held = acquireAndReleaseLock();
        assertPurgedWithin(PURGED_MILLIS);
        a.kill();
        Map<String, byte[]> files = new HashMap<>(a.disk().files());
        files.put("floor.json", "{\"millis\":1".getBytes(StandardCharsets.UTF_8));
        a.restore(files, true);

        script.start(a);

        assertThat(script.deliverLateAccept(a, held)).isInstanceOf(Vote.Rejected.class);
        assertThat(script.call(a, RegisterOperation.create("next")).isWritten()).isTrue();
    }

    @Test
    void late_copy_does_not_resurrect_a_purged_lock() {
        Record held = acquireAndReleaseLock();
        assertPurgedWithin(PURGED_MILLIS);

        assertThat(script.deliverLateCopy(c, held).orElseThrow().code()).isEqualTo(FailureCode.KEY_RESERVED);

        assertAbsent();
    }

    @Test
    void value_below_the_floor_reaches_the_replica_that_missed_it_by_a_round() {
        script.advance(2 * SCAN_INTERVAL_MILLIS);
        script.hold(Calls.ALL, x, c);
        RegisterResult acquired = script.call(x, RegisterOperation.create("lasts"));
        x.kill();
        script.advance(UNUSED_MILLIS);
        assertThat(requestPurge(c, acquired.timestamp().millis() + 1_000)).containsExactly(false);
        assertThat(script.stateAt(c).isEmpty()).isTrue();

        assertThat(script.call(y, RegisterOperation.GET).etag()).isEqualTo(acquired.etag());

        script.await("the replica has it", () -> !script.stateAt(c).values().isEmpty());
    }

    @Test
    void write_is_not_retried_once_the_evidence_of_its_outcome_may_have_been_purged() {
        // The clock of x is so far behind that the replicas immediately accept a promise floor above its ballot.
        x.clock().setOffset(-2 * SimSettings.TIMEOUT_MILLIS);
        Hold accepts = script.hold(Calls.ACCEPTS, x, a, b, c);
        PaxosScript.Pending creator = script.submit(x, RegisterOperation.create("x"));
        long promised = script.stateAt(a).promised().millis();
        for (SimNode replica : List.of(a, b, c)) {
            assertThat(requestPurge(replica, promised)).containsExactly(true);
        }

        accepts.release();

        assertThat(creator.awaitResult()).isEqualTo(RegisterResult.UNKNOWN);
        assertAbsent();
    }

    @Test
    void key_that_had_a_plain_write_stays_as_long_as_any_tombstone() {
        RegisterResult plain = script.call(a, RegisterOperation.put("plain"));
        Record copy = a.storedRecord(PaxosScript.KEY);
        script.call(x, RegisterOperation.remove(plain.etag()));

        script.advance(PURGED_MILLIS);
        script.deliverLateCopy(c, copy);

        assertThat(script.stateAt(c).values()).isEmpty();
        script.await("the tombstone is gone", () -> script.distinctStates().equals(List.of(Versioned.empty())));
    }

    @Test
    void key_stays_as_long_as_any_tombstone_when_a_round_has_completed_a_plain_write() {
        Hold missed = script.hold(Calls.ALL, x, a);
        RegisterResult first = script.call(x, RegisterOperation.create("x"));
        // The round reaches only replicas that refused the plain write, so only the request knows that it was
        // replicated.
        Hold copies = script.hold(Calls.REPLICATION, a, b, c);
        PaxosScript.Pending sent = script.submit(a, RegisterOperation.put("plain"));
        script.hold(Calls.ALL, y, a);
        script.call(y, RegisterOperation.replace(first.etag(), "later"));
        a.slowDisk(FaultInjector.RECOVERY_TIMEOUT_NANOS / 1_000);
        copies.release();
        RegisterResult plain = sent.awaitResult();
        assertThat(plain.isWritten()).isTrue();
        a.slowDisk(0);
        missed.release();
        assertThat(script.call(x, RegisterOperation.remove(plain.etag())).isWritten())
                .isTrue();

        script.advance(PURGED_MILLIS);

        assertThat(script.distinctStates()).allMatch(Versioned::isReserved);
    }

    @Test
    void key_whose_plain_write_has_expired_is_purged_soon() {
        RegisterResult plain = script.call(a, RegisterOperation.put("plain").lasting(1_000));
        script.call(x, RegisterOperation.remove(plain.etag()));

        assertPurgedWithin(1_000 + PURGED_MILLIS);
    }

    @Test
    void member_refuses_a_floor_below_which_one_of_its_writes_may_still_be_in_flight() {
        long now = a.clock().wallMillis();

        assertThat(requestPurge(a, now - SimSettings.TIMEOUT_MILLIS / 2)).isNull();
        assertThat(requestPurge(a, now - SimSettings.TIMEOUT_MILLIS))
                .as("it takes part, and has nothing to remove")
                .containsExactly(false);
    }

    @Test
    void node_that_left_and_rejoins_with_its_files_resurrects_no_purged_key() {
        MemberScript members = MemberScript.of(3);
        assertThat(members.create(1, MemberScript.KEY, "holder")).isEqualTo("created");
        members.advance(100);
        members.crash(3);
        members.leave(1, 3);
        members.awaitVoters(1, 2);
        assertThat(members.delete(1, MemberScript.KEY)).isEqualTo("deleted");
        // The others keep requesting key ranges from the dead node for about five minutes, and purge nothing meanwhile.
        members.advance(360_000);
        assertThat(members.node(1).storedRecord(MemberScript.KEY)).isNull();

        members.join(1, 3);
        members.start(3);
        members.awaitVoters(1, 2, 3);
        members.crash(1, 3);
        members.start(3);
        members.await("a vote", () -> members.canVote(3));

        assertThat(members.read(3, MemberScript.KEY)).isEqualTo("absent");
    }

    @Test
    void node_that_has_left_discards_its_reserved_keys() {
        MemberScript members = MemberScript.of(3);
        assertThat(members.create(1, MemberScript.KEY, "holder")).isEqualTo("created");
        members.advance(100);
        assertThat(members.node(3).storedRecord(MemberScript.KEY)).isNotNull();

        members.leave(1, 3);
        members.awaitVoters(1, 2);
        members.advance(10_000);

        assertThat(members.node(3).storedRecord(MemberScript.KEY)).isNull();
        assertThat(members.node(1).storedRecord(MemberScript.KEY)).isNotNull();
    }
}
