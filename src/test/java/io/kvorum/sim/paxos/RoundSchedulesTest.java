package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.request.ETags;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The interleavings that the rules of the Paxos protocol guard against, scripted step by step. The replicas are a, b
 * and c; x and y coordinate.
 */
@Tag("medium")
class RoundSchedulesTest {
    private static final long KEEP_MILLIS = SimSettings.SHORT_KEEP_SECONDS * 1_000L;
    /** How long a key without a value is kept if only Paxos rounds have touched it. */
    static final long UNUSED_MILLIS = SimSettings.TIMEOUT_MILLIS + 2 * SimSettings.MAX_SKEW_MILLIS;

    private PaxosScript script;
    private SimNode a;
    private SimNode b;
    private SimNode c;
    private SimNode x;
    private SimNode y;

    boolean hasIds() {
        return false;
    }

    @BeforeEach
    void startCluster() {
        script = hasIds() ? new PaxosScript().withIds() : new PaxosScript();
        a = script.replica(0);
        b = script.replica(1);
        c = script.replica(2);
        x = script.coordinator(0);
        y = script.coordinator(1);
    }

    /** A create that has its promises, and whose accepts are held. */
    private record PreparedCreate(Pending request, Hold accepts) {
        RegisterResult finish() {
            accepts.release();
            return request.awaitResult();
        }
    }

    private PreparedCreate createHeldAt(SimNode coordinator, String value, SimNode... replicas) {
        Hold accepts = script.hold(Calls.ACCEPTS, coordinator, replicas);
        return new PreparedCreate(script.submit(coordinator, RegisterOperation.create(value)), accepts);
    }

    private PreparedCreate createAcceptedOnlyByA() {
        PreparedCreate create = createHeldAt(x, "x", b, c);
        assertThat(script.stateAt(a).values()).hasSize(1);
        assertThat(script.stateAt(b).values()).isEmpty();
        return create;
    }

    private void assertEveryMajorityReads(String value) {
        for (SimNode excluded : List.of(a, b, c)) {
            assertThat(script.readWithout(excluded).value()).isEqualTo(value);
        }
    }

    private void assertOneWinner(RegisterResult ofX, RegisterResult ofY) {
        assertThat(List.of(ofX, ofY)).filteredOn(RegisterResult::isWritten).hasSize(1);
        assertEveryMajorityReads(ofX.isWritten() ? "x" : "y");
    }

    @Test
    void write_on_one_replica_stays_once_a_condition_has_failed_on_it() {
        createAcceptedOnlyByA();
        x.kill();
        script.hold(Calls.ALL, y, c);

        RegisterResult result = script.call(y, RegisterOperation.create("y"));

        assertThat(result)
                .isEqualTo(RegisterResult.conditionFailed(
                        ETags.of(script.stateAt(a).last())));
        assertEveryMajorityReads("x");
    }

    @Test
    void coordinator_that_crashes_after_preparing_blocks_nobody() {
        PreparedCreate dead = createHeldAt(x, "x", a, b, c);
        x.kill();

        RegisterResult result = script.call(y, RegisterOperation.create("y"));

        assertOneWinner(dead.finish(), result);
    }

    @Test
    void write_whose_coordinator_crashes_after_one_accept_never_appears_once_a_read_has_missed_it() {
        PreparedCreate dead = createAcceptedOnlyByA();
        x.kill();

        assertThat(script.readWithout(a)).isEqualTo(RegisterResult.ABSENT);

        dead.finish();
        assertEveryMajorityReads(null);
    }

    @Test
    void one_of_two_dueling_proposers_wins() {
        PreparedCreate first = createHeldAt(x, "x", a, b, c);
        PreparedCreate second = createHeldAt(y, "y", a, b, c);
        for (PreparedCreate refused : List.of(first, second, first, second)) {
            refused.accepts().deliver();
            script.await(
                    "the next round has its promises", () -> !refused.accepts().isEmpty());
            assertThat(script.distinctStates())
                    .allMatch(state -> state.siblings().isEmpty());
        }

        assertOneWinner(first.finish(), second.finish());
    }

    @Test
    void partly_accepted_write_that_a_read_completed_is_acknowledged_by_its_retry() {
        PreparedCreate create = createAcceptedOnlyByA();
        RegisterResult seen = script.readWithout(c);

        RegisterResult result = create.finish();

        assertThat(result.isWritten()).isTrue();
        assertThat(result.etag()).isEqualTo(seen.etag());
    }

    @Test
    void partly_accepted_write_that_was_chosen_and_deleted_is_not_applied_again() {
        PreparedCreate create = createAcceptedOnlyByA();
        RegisterResult seen = script.readWithout(c);
        assertThat(script.call(y, RegisterOperation.remove(seen.etag())).isWritten())
                .isTrue();

        assertThat(create.finish().outcome())
                .isEqualTo(hasIds() ? RegisterResult.Outcome.WRITTEN : RegisterResult.Outcome.UNKNOWN);
        assertEveryMajorityReads(null);
    }

    @Test
    void partly_accepted_write_that_was_never_chosen_is_not_acknowledged_although_its_dot_is_covered() {
        PreparedCreate create = createAcceptedOnlyByA();
        Dot dot = script.stateAt(a).last().dot();
        Hold late = script.hold(Calls.ALL, y, a);
        RegisterResult other = script.call(y, RegisterOperation.create("y"));
        late.release();
        assertThat(script.stateAt(a).context().covers(dot)).isTrue();
        script.hold(Calls.ALL, x, c);

        assertOneWinner(create.finish(), other);
    }

    @Test
    void value_accepted_under_two_ballots_is_not_returned_before_a_round_has_written_it() {
        createAcceptedOnlyByA();
        script.hold(Calls.ALL, y, a);
        createHeldAt(y, "y", b);
        script.hold(Calls.ALL, b, c);
        createHeldAt(b, "b", a);
        assertThat(script.stateAt(b).last().dot())
                .isEqualTo(script.stateAt(a).last().dot());
        assertThat(script.stateAt(c).maxTimestamp())
                .isStrictlyBetween(
                        script.stateAt(a).maxTimestamp(), script.stateAt(b).maxTimestamp());

        assertThat(script.readWithout(c).value()).isEqualTo("x");
        assertThat(script.readWithout(b).value()).isEqualTo("x");
    }

    @Test
    void record_transferred_under_a_later_promise_is_kept_but_not_returned_without_a_round() {
        createAcceptedOnlyByA();
        script.hold(Calls.ALL, y, a);
        PreparedCreate later = createHeldAt(y, "y", b, c);

        script.transfer(a, b);

        assertThat(script.stateAt(b).last()).isEqualTo(script.stateAt(a).last());
        RegisterResult seen = script.readWithout(c);
        assertThat(later.finish()).isEqualTo(RegisterResult.conditionFailed(seen.etag()));
        assertEveryMajorityReads("x");
    }

    /**
     * Prepares a create on b and c, which are still empty, one step after node a has stored a plain write. That write
     * has no attributes, like those of older releases.
     *
     * @param ballotOffsetMillis the ballot's offset from the plain write's timestamp: -1, 0 or 1
     */
    private PreparedCreate prepareDuringPlainWrite(int ballotOffsetMillis) {
        x.clock().setOffset(ballotOffsetMillis - PaxosScript.STEP_MILLIS);
        script.hold(Calls.ALL, x, a);
        PreparedCreate create = createHeldAt(x, "x", b, c);
        Sibling plain = script.stateAt(a).last();
        assertThat(plain.attributes()).isEqualTo(Attributes.NONE);
        assertThat(Integer.signum(script.stateAt(b).promised().compareTo(plain.timestamp())))
                .isEqualTo(ballotOffsetMillis);
        return create;
    }

    @ParameterizedTest(name = "plain_write_between_prepare_and_accept_is_not_silently_overwritten({0})")
    @ValueSource(ints = {-1, 0, 1})
    void plain_write_between_prepare_and_accept_is_not_silently_overwritten(int ballotOffsetMillis) {
        Hold copies = script.hold(Calls.REPLICATION, a, b, c);
        Pending plain = script.submit(a, RegisterOperation.put("plain"));
        PreparedCreate create = prepareDuringPlainWrite(ballotOffsetMillis);

        copies.release();

        assertThat(plain.awaitResult().isWritten()).isTrue();
        assertThat(create.finish())
                .isEqualTo(RegisterResult.conditionFailed(plain.awaitResult().etag()));
        assertEveryMajorityReads("plain");
    }

    @ParameterizedTest(name = "plain_write_that_is_not_later_than_the_promise_is_not_replicated({0})")
    @ValueSource(ints = {0, 1})
    void plain_write_that_is_not_later_than_the_promise_is_not_replicated(int ballotOffsetMillis) {
        Hold copy = script.hold(Calls.REPLICATION, a, b);
        script.hold(Calls.REPLICATION, a, c);
        script.submit(a, RegisterOperation.put("plain"));
        PreparedCreate create = prepareDuringPlainWrite(ballotOffsetMillis);

        copy.release();

        assertThat(script.stateAt(b).siblings()).isEmpty();
        RegisterResult seen = script.readWithout(c);
        assertThat(create.finish()).isEqualTo(RegisterResult.conditionFailed(seen.etag()));
        assertEveryMajorityReads("plain");
    }

    @Test
    void replicas_that_differ_only_in_a_timestamp_converge_without_reads() {
        script.call(y, RegisterOperation.create("y"));
        createHeldAt(x, "x", c);
        assertThat(script.stateAt(c).promised()).isEqualTo(script.stateAt(a).promised());

        assertAntiEntropyConverges();
    }

    @Test
    void replicas_that_differ_only_in_a_promise_converge_without_reads() {
        script.call(y, RegisterOperation.create("y"));
        script.hold(Calls.ALL, x, a, b);
        script.submit(x, RegisterOperation.create("x"));
        assertThat(script.stateAt(c).last()).isEqualTo(script.stateAt(a).last());

        assertAntiEntropyConverges();
    }

    /** Waits for anti-entropy, which first runs ten seconds after startup. */
    private void assertAntiEntropyConverges() {
        x.kill();
        assertThat(script.distinctStates()).hasSize(2);
        script.await("the replicas are alike", () -> script.distinctStates().size() == 1);
        assertEveryMajorityReads("y");
    }

    @ParameterizedTest(name = "acknowledged_promise_survives_a_crash({0})")
    @ValueSource(booleans = {false, true})
    void acknowledged_promise_survives_a_crash(boolean diskHangs) {
        script.hold(Calls.ALL, x, c);
        script.hold(Calls.ALL, y, a);
        PreparedCreate first = createHeldAt(x, "x", a, b);
        b.slowDisk(diskHangs ? FaultInjector.RECOVERY_TIMEOUT_NANOS : 0);
        PreparedCreate second = createHeldAt(y, "y", b, c);

        b.losePower();
        b.slowDisk(0);
        script.start(b);

        assertOneWinner(first.finish(), second.finish());
    }

    @Test
    void disk_loss_between_two_accepts_does_not_allow_a_second_winner() {
        PreparedCreate first = createAcceptedOnlyByA();
        a.kill();
        a.wipe();
        script.start(a);
        script.await("the new disk votes", a::canVote);
        script.hold(Calls.ALL, y, b);
        Pending second = script.submit(y, RegisterOperation.create("y"));

        assertOneWinner(first.finish(), second.awaitResult());
    }

    /** Leaves a promise on all replicas, but no accepted value. */
    private void abandonRound(SimNode coordinator) {
        createHeldAt(coordinator, "abandoned", a, b, c);
        script.hold(Calls.ALL, coordinator, a, b, c);
    }

    @ParameterizedTest(name = "purge_counts_the_age_of_a_key_from_its_last_promise({0})")
    @ValueSource(booleans = {false, true})
    void purge_counts_the_age_of_a_key_from_its_last_promise(boolean hasTombstone) {
        if (hasTombstone) {
            script.call(a, RegisterOperation.DELETE);
        }
        script.advance(KEEP_MILLIS / 2);
        abandonRound(x);

        script.advance((hasTombstone ? KEEP_MILLIS : UNUSED_MILLIS) - 1_000);

        assertThat(script.distinctStates()).singleElement().matches(Versioned::isReserved);
        script.await("the promise is gone", () -> script.distinctStates().equals(List.of(Versioned.empty())));
    }

    @ParameterizedTest(name = "purge_between_prepare_and_accept_keeps_the_new_promise({0})")
    @ValueSource(booleans = {false, true})
    void purge_between_prepare_and_accept_keeps_the_new_promise(boolean ofTombstone) {
        if (ofTombstone) {
            script.call(a, RegisterOperation.DELETE);
        } else {
            abandonRound(y);
        }
        Hold removals = script.holdEverywhere(ofTombstone ? Calls.REMOVALS : Calls.RESERVED_REMOVALS);
        script.await("all members agree to the purge", () -> !removals.isEmpty());
        PreparedCreate create = createHeldAt(x, "x", a, b, c);

        removals.release();

        assertThat(script.distinctStates()).allMatch(Versioned::isReserved);
        assertThat(script.call(a, RegisterOperation.put("plain")).isWritten()).isTrue();
        assertThat(create.finish().isWritten()).isFalse();
        assertEveryMajorityReads("plain");
    }

    @Test
    void value_that_has_expired_by_one_clock_is_not_resurrected_by_slower_clocks() {
        script.call(x, RegisterOperation.create("x").lasting(3_000));
        a.clock().setOffset(4_000);
        assertThat(script.readWithout(a).value()).isEqualTo("x");

        assertThat(script.readWithout(c)).isEqualTo(RegisterResult.ABSENT);

        assertEveryMajorityReads(null);
    }

    @Test
    void writes_stay_ordered_at_the_maximum_clock_skew() {
        x.clock().setOffset(SimSettings.MAX_SKEW_MILLIS);
        a.clock().setOffset(SimSettings.MAX_SKEW_MILLIS);
        RegisterResult last = script.call(x, RegisterOperation.create("first"));

        for (SimNode node : List.of(y, a, b, x, c)) {
            RegisterResult next = script.call(
                    node, node == c ? RegisterOperation.put(node.id()) : RegisterOperation.after(last, node.id()));
            assertThat(next.timestamp()).as("%s", next).isGreaterThan(last.timestamp());
            assertEveryMajorityReads(node.id());
            last = next;
        }
    }
}
