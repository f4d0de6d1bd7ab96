package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests of a single client in an idle cluster. The replicas are the key's home, b and c; x is not a replica. All
 * times are simulated.
 */
@Tag("long")
class LoneCallerSchedulesTest {
    private static final long MILLI = 1_000_000;
    /** Enough for any request that does not wait for a timer. */
    private static final long PROMPT_MILLIS = 40;
    /** Longer than the home suspends combined rounds after one took too long. */
    private static final long PAUSED_MILLIS = 1_050;

    private final Script script = new Script(Tuning.NONE.asIfLarge());
    private final SimNode home = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);
    /** The result of the latest write, whose ETag the next one expects. */
    private Told last;

    /** The first write shows the home that all replicas are healthy, and during the second it probes them. */
    @BeforeEach
    void warmUp() {
        last = begin(Asked.create("0")).answer();
        last = begin(Asked.after(last, "1")).answer();
    }

    /** Returns the options that the Java client sends with every attempt of a write that starts now. */
    private RequestOptions newId() {
        script.pass(1);
        HybridTimestamp birth = HybridTimestamp.ofMillis(script.nowMillis());
        return RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(birth, "shop"))
                .with(RequestFields.DONE, new HybridTimestamp(birth.packed() - 1));
    }

    private static RequestOptions first(RequestOptions id) {
        return id.with(RequestFields.FIRST, true);
    }

    private Pending begin(Asked asked) {
        return script.attemptAsClient(home, asked, first(newId()));
    }

    /** Counts the round trips from the home to its peers until the write succeeds. */
    private int roundTrips(Supplier<Pending> request) {
        Hold votes = script.hold(Calls.VOTES, home, b, c);
        Pending pending = request.get();
        script.pass(Script.MOVE_MILLIS);
        int trips = 0;
        for (; !pending.isAnswered() && trips < 5; trips++) {
            votes.deliver();
        }
        votes.release();
        last = pending.answer();
        assertThat(last.isWritten()).isTrue();
        return trips;
    }

    private void assertEveryMajorityShows(String value) {
        for (SimNode silent : List.of(home, b, c)) {
            assertThat(script.readWithout(silent).value()).isEqualTo(value);
        }
    }

    private void purgeKey() {
        begin(Asked.TAKE).answer();
        script.until("the purge", () -> script.states().equals(List.of(Versioned.empty())));
    }

    @Test
    void write_with_an_id_takes_one_round_trip_and_one_without_takes_two() {
        purgeKey();

        assertThat(roundTrips(() -> begin(Asked.create("2")))).isEqualTo(1);
        assertThat(roundTrips(() -> begin(Asked.after(last, "3")))).isEqualTo(1);
        assertThat(roundTrips(() -> begin(Asked.add(1)))).isEqualTo(1);
        assertThat(roundTrips(() -> script.attemptAsClient(home, Asked.after(last, "5"), RequestOptions.NONE)))
                .isEqualTo(2);
        assertThat(roundTrips(() -> begin(Asked.TAKE))).isEqualTo(1);
        assertThat(last.value()).isEqualTo("5");
    }

    @Test
    void write_that_follows_at_once_needs_no_further_step_although_the_home_stores_last() {
        home.slowDisk(8 * MILLI);
        Hold firstSteps = script.hold(Calls.LOOKS_AND_PROMISES, home, b, c);

        for (int i = 0; i < 10; i++) {
            last = begin(Asked.after(last, "v" + i)).answerWithin(PROMPT_MILLIS);
            assertThat(last.isWritten()).isTrue();
        }

        assertThat(firstSteps.isEmpty()).isTrue();
    }

    @Test
    void read_that_follows_at_once_needs_no_round_although_the_home_stores_last() {
        home.slowDisk(8 * MILLI);

        for (int i = 0; i < 10; i++) {
            last = begin(Asked.after(last, "v" + i)).answerWithin(PROMPT_MILLIS);

            assertThat(script.call(home, Asked.READ).value()).isEqualTo("v" + i);
            assertThat(script.held(b).promised()).isEqualTo(last.timestamp());
        }
    }

    @Test
    void get_of_a_reserved_key_at_a_replica_takes_one_round_trip_and_repairs_the_slowest() {
        script.hold(Calls.ALL, x, c);
        script.call(x, Asked.after(last, "missed"));
        script.pass(200);
        Hold fetches = script.hold(Calls.FETCHES, b, home, c);
        Hold toHome = script.hold(Calls.VOTES, b, home);
        Hold toC = script.hold(Calls.VOTES, b, c);

        Pending get = script.begin(b, Asked.GET);
        toHome.deliver();
        assertThat(get.isAnswered()).isTrue();
        toC.deliver();

        assertThat(get.answer().value()).isEqualTo("missed");
        assertThat(fetches.isEmpty()).isTrue();
        assertThat(script.states()).hasSize(1);
    }

    @Test
    void get_at_a_replica_that_missed_a_round_does_not_show_its_own_record() {
        script.hold(Calls.ALL, x, c);
        script.call(x, Asked.after(last, "missed"));

        assertThat(script.call(c, Asked.GET).value()).isEqualTo("missed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void write_that_may_not_be_repeatable_is_refused_definitely(boolean forwardedWithId) {
        script.hold(Calls.VOTES, home, b, c);
        Asked replace = Asked.after(last, "new");

        Pending write = forwardedWithId
                ? script.attempt(home, replace, first(newId()))
                : script.attemptAsClient(home, replace, RequestOptions.NONE);

        assertThat(write.answer()).isEqualTo(Told.NOTHING);
    }

    @Test
    void frozen_peer_delays_no_write() {
        c.pause();

        for (int i = 2; i < 12; i++) {
            assertThat(begin(Asked.add(1)).answerWithin(PROMPT_MILLIS).value()).isEqualTo(String.valueOf(i));
            script.pass(Script.MOVE_MILLIS);
        }
    }

    @Test
    void repeat_counts_once_when_the_home_froze_after_its_step_reached_one_replica() {
        RequestOptions id = newId();
        Hold toB = script.hold(Calls.COMBINED, home, b);
        Hold toC = script.hold(Calls.COMBINED, home, c);
        Pending stuck = script.attemptAsClient(home, Asked.add(1), first(id));
        script.pass(Script.MOVE_MILLIS);
        home.pause();
        toB.release();
        assertThat(script.held(b).last().value().asText()).isEqualTo("2");

        Told repeated = script.attemptAsClient(c, Asked.add(1), id).answerWithin(300);
        toC.release();
        home.resume();

        assertThat(repeated.value()).isEqualTo("2");
        assertThat(stuck.answer()).isEqualTo(repeated);
        assertEveryMajorityShows("2");
    }

    @Test
    void repeat_succeeds_when_the_home_is_cut_off_and_its_steps_arrive_late() {
        RequestOptions id = newId();
        Asked replace = Asked.after(last, "new");
        Hold cut = script.hold(Calls.ALL, home, b, c);
        assertThat(script.attemptAsClient(home, replace, first(id)).answer()).isEqualTo(Told.UNKNOWN);

        Told repeated = script.attemptAsClient(b, replace, id).answer();
        script.call(x, Asked.after(repeated, "later"));
        cut.release();

        assertThat(repeated.isWritten()).isTrue();
        assertEveryMajorityShows("later");
    }

    @Test
    void home_with_a_slow_disk_leaves_most_rounds_to_the_others() {
        home.slowDisk(80 * MILLI);
        int late = 0;

        for (int i = 0; i < 20; i++) {
            Pending add = begin(Asked.add(1));
            script.pass(Script.MOVE_MILLIS);
            late += add.isAnswered() ? 0 : 1;
            assertThat(add.answer().isWritten()).isTrue();
        }

        assertThat(late).isLessThanOrEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void home_whose_disk_hangs_delays_one_write(boolean afterItsPromise) {
        // A node waits for its disk when its incarnation advances. Let that happen now; the next time is three seconds
        // later.
        script.pass(2_000);
        if (afterItsPromise) {
            Hold steps = script.hold(Calls.COMBINED, home, b, c);
            Pending add = begin(Asked.add(0));
            script.pass(Script.MOVE_MILLIS);
            home.slowDisk(FaultPlayer.RECOVERS_WITHIN);
            steps.release();
            assertThat(add.isAnswered()).isTrue();
        }
        home.slowDisk(FaultPlayer.RECOVERS_WITHIN);

        assertThat(begin(Asked.add(1)).answerWithin(250).value()).isEqualTo("2");
        script.pass(PAUSED_MILLIS);

        assertThat(begin(Asked.add(1)).answerWithin(PROMPT_MILLIS).value()).isEqualTo("3");
    }

    @Test
    void create_that_lost_to_a_plain_write_which_the_home_missed_is_refused_definitely() {
        purgeKey();
        RequestOptions id = newId();
        script.hold(Calls.COPIES, b, home);
        script.call(b, Asked.put("plain"));
        Hold steps = script.hold(Calls.COMBINED, home, b, c);

        Pending create = script.attemptAsClient(home, Asked.create("mine"), first(id));
        script.pass(Script.MOVE_MILLIS);
        assertThat(steps.isEmpty()).isFalse();
        steps.release();

        assertThat(create.answer()).isEqualTo(Told.NOTHING);
        assertEveryMajorityShows("plain");
    }

    @Test
    void write_that_stood_before_a_plain_copy_replaced_it_stays_unknown() {
        Hold writes = script.hold(Calls.WRITES, x, b, c);
        Pending replace = script.attempt(x, Asked.after(last, "mine"), first(newId()));
        assertThat(script.readWithout(c).value()).isEqualTo("mine");
        Versioned plain = Versioned.empty()
                .write(
                        new Dot("unaware@0000000000000000", 1),
                        HybridTimestamp.ofMillis(script.nowMillis()),
                        null,
                        Value.text("plain"),
                        Attributes.NONE,
                        ConflictPolicy.LWW);
        List.of(home, b, c).forEach(replica -> script.copyLate(replica, Record.of(Script.KEY, plain)));

        writes.release();

        assertThat(replace.answer()).isEqualTo(Told.UNKNOWN);
    }
}
