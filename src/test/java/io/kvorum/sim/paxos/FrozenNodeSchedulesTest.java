package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.check.Told.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes while the home of their key is frozen. The replicas are a, which is the home, b and c; x is none. All times are simulated. */
@Tag("long")
class FrozenNodeSchedulesTest {
    /** Longer than it takes to suspect a node or to call a key idle, and far shorter than a timeout. */
    private static final long SOON_MILLIS = 160;

    private final Script script = new Script();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);

    private Pending begin(SimNode node, Asked asked) {
        return script.beginAsClient(node, asked, SimSettings.TIMEOUT_MILLIS);
    }

    private Told answerSoon(SimNode node, Asked asked) {
        Pending request = begin(node, asked);
        script.pass(SOON_MILLIS);
        assertThat(request.isAnswered())
                .as("whether %s was answered soon", asked)
                .isTrue();
        return request.answer();
    }

    /** What the key holds when a has worked off all calls that waited for it. */
    private String valueAfterThaw() {
        a.resume();
        script.pass(2 * SimSettings.TIMEOUT_MILLIS);
        return script.readWithout(b).value();
    }

    static Stream<Arguments> writesOfTen() {
        return Stream.of(1, 2)
                .flatMap(replica -> Stream.of(
                        Arguments.of(replica, Asked.put("7"), Outcome.WRITTEN, "7"),
                        Arguments.of(replica, Asked.add(1), Outcome.WRITTEN, "11"),
                        Arguments.of(replica, Asked.add(1, 10), Outcome.CONDITION_FAILED, "10"),
                        Arguments.of(replica, Asked.create("7"), Outcome.CONDITION_FAILED, "10"),
                        Arguments.of(replica, Asked.TAKE, Outcome.WRITTEN, null)));
    }

    @ParameterizedTest
    @MethodSource("writesOfTen")
    void write_of_an_idle_key_at_a_replica_is_answered_soon_and_counts_once(
            int replica, Asked asked, Outcome outcome, String left) {
        answerSoon(a, Asked.create("10"));
        a.pause();

        assertThat(answerSoon(script.replica(replica), asked).outcome()).isEqualTo(outcome);
        assertThat(valueAfterThaw()).isEqualTo(left);
    }

    /** Lets the time pass in which the silence of a busy key's node is confirmed, and one round. */
    private List<Told> answersWithin250Millis(List<Pending> requests) {
        script.pass(250);
        assertThat(requests).allMatch(Pending::isAnswered);
        return requests.stream().map(Pending::answer).toList();
    }

    @ParameterizedTest
    @MethodSource("writesOfTen")
    void write_of_a_busy_key_at_a_replica_is_answered_soon_and_counts_once(
            int replica, Asked asked, Outcome outcome, String left) {
        begin(a, Asked.create("10")).answer();
        a.pause();

        List<Told> told = answersWithin250Millis(List.of(begin(script.replica(replica), asked)));

        assertThat(told).extracting(Told::outcome).containsExactly(outcome);
        assertThat(valueAfterThaw()).isEqualTo(left);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void adds_go_on_when_the_replica_that_has_the_turn_freezes(int frozen) {
        List<SimNode> others = new ArrayList<>(List.of(a, b, c));
        SimNode holder = others.remove(frozen);
        begin(a, Asked.create("10")).answer();
        script.hold(Calls.WRITES, holder, others.get(0), others.get(1));
        begin(holder, Asked.add(100));
        holder.pause();

        List<Told> told = answersWithin250Millis(
                others.stream().map(node -> begin(node, Asked.add(1))).toList());

        assertThat(told).extracting(Told::value).containsExactlyInAnyOrder("11", "12");
    }

    @Test
    void slow_round_in_a_borrowed_turn_is_not_crossed() {
        begin(a, Asked.create("10")).answer();
        Hold writes = script.hold(Calls.WRITES, b, a, c);
        Pending slow = begin(b, Asked.add(1));
        Pending atHome = begin(a, Asked.add(2));
        Pending atThird = begin(c, Asked.add(4));

        script.pass(250);
        assertThat(List.of(slow, atHome, atThird)).noneMatch(Pending::isAnswered);
        writes.release();

        assertThat(List.of(slow, atThird, atHome))
                .extracting(add -> add.answer().value())
                .containsExactly("11", "15", "17");
    }

    @Test
    void next_home_lets_the_round_end_that_has_the_turn_of_the_frozen_one() {
        begin(a, Asked.create("10")).answer();
        Hold writes = script.hold(Calls.WRITES, c, a, b);
        Pending lent = begin(c, Asked.add(1));
        Pending waiting = begin(b, Asked.add(2));
        a.pause();

        script.pass(250);
        writes.release();

        assertThat(List.of(lent, waiting))
                .extracting(add -> add.answer().value())
                .containsExactly("11", "13");
    }

    @Test
    void next_home_lets_the_round_end_that_has_the_turn_of_the_stopping_one() {
        begin(a, Asked.create("10")).answer();
        Hold writes = script.hold(Calls.WRITES, c, a, b);
        Pending lent = begin(c, Asked.add(1));
        a.process().drain();
        letBHearFromA();
        Pending waiting = begin(b, Asked.add(2));

        script.pass(250);
        writes.release();

        assertThat(List.of(lent, waiting))
                .extracting(add -> add.answer().value())
                .containsExactly("11", "13");
    }

    private void letBHearFromA() {
        String key = Stream.iterate("other", name -> name + "+")
                .filter(name -> b.process().replicasOf(name).contains(a.id()))
                .findFirst()
                .orElseThrow();
        RequestOptions fromAll = RequestOptions.NONE.with(RequestFields.R, QuorumLevel.ALL);
        long deadline = b.clock().nanoTime() + TimeUnit.SECONDS.toNanos(1);
        script.answer(b, new CoordinatorMessages.Read(new ReadRequest(key, fromAll, deadline)));
    }

    @Test
    void home_that_thaws_takes_back_the_turns_that_nobody_waits_for_any_more() {
        begin(a, Asked.create("10")).answer();
        a.pause();
        answersWithin250Millis(List.of(begin(b, Asked.add(1)), begin(c, Asked.add(1))));
        a.resume();
        script.pass(1);

        assertThat(answerSoon(a, Asked.add(1)).value()).isEqualTo("13");
    }

    @Test
    void one_of_two_creators_wins_and_the_other_hears_that_it_lost() {
        a.pause();

        List<Pending> creators = List.of(begin(b, Asked.create("b")), begin(c, Asked.create("c")));
        script.pass(2 * SOON_MILLIS);

        assertThat(creators).allMatch(Pending::isAnswered);
        assertThat(creators)
                .extracting(creator -> creator.answer().outcome())
                .containsExactlyInAnyOrder(Outcome.WRITTEN, Outcome.CONDITION_FAILED);
    }

    @Test
    void node_that_is_no_replica_forwards_past_a_suspected_one() {
        a.pause();
        Pending stuck = begin(x, Asked.put("first"));
        script.pass(SOON_MILLIS);

        assertThat(answerSoon(x, Asked.put("second")).isWritten()).isTrue();
        assertThat(answerSoon(x, Asked.create("third")).outcome()).isEqualTo(Outcome.CONDITION_FAILED);
        assertThat(stuck.answer()).isEqualTo(Told.UNKNOWN);
    }

    /** Pauses a when it has its promises for an add of x, and has written the sum only to itself. */
    private Pending addPausedInItsRound(Hold writes) {
        Pending add = begin(x, Asked.add(1));
        assertThat(writes.isEmpty()).isFalse();
        a.pause();
        script.pass(SOON_MILLIS);
        return add;
    }

    @Test
    void round_of_a_home_that_only_pauses_is_not_crossed() {
        Hold writes = script.hold(Calls.WRITES, a, b, c);
        Pending first = addPausedInItsRound(writes);
        Pending second = begin(x, Asked.add(2));
        script.pass(SOON_MILLIS);

        a.resume();
        writes.release();

        assertThat(List.of(first, second))
                .extracting(add -> add.answer().value())
                .containsExactly("1", "3");
    }

    @Test
    void write_that_waits_behind_a_stuck_one_is_not_applied_at_its_deadline() {
        Hold writes = script.hold(Calls.WRITES, a, b, c);
        addPausedInItsRound(writes);

        assertThat(script.beginAsClient(x, Asked.add(2), 2 * SOON_MILLIS).answer())
                .isEqualTo(Told.NOTHING);

        writes.release();
        assertThat(valueAfterThaw()).isEqualTo("1");
    }

    @Test
    void write_that_waits_behind_a_stuck_one_goes_on_when_the_home_is_down() {
        a.pause();
        Pending stuck = begin(x, Asked.add(1));
        script.pass(SOON_MILLIS);

        assertThat(begin(x, Asked.add(2)).answer().value()).isEqualTo("2");
        assertThat(stuck.answer()).isEqualTo(Told.UNKNOWN);
    }
}
