package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.check.Told.Outcome;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.paxos.Script.Calls;
import io.kvorum.sim.paxos.Script.Hold;
import io.kvorum.sim.paxos.Script.Pending;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Writes while their key's home replica is frozen. The replicas are a (the home), b and c; x is not a replica. All
 * times are simulated.
 */
@Tag("long")
class FrozenNodeSchedulesTest {
    /** Long enough for a node to be suspected or a key to become idle, but far shorter than a timeout. */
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

    /** Resumes node a, lets it process its backlog, and reads the key. */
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

    @Test
    void home_that_is_being_rebuilt_does_not_hold_up_a_forwarded_write() {
        answerSoon(a, Asked.create("10"));
        a.kill();
        a.wipe();
        script.cut(a, c);
        a.start();
        script.pass(3_000);

        assertThat(a.process().isReceiving()).isTrue();
        assertThat(answerSoon(x, Asked.add(1)).outcome()).isEqualTo(Outcome.WRITTEN);
    }

    @Test
    void take_that_runs_where_it_arrived_frees_its_value_at_once() {
        String large = "v".repeat(900);
        answerSoon(a, Asked.create(large));

        assertThat(answerSoon(a, Asked.TAKE).value()).isEqualTo(large);
        assertThat(Record.of(Script.KEY, script.held(a)).line().length).isLessThan(large.length());
    }

    @Test
    void preempted_write_is_not_repeated_once_its_caller_has_left() {
        answerSoon(a, Asked.create("10"));
        AtomicReference<String> abandoned = new AtomicReference<>();
        Script.Hold accepts = script.hold(Calls.WRITES, b, a, c);
        WriteRequest early = WriteRequest.put(Script.KEY, Value.text("early"), RequestOptions.NONE, b.clock().nanoTime() + 2_000_000_000L);
        Future<?> write = b.process().request(new Write(early.unless(() -> Optional.ofNullable(abandoned.get()))), SimSettings.TIMEOUT_MILLIS);
        script.pass(Script.MOVE_MILLIS);
        abandoned.set("The client closed the connection");
        Script.Hold toB = script.hold(Calls.ALL, a, b);
        assertThat(begin(a, Asked.put("late")).answer().isWritten()).isTrue();

        accepts.release();
        script.until("the early write has ended", write::isComplete);
        toB.release();

        assertThat(ReplicaFailures.is(write.cause(), FailureCode.OUTCOME_UNKNOWN))
                .isTrue();
        assertThat(script.readWithout(b).value()).isEqualTo("late");
    }

    /** Allows enough time to confirm that a busy key's home is unresponsive, and to run one round. */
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
    void adds_go_on_when_a_replica_freezes_between_the_phases_of_its_round(int frozen) {
        List<SimNode> others = new ArrayList<>(List.of(a, b, c));
        SimNode proposer = others.remove(frozen);
        begin(a, Asked.create("10")).answer();
        script.pass(SOON_MILLIS);
        script.hold(Calls.WRITES, proposer, others.get(0), others.get(1));
        begin(proposer, Asked.add(100));
        proposer.pause();

        List<Told> told = answersWithin250Millis(
                others.stream().map(node -> begin(node, Asked.add(1))).toList());

        assertThat(told).extracting(Told::value).containsExactlyInAnyOrder("11", "12");
    }

    @Test
    void replica_runs_the_write_of_an_idle_key_and_forwards_that_of_a_busy_one() {
        begin(a, Asked.create("10")).answer();
        Hold ownRounds = script.hold(Calls.VOTES, b, a, c);

        assertThat(begin(b, Asked.add(1)).answer().value()).isEqualTo("11");
        assertThat(ownRounds.isEmpty()).isTrue();

        script.pass(SOON_MILLIS);
        Pending ofIdleKey = begin(b, Asked.add(1));
        assertThat(ownRounds.isEmpty()).isFalse();
        ownRounds.release();
        assertThat(ofIdleKey.answer().value()).isEqualTo("12");
    }

    @Test
    void add_that_another_round_completes_and_overwrites_learns_its_sum_from_the_receipt() {
        Hold writes = script.hold(Calls.WRITES, b, a, c);
        Pending slow = begin(b, Asked.add(1));
        script.hold(Calls.VOTES, a, c);
        assertThat(begin(a, Asked.add(2)).answer().value()).isEqualTo("3");

        writes.release();

        assertThat(slow.answer().value()).isEqualTo("1");
        assertThat(script.readWithout(c).value()).isEqualTo("3");
    }

    @Test
    void replica_repeats_a_write_with_the_id_of_its_client_when_the_home_freezes() {
        begin(a, Asked.create("10")).answer();
        a.pause();
        RequestOptions id = RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(HybridTimestamp.ofMillis(script.nowMillis()), "shop"))
                .with(RequestFields.FIRST, true);

        assertThat(script.attemptAsClient(b, Asked.add(1), id).answerWithin(250).value())
                .isEqualTo("11");
        assertThat(valueAfterThaw()).isEqualTo("11");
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

    @Test
    void add_whose_home_pauses_in_its_round_counts_once_beside_a_later_one() {
        Hold writes = script.hold(Calls.WRITES, a, b, c);
        Pending first = begin(x, Asked.add(1));
        a.pause();
        script.pass(SOON_MILLIS);
        assertThat(answerSoon(x, Asked.add(2)).value()).isEqualTo("3");

        a.resume();
        writes.release();

        assertThat(first.answer().value()).isEqualTo("1");
        assertThat(valueAfterThaw()).isEqualTo("3");
    }
}
