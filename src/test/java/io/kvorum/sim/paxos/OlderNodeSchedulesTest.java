package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.failure.FailureCode;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node of version 0.5.0 writes without ids, so its Paxos rounds must not be preempted. The tests play that node by
 * sending its messages. All times are simulated.
 */
@Tag("long")
class OlderNodeSchedulesTest {
    private final PaxosScript script = new PaxosScript(Tuning.NONE, "{\"cluster\":{\"maxLevel\":6}}");
    private final SimNode home = script.replica(0);
    private final SimNode b = script.replica(1);

    @Test
    void replica_forwards_the_write_of_an_idle_key_to_the_home() {
        Hold ownRounds = script.hold(Calls.VOTES, b, home, script.replica(2));

        Pending add = script.submitAsClient(b, RegisterOperation.add(1), SimSettings.TIMEOUT_MILLIS);

        assertThat(ownRounds.isEmpty()).isTrue();
        assertThat(add.awaitResult().value()).isEqualTo("1");
    }

    @Test
    void home_sends_an_older_node_to_the_queue_of_the_key() {
        PaxosMessage prepare =
                new PaxosMessage.PrepareInTurn("", PaxosScript.KEY, HybridTimestamp.ofMillis(script.nowMillis()));

        List<Vote> votes = script.requestOrFail(home, new CoordinatorMessages.CastVotes(List.of(prepare)));

        assertThat(votes).singleElement().isInstanceOfSatisfying(Vote.Failed.class, failed -> assertThat(
                        failed.cause().code())
                .isEqualTo(FailureCode.OVERLOADED));
    }

    @Test
    void proposal_ends_the_turn_of_an_older_node_even_if_the_home_cannot_vote_on_it() {
        script.call(home, RegisterOperation.add(1));
        lendTurn();
        Pending add = script.submitAsClient(home, RegisterOperation.add(1), SimSettings.TIMEOUT_MILLIS);

        PaxosMessage accept =
                new PaxosMessage.Accept("of another list", Record.of(PaxosScript.KEY, script.stateAt(home)));
        script.requestOrFail(home, new CoordinatorMessages.CastVotes(List.of(accept)));

        assertThat(add.awaitResultWithin(50).value()).isEqualTo("2");
    }

    private void lendTurn() {
        long deadline = home.clock().nanoTime() + TimeUnit.SECONDS.toNanos(1);
        script.requestOrFail(home, new CoordinatorMessages.BorrowTurn(PaxosScript.KEY, deadline));
    }

    @Test
    void home_holds_its_rounds_back_for_a_slow_older_node_but_fails_no_call_if_it_freezes() {
        lendTurn();

        Pending add = script.submitAsClient(home, RegisterOperation.add(1), SimSettings.TIMEOUT_MILLIS);
        script.advance(900);

        assertThat(add.isDone()).isFalse();
        assertThat(add.awaitResultWithin(160).value()).isEqualTo("1");
    }
}
