package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.RegisterResult.Outcome;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    private static final long PROMPT_MILLIS = 160;

    private final PaxosScript script = new PaxosScript();
    private final SimNode a = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);
    private final SimNode x = script.coordinator(0);

    private Pending submit(SimNode node, RegisterOperation operation) {
        return script.submitAsClient(node, operation, SimSettings.TIMEOUT_MILLIS);
    }

    private RegisterResult callPromptly(SimNode node, RegisterOperation operation) {
        Pending request = submit(node, operation);
        script.advance(PROMPT_MILLIS);
        assertThat(request.isDone())
                .as("whether %s was answered soon", operation)
                .isTrue();
        return request.awaitResult();
    }

    /** Resumes node a, lets it process its backlog, and reads the key. */
    private String valueAfterResume() {
        a.resume();
        script.advance(2 * SimSettings.TIMEOUT_MILLIS);
        return script.readWithout(b).value();
    }

    static Stream<Arguments> writesOfTen() {
        return Stream.of(1, 2)
                .flatMap(replica -> Stream.of(
                        Arguments.of(replica, RegisterOperation.put("7"), Outcome.WRITTEN, "7"),
                        Arguments.of(replica, RegisterOperation.add(1), Outcome.WRITTEN, "11"),
                        Arguments.of(replica, RegisterOperation.add(1, 10), Outcome.CONDITION_FAILED, "10"),
                        Arguments.of(replica, RegisterOperation.create("7"), Outcome.CONDITION_FAILED, "10"),
                        Arguments.of(replica, RegisterOperation.TAKE, Outcome.WRITTEN, null)));
    }

    @ParameterizedTest
    @MethodSource("writesOfTen")
    void write_to_an_idle_key_at_a_replica_completes_promptly_and_is_applied_once(
            int replica, RegisterOperation operation, Outcome outcome, String finalValue) {
        callPromptly(a, RegisterOperation.create("10"));
        a.pause();

        assertThat(callPromptly(script.replica(replica), operation).outcome()).isEqualTo(outcome);
        assertThat(valueAfterResume()).isEqualTo(finalValue);
    }

    @Test
    void home_that_is_being_rebuilt_does_not_hold_up_a_forwarded_write() {
        callPromptly(a, RegisterOperation.create("10"));
        a.kill();
        a.wipe();
        script.partition(a, c);
        a.start();
        script.advance(3_000);

        assertThat(a.process().isReceiving()).isTrue();
        assertThat(callPromptly(x, RegisterOperation.add(1)).outcome()).isEqualTo(Outcome.WRITTEN);
    }

    @Test
    void take_that_runs_where_it_arrived_frees_its_value_at_once() {
        String large = "v".repeat(900);
        callPromptly(a, RegisterOperation.create(large));

        assertThat(callPromptly(a, RegisterOperation.TAKE).value()).isEqualTo(large);
        assertThat(Record.of(PaxosScript.KEY, script.stateAt(a)).line().length).isLessThan(large.length());
    }

    @Test
    void preempted_write_is_not_retried_after_its_client_disconnects() {
        callPromptly(a, RegisterOperation.create("10"));
        AtomicReference<String> abandoned = new AtomicReference<>();
        PaxosScript.Hold accepts = script.hold(Calls.ACCEPTS, b, a, c);
        WriteRequest early = WriteRequest.put(
                PaxosScript.KEY,
                Value.text("early"),
                RequestOptions.NONE,
                b.clock().nanoTime() + 2_000_000_000L);
        Future<?> write = b.process()
                .request(
                        new Write(early.withAbandonment(() -> Optional.ofNullable(abandoned.get()))),
                        SimSettings.TIMEOUT_MILLIS);
        script.advance(PaxosScript.STEP_MILLIS);
        abandoned.set("The client closed the connection");
        PaxosScript.Hold toB = script.hold(Calls.ALL, a, b);
        assertThat(submit(a, RegisterOperation.put("late")).awaitResult().isWritten())
                .isTrue();

        accepts.release();
        script.await("the early write has ended", write::isComplete);
        toB.release();

        assertThat(ReplicaFailures.is(write.cause(), FailureCode.OUTCOME_UNKNOWN))
                .isTrue();
        assertThat(script.readWithout(b).value()).isEqualTo("late");
    }

    /** Allows enough time to confirm that a busy key's home is unresponsive, and to run one round. */
    private List<RegisterResult> resultsWithin250Millis(List<Pending> requests) {
        script.advance(250);
        assertThat(requests).allMatch(Pending::isDone);
        return requests.stream().map(Pending::awaitResult).toList();
    }

    @ParameterizedTest
    @MethodSource("writesOfTen")
    void write_to_a_busy_key_at_a_replica_completes_promptly_and_is_applied_once(
            int replica, RegisterOperation operation, Outcome outcome, String finalValue) {
        submit(a, RegisterOperation.create("10")).awaitResult();
        a.pause();

        List<RegisterResult> results = resultsWithin250Millis(List.of(submit(script.replica(replica), operation)));

        assertThat(results).extracting(RegisterResult::outcome).containsExactly(outcome);
        assertThat(valueAfterResume()).isEqualTo(finalValue);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void adds_continue_when_a_replica_freezes_between_the_phases_of_its_round(int frozen) {
        List<SimNode> others = new ArrayList<>(List.of(a, b, c));
        SimNode proposer = others.remove(frozen);
        submit(a, RegisterOperation.create("10")).awaitResult();
        script.advance(PROMPT_MILLIS);
        script.hold(Calls.ACCEPTS, proposer, others.get(0), others.get(1));
        submit(proposer, RegisterOperation.add(100));
        proposer.pause();

        List<RegisterResult> results = resultsWithin250Millis(others.stream()
                .map(node -> submit(node, RegisterOperation.add(1)))
                .toList());

        assertThat(results).extracting(RegisterResult::value).containsExactlyInAnyOrder("11", "12");
    }

    @Test
    void replica_runs_the_write_of_an_idle_key_and_forwards_that_of_a_busy_one() {
        submit(a, RegisterOperation.create("10")).awaitResult();
        Hold ownRounds = script.hold(Calls.VOTES, b, a, c);

        assertThat(submit(b, RegisterOperation.add(1)).awaitResult().value()).isEqualTo("11");
        assertThat(ownRounds.isEmpty()).isTrue();

        script.advance(PROMPT_MILLIS);
        Pending ofIdleKey = submit(b, RegisterOperation.add(1));
        assertThat(ownRounds.isEmpty()).isFalse();
        ownRounds.release();
        assertThat(ofIdleKey.awaitResult().value()).isEqualTo("12");
    }

    @Test
    void add_that_another_round_completes_and_overwrites_learns_its_sum_from_the_receipt() {
        Hold accepts = script.hold(Calls.ACCEPTS, b, a, c);
        Pending slow = submit(b, RegisterOperation.add(1));
        script.hold(Calls.VOTES, a, c);
        assertThat(submit(a, RegisterOperation.add(2)).awaitResult().value()).isEqualTo("3");

        accepts.release();

        assertThat(slow.awaitResult().value()).isEqualTo("1");
        assertThat(script.readWithout(c).value()).isEqualTo("3");
    }

    @Test
    void replica_retries_a_write_with_the_clients_id_when_the_home_freezes() {
        submit(a, RegisterOperation.create("10")).awaitResult();
        a.pause();
        RequestOptions id = RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(HybridTimestamp.ofMillis(script.nowMillis()), "shop"))
                .with(RequestFields.FIRST, true);

        assertThat(script.attemptAsClient(b, RegisterOperation.add(1), id)
                        .awaitResultWithin(250)
                        .value())
                .isEqualTo("11");
        assertThat(valueAfterResume()).isEqualTo("11");
    }

    @Test
    void one_of_two_creates_wins_and_the_other_fails_its_condition() {
        a.pause();

        List<Pending> creators =
                List.of(submit(b, RegisterOperation.create("b")), submit(c, RegisterOperation.create("c")));
        script.advance(2 * PROMPT_MILLIS);

        assertThat(creators).allMatch(Pending::isDone);
        assertThat(creators)
                .extracting(creator -> creator.awaitResult().outcome())
                .containsExactlyInAnyOrder(Outcome.WRITTEN, Outcome.CONDITION_FAILED);
    }

    @Test
    void non_replica_skips_a_suspected_replica_when_forwarding() {
        a.pause();
        Pending stuck = submit(x, RegisterOperation.put("first"));
        script.advance(PROMPT_MILLIS);

        assertThat(callPromptly(x, RegisterOperation.put("second")).isWritten()).isTrue();
        assertThat(callPromptly(x, RegisterOperation.create("third")).outcome()).isEqualTo(Outcome.CONDITION_FAILED);
        assertThat(stuck.awaitResult()).isEqualTo(RegisterResult.UNKNOWN);
    }

    @Test
    void add_whose_home_pauses_mid_round_is_applied_once_despite_a_later_add() {
        Hold accepts = script.hold(Calls.ACCEPTS, a, b, c);
        Pending first = submit(x, RegisterOperation.add(1));
        a.pause();
        script.advance(PROMPT_MILLIS);
        assertThat(callPromptly(x, RegisterOperation.add(2)).value()).isEqualTo("3");

        a.resume();
        accepts.release();

        assertThat(first.awaitResult().value()).isEqualTo("1");
        assertThat(valueAfterResume()).isEqualTo("3");
    }
}
