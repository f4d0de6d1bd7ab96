package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.paxos.PaxosScript.Calls;
import io.kvorum.sim.paxos.PaxosScript.Hold;
import io.kvorum.sim.paxos.PaxosScript.Pending;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rounds of nodes that give writes no ids. The replicas are the key's home, b and c. */
@Tag("medium")
class WithoutIdSchedulesTest {
    private final PaxosScript script = new PaxosScript(Tuning.NONE.asIfLarge().withoutIds());
    private final SimNode home = script.replica(0);
    private final SimNode b = script.replica(1);
    private final SimNode c = script.replica(2);

    @Test
    void preempted_add_stays_where_it_began() {
        Hold accepts = script.hold(Calls.ACCEPTS, b, home, c);
        Pending add = script.submitAsClient(b, RegisterOperation.add(1), SimSettings.TIMEOUT_MILLIS);
        script.advance(2 * PaxosScript.STEP_MILLIS);
        assertThat(script.readWithout(c).value()).isEqualTo("1");

        accepts.release();

        assertThat(add.awaitResult().value()).isEqualTo("1");
        assertThat(script.readWithout(home).value()).isEqualTo("1");
    }

    @Test
    void add_that_only_a_read_has_preempted_succeeds() {
        script.call(home, RegisterOperation.add(1));
        Hold accepts = script.hold(Calls.ACCEPTS, b, home, c);
        Pending add = script.submit(b, RegisterOperation.add(1));
        assertThat(script.readWithout(b).value()).isEqualTo("1");
        // The add's dot spreads in the contexts, although its value has lost.
        script.transfer(b, home);
        script.transfer(b, c);

        accepts.release();

        assertThat(add.awaitResult().value()).isEqualTo("2");
        assertThat(script.readWithout(home).value()).isEqualTo("2");
    }

    private Future<List<JsonObject>> limit(SimNode node, int cost) {
        Future<List<JsonObject>> result = node.process()
                .batch(List.of(
                        JsonObject.of("op", "patch", "key", PaxosScript.KEY, "rate", 9, "per", "9h", "cost", cost)));
        script.advance(PaxosScript.STEP_MILLIS);
        return result;
    }

    @Test
    void preempted_peek_does_not_take_the_write_that_it_found_for_its_own() {
        script.hold(Calls.ACCEPTS, c, home, b);
        limit(c, 1);
        script.hold(Calls.ALL, c, home, b);
        Hold withoutB = script.hold(Calls.QUERIES_AND_PREPARES, home, b);
        Hold accepts = script.hold(Calls.ACCEPTS, home, b, c);
        Future<List<JsonObject>> peek = limit(home, 0);
        assertThat(accepts.isEmpty()).as("whether the peek has no round").isFalse();
        script.hold(Calls.ALL, script.coordinator(0), home);
        script.call(script.coordinator(0), RegisterOperation.keepingExpiry("no limit"));

        withoutB.release();
        accepts.release();

        script.await("the peek", peek::isComplete);
        assertThat(peek.result().get(0).getString("code")).isEqualTo("not_a_rate_limit");
    }
}
