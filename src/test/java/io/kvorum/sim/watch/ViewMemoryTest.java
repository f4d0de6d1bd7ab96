package io.kvorum.sim.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sim.cluster.SimSettings;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the memory accounting of a view, a node's copy of the keys that its followers watch. */
class ViewMemoryTest {
    private static long bytesOfEmptyView(int nodes) {
        WatchScript script = new WatchScript(SimSettings.of(nodes), new JsonObject());
        script.follow(1);
        return script.node(1).process().coordinator().watches().bytes();
    }

    @Test
    @Tag("long")
    void subscriptions_of_a_prefix_at_many_members_count_towards_the_memory_limit() {
        assertThat(bytesOfEmptyView(9)).isGreaterThan(bytesOfEmptyView(3));
    }
}
