package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.request.Abandonment;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.Waits;
import io.kvorum.request.Waits.Cause;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which waits the slow request log attributes to writes that use Paxos. */
@Tag("medium")
class RoundWaitsTest {
    private static final long SLOW_NANOS = 100_000_000;

    private final PaxosScript script = new PaxosScript();

    private Waits.Longest add(SimNode node) {
        Waits.Longest waits = new Waits.Longest(node.clock());
        RequestOptions options = RequestOptions.NONE.with(RequestFields.ADD, 1L);
        WriteRequest add = WriteRequest.patch(
                        PaxosScript.KEY, options, node.clock().nanoTime() + 50 * SLOW_NANOS)
                .asForwarded();
        node.process().request(new Write(add.withCaller(Abandonment.NEVER, waits.next())), 5_000);
        script.advance(20);
        return waits;
    }

    @Test
    void the_first_write_waits_for_slow_peers_and_the_second_for_the_first() {
        script.replica(1).slowDisk(SLOW_NANOS);
        script.replica(2).slowDisk(SLOW_NANOS);
        Waits.Longest first = add(script.replica(0));
        Waits.Longest second = add(script.replica(0));
        script.advance(3_000);

        assertThat(first.nanos(Cause.PEER)).isGreaterThan(5 * (first.nanos(Cause.DISK) + first.nanos(Cause.KEY)));
        assertThat(second.nanos(Cause.KEY)).isGreaterThan(first.nanos(Cause.PEER) / 2);
    }
}
