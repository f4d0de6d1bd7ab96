package io.kvorum.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.testing.Futures;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyQueuesTest {
    private final VirtualTime time = new VirtualTime();
    private final KeyQueues queues = new KeyQueues(new ReplicationPorts(null, time.clock(), time.scheduler(), null));
    private final Promise<Void> first = Promise.promise();
    private final List<String> begun = new ArrayList<>();

    private Future<Boolean> ask(String key, String name, long millis) {
        return queues.inTurn(key, time.deadlineAfter(millis), decided -> Future.succeededFuture(begun.add(name)));
    }

    @Test
    void requests_wait_for_those_of_their_own_key_only_and_however_these_end() {
        queues.inTurn("key", time.deadlineAfter(1_000), decided -> first.future());
        queues.inTurn("key", time.deadlineAfter(1_000), decided -> {
            throw new IllegalStateException("a bug");
        });
        ask("key", "third", 1_000);
        ask("key", "fourth", 1_000);
        ask("other", "other", 1_000);

        first.fail("refused");
        time.runDue();

        assertThat(begun).containsExactly("other", "third", "fourth");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_request_whose_time_is_nearly_over_is_refused_and_never_begins() {
        queues.inTurn("key", time.deadlineAfter(1_000), decided -> first.future());
        Future<Boolean> hurried = ask("key", "hurried", 100);
        ask("key", "patient", 1_000);

        time.advance(80);
        first.complete();
        time.runDue();

        assertThat(Futures.awaitFailure(hurried, KvorumException.class).code()).isEqualTo(FailureCode.OVERLOADED);
        assertThat(begun).containsExactly("patient");
    }
}
