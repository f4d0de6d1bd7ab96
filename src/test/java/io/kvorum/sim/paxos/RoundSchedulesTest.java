package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.request.ETags;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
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

    /** A create that has its promises, and whose accepts are held. */
    private record Creator(Pending request, Hold writes) {
        Told finish() {
            writes.release();
            return request.answer();
        }
    }

    private Creator createHeldAt(SimNode coordinator, String value, SimNode... replicas) {
        Hold writes = script.hold(Calls.WRITES, coordinator, replicas);
        return new Creator(script.begin(coordinator, Asked.create(value)), writes);
    }

    private Creator halfTakenByA() {
        Creator creator = createHeldAt(x, "x", b, c);
        assertThat(script.held(a).values()).hasSize(1);
        assertThat(script.held(b).values()).isEmpty();
        return creator;
    }

    private void assertStands(String value) {
        for (SimNode silent : List.of(a, b, c)) {
            assertThat(script.readWithout(silent).value()).isEqualTo(value);
        }
    }

    private void assertOneWinner(Told ofX, Told ofY) {
        assertThat(List.of(ofX, ofY)).filteredOn(Told::isWritten).hasSize(1);
        assertStands(ofX.isWritten() ? "x" : "y");
    }

    @Test
    void write_on_one_replica_stays_once_a_condition_has_failed_on_it() {
        halfTakenByA();
        x.kill();
        script.hold(Calls.ALL, y, c);

        Told told = script.call(y, Asked.create("y"));

        assertThat(told).isEqualTo(Told.conditionFailed(ETags.of(script.held(a).last())));
        assertStands("x");
    }

    @Test
    void coordinator_that_dies_after_its_promises_holds_nobody_up() {
        Creator dead = createHeldAt(x, "x", a, b, c);
        x.kill();

        Told told = script.call(y, Asked.create("y"));

        assertOneWinner(dead.finish(), told);
    }

    @Test
    void write_whose_coordinator_dies_after_one_yes_stays_away_once_a_read_has_missed_it() {
        Creator dead = halfTakenByA();
        x.kill();

        assertThat(script.readWithout(a)).isEqualTo(Told.ABSENT);

        dead.finish();
        assertStands(null);
    }

    @Test
    void one_of_two_coordinators_that_refuse_each_other_wins() {
        Creator first = createHeldAt(x, "x", a, b, c);
        Creator second = createHeldAt(y, "y", a, b, c);
        for (Creator refused : List.of(first, second, first, second)) {
            refused.writes().deliver();
            script.until(
                    "the next round has its promises", () -> !refused.writes().isEmpty());
            assertThat(script.states()).allMatch(state -> state.siblings().isEmpty());
        }

        assertOneWinner(first.finish(), second.finish());
    }

    @Test
    void half_taken_write_that_a_read_completed_is_acknowledged_by_its_retry() {
        Creator creator = halfTakenByA();
        Told seen = script.readWithout(c);

        Told told = creator.finish();

        assertThat(told.isWritten()).isTrue();
        assertThat(told.etag()).isEqualTo(seen.etag());
    }

    @Test
    void half_taken_write_that_stood_and_was_deleted_is_not_done_again() {
        Creator creator = halfTakenByA();
        Told seen = script.readWithout(c);
        assertThat(script.call(y, Asked.remove(seen.etag())).isWritten()).isTrue();

        assertThat(creator.finish()).isEqualTo(Told.UNKNOWN);
        assertStands(null);
    }

    @Test
    void half_taken_write_that_never_stood_is_not_acknowledged_although_its_dot_is_covered() {
        Creator creator = halfTakenByA();
        Dot dot = script.held(a).last().dot();
        Hold late = script.hold(Calls.ALL, y, a);
        Told other = script.call(y, Asked.create("y"));
        late.release();
        assertThat(script.held(a).context().covers(dot)).isTrue();
        script.hold(Calls.ALL, x, c);

        assertOneWinner(creator.finish(), other);
    }

    @Test
    void one_dot_with_two_timestamps_is_not_told_before_a_round_has_written_it() {
        halfTakenByA();
        script.hold(Calls.ALL, y, a);
        createHeldAt(y, "y", b);
        script.hold(Calls.ALL, b, c);
        createHeldAt(b, "b", a);
        assertThat(script.held(b).last().dot()).isEqualTo(script.held(a).last().dot());
        assertThat(script.held(c).maxTimestamp())
                .isStrictlyBetween(script.held(a).maxTimestamp(), script.held(b).maxTimestamp());

        assertThat(script.readWithout(c).value()).isEqualTo("x");
        assertThat(script.readWithout(b).value()).isEqualTo("x");
    }

    @Test
    void record_that_is_handed_over_under_a_later_promise_is_kept_but_not_told_without_a_round() {
        halfTakenByA();
        script.hold(Calls.ALL, y, a);
        Creator later = createHeldAt(y, "y", b, c);

        script.handOver(a, b);

        assertThat(script.held(b).last()).isEqualTo(script.held(a).last());
        Told seen = script.readWithout(c);
        assertThat(later.finish()).isEqualTo(Told.conditionFailed(seen.etag()));
        assertStands("x");
    }

    /**
     * Prepares a create on b and c, which are still empty, one step after node a has stored a plain write. That write
     * has no attributes, like those of older releases.
     *
     * @param millisLater the ballot's offset from the plain write's timestamp: -1, 0 or 1
     */
    private Creator reserveBesidePlainWrite(int millisLater) {
        x.clock().skew(millisLater - Script.MOVE_MILLIS);
        script.hold(Calls.ALL, x, a);
        Creator creator = createHeldAt(x, "x", b, c);
        Sibling plain = script.held(a).last();
        assertThat(plain.attributes()).isEqualTo(Attributes.NONE);
        assertThat(Integer.signum(script.held(b).promised().compareTo(plain.timestamp())))
                .isEqualTo(millisLater);
        return creator;
    }

    @ParameterizedTest(name = "plain_write_between_the_two_steps_is_not_replaced_unseen({0})")
    @ValueSource(ints = {-1, 0, 1})
    void plain_write_between_the_two_steps_is_not_replaced_unseen(int roundLater) {
        Hold copies = script.hold(Calls.COPIES, a, b, c);
        Pending plain = script.begin(a, Asked.put("plain"));
        Creator creator = reserveBesidePlainWrite(roundLater);

        copies.release();

        assertThat(plain.answer().isWritten()).isTrue();
        assertThat(creator.finish())
                .isEqualTo(Told.conditionFailed(plain.answer().etag()));
        assertStands("plain");
    }

    @ParameterizedTest(name = "copy_that_is_not_later_than_the_promise_gets_no_second_holder({0})")
    @ValueSource(ints = {0, 1})
    void copy_that_is_not_later_than_the_promise_gets_no_second_holder(int roundLater) {
        Hold copy = script.hold(Calls.COPIES, a, b);
        script.hold(Calls.COPIES, a, c);
        script.begin(a, Asked.put("plain"));
        Creator creator = reserveBesidePlainWrite(roundLater);

        copy.release();

        assertThat(script.held(b).siblings()).isEmpty();
        Told seen = script.readWithout(c);
        assertThat(creator.finish()).isEqualTo(Told.conditionFailed(seen.etag()));
        assertStands("plain");
    }

    @Test
    void replicas_that_differ_in_a_timestamp_alone_come_together_without_reads() {
        script.call(y, Asked.create("y"));
        createHeldAt(x, "x", c);
        assertThat(script.held(c).promised()).isEqualTo(script.held(a).promised());

        assertComparisonMends();
    }

    @Test
    void replicas_that_differ_in_a_promise_alone_come_together_without_reads() {
        script.call(y, Asked.create("y"));
        script.hold(Calls.ALL, x, a, b);
        script.begin(x, Asked.create("x"));
        assertThat(script.held(c).last()).isEqualTo(script.held(a).last());

        assertComparisonMends();
    }

    /** Waits for anti-entropy, which first runs ten seconds after startup. */
    private void assertComparisonMends() {
        x.kill();
        assertThat(script.states()).hasSize(2);
        script.until("the replicas are alike", () -> script.states().size() == 1);
        assertStands("y");
    }

    @ParameterizedTest(name = "crash_takes_back_no_promise_that_was_answered({0})")
    @ValueSource(booleans = {false, true})
    void crash_takes_back_no_promise_that_was_answered(boolean diskHangs) {
        script.hold(Calls.ALL, x, c);
        script.hold(Calls.ALL, y, a);
        Creator first = createHeldAt(x, "x", a, b);
        b.slowDisk(diskHangs ? FaultPlayer.RECOVERS_WITHIN : 0);
        Creator second = createHeldAt(y, "y", b, c);

        b.losePower();
        b.slowDisk(0);
        script.start(b);

        assertOneWinner(first.finish(), second.finish());
    }

    @Test
    void disk_that_is_lost_between_the_first_yes_and_the_second_makes_no_second_winner() {
        Creator first = halfTakenByA();
        a.kill();
        a.wipe();
        script.start(a);
        script.until("the new disk votes", a::votes);
        script.hold(Calls.ALL, y, b);
        Pending second = script.begin(y, Asked.create("y"));

        assertOneWinner(first.finish(), second.answer());
    }

    /** Leaves a promise on all replicas, but no accepted value. */
    private void abandonRound(SimNode coordinator) {
        createHeldAt(coordinator, "abandoned", a, b, c);
        script.hold(Calls.ALL, coordinator, a, b, c);
    }

    @ParameterizedTest(name = "purge_counts_the_age_of_a_key_from_its_last_promise({0})")
    @ValueSource(booleans = {false, true})
    void purge_counts_the_age_of_a_key_from_its_last_promise(boolean besideTombstone) {
        if (besideTombstone) {
            script.call(a, Asked.DELETE);
        }
        script.pass(KEEP_MILLIS / 2);
        abandonRound(x);

        script.pass((besideTombstone ? KEEP_MILLIS : UNUSED_MILLIS) - 1_000);

        assertThat(script.states()).singleElement().matches(Versioned::isReserved);
        script.until("the promise is gone", () -> script.states().equals(List.of(Versioned.empty())));
    }

    @ParameterizedTest(name = "purge_between_the_two_steps_leaves_the_new_promise({0})")
    @ValueSource(booleans = {false, true})
    void purge_between_the_two_steps_leaves_the_new_promise(boolean ofTombstone) {
        if (ofTombstone) {
            script.call(a, Asked.DELETE);
        } else {
            abandonRound(y);
        }
        Hold removals = script.holdEverywhere(ofTombstone ? Calls.REMOVALS : Calls.RESERVED_REMOVALS);
        script.until("all members agree to the purge", () -> !removals.isEmpty());
        Creator creator = createHeldAt(x, "x", a, b, c);

        removals.release();

        assertThat(script.states()).allMatch(Versioned::isReserved);
        assertThat(script.call(a, Asked.put("plain")).isWritten()).isTrue();
        assertThat(creator.finish().isWritten()).isFalse();
        assertStands("plain");
    }

    @Test
    void value_that_has_ended_by_one_clock_does_not_come_back_by_slower_ones() {
        script.call(x, Asked.create("x").lasting(3_000));
        a.clock().skew(4_000);
        assertThat(script.readWithout(a).value()).isEqualTo("x");

        assertThat(script.readWithout(c)).isEqualTo(Told.ABSENT);

        assertStands(null);
    }

    @Test
    void writes_follow_each_other_through_clocks_that_are_apart_by_all_that_is_allowed() {
        x.clock().skew(SimSettings.MAX_SKEW_MILLIS);
        a.clock().skew(SimSettings.MAX_SKEW_MILLIS);
        Told last = script.call(x, Asked.create("first"));

        for (SimNode node : List.of(y, a, b, x, c)) {
            Told next = script.call(node, node == c ? Asked.put(node.id()) : Asked.after(last, node.id()));
            assertThat(next.timestamp()).as("%s", next).isGreaterThan(last.timestamp());
            assertStands(node.id());
            last = next;
        }
    }
}
