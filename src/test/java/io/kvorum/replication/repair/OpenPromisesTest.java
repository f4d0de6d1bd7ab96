package io.kvorum.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Scope;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenPromisesTest {
    @Test
    void a_key_whose_round_failed_has_its_turn_again_behind_the_others() {
        VirtualTime time = new VirtualTime();
        List<String> rounds = new ArrayList<>();
        OpenPromises open = new OpenPromises(new Scope(time.scheduler()), key -> {
            rounds.add(key);
            return rounds.size() == 1 ? Future.failedFuture("no voters") : Future.succeededFuture();
        });

        List.of("a", "b", "a").forEach(open::settle);
        time.advance(60_000);

        assertThat(rounds).containsExactly("a", "b", "a");
        assertThat(time.pendingTimers()).isZero();
    }
}
