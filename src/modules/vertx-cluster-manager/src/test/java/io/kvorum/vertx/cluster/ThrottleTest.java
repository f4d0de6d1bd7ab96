package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private final SimCluster cluster = new SimCluster(1);
    private final SimMember store = cluster.join(1).get(0);
    private final Throttle throttle = new Throttle(store, store::isTransient);
    private int running;
    private int mostRunning;

    private List<Future<SharedStore.Read>> burst() {
        return IntStream.range(0, 5_000)
                .mapToObj(i -> throttle.run(() -> {
                    mostRunning = Math.max(mostRunning, ++running);
                    return store.get("key" + i).andThen(read -> running--);
                }))
                .toList();
    }

    @Test
    void a_slow_store_gets_a_few_calls_at_a_time_and_a_failed_one_spoils_no_other() {
        store.extraLatency = 1_000;
        cluster.world.unavailable = "key7"::equals;

        List<Future<SharedStore.Read>> calls = burst();
        cluster.await(Future.join(calls).otherwiseEmpty());

        assertThat(calls).filteredOn(Future::failed).hasSize(1);
        assertThat(mostRunning).isEqualTo(Throttle.MAX_RUNNING);
    }

    @Test
    void an_outage_fails_the_waiting_calls_together() {
        store.isCutOff = true;

        List<Future<SharedStore.Read>> calls = burst();
        cluster.world.pass(2 * SimMember.CALL_TIMEOUT + 100);

        assertThat(calls).allMatch(Future::failed);
    }
}
