package io.kvorum.node.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.replication.PaxosCoordinator;
import io.vertx.core.Future;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * During a shutdown, the home loop can stop while a front loop is still handing writes over to it. These tests check the outcome that
 * such a write reports: "not applied" is correct only if no replica can have received it.
 */
class HomeLoopTest {
    private final HomeLoop home =
            new HomeLoop(new NodeBus(new BusWithoutConsumers(), "node1", 1), KvorumConfig.defaults());
    private final PaxosCoordinator paxos = new HomeLoopPaxos(null, home);

    /** A bus with no consumers, as after the home loop has stopped. No message is ever read, so the tests pass null payloads. */
    private static final class BusWithoutConsumers implements Bus {
        @Override
        public <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis) {
            return Future.failedFuture(new KvorumException(FailureCode.NOT_READY, "No consumer at " + address));
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException("This bus accepts no consumers");
        }
    }

    private static Outcome outcomeOfFailure(Future<?> failed) {
        return ((KvorumException) failed.cause()).code().outcome();
    }

    @Test
    void write_not_yet_sent_to_any_replica_fails_as_not_applied() {
        assertThat(outcomeOfFailure(paxos.write(null, null))).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void write_already_sent_to_a_replica_fails_with_an_unknown_outcome() {
        assertThat(outcomeOfFailure(paxos.finish(null, null))).isEqualTo(Outcome.UNKNOWN);
        assertThat(outcomeOfFailure(home.awaitTopology("node2:7000", null))).isEqualTo(Outcome.UNKNOWN);
    }
}
