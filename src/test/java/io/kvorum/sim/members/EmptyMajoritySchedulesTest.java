package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.config.KvorumConfig;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimSettings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node1 holds a key, while node2 and node3 are empty. Although those two form a read quorum, they must never report the key as absent. */
@Tag("medium")
class EmptyMajoritySchedulesTest {
    private final MemberScript script = MemberScript.beforeFirstStart();

    /** Returns whether node2 and node3 both return the value. A read may fail, but fails the test if it finds no value. */
    private boolean bothReadTheKey() {
        boolean found = true;
        for (int at = 2; at <= 3; at++) {
            String read = script.node(at).isUp() ? script.read(at, "x", RequestOptions.NONE) : "down";
            assertThat(read).as("x at node%d", at).isNotEqualTo("absent");
            found &= "1".equals(read);
        }
        return found;
    }

    private void writeAndLoseTwoDisks() {
        script.start(1, 2, 3);
        script.awaitVoters(1, 2, 3);
        assertThat(script.put(1, "x", "1")).isEqualTo("written");
        script.advance(1_000);
        script.crash(2, 3);
        script.node(2).wipe();
        script.node(3).wipe();
    }

    private void useDefaultFounders(int... numbers) {
        for (int number : numbers) {
            JsonObject settings = script.settings(number);
            settings.getJsonObject("cluster").remove("founders");
            script.node(number).configure(KvorumConfig.defaults().with(settings));
        }
    }

    private void startEmptyNodes() {
        script.node(2).start();
        script.node(3).start();
        script.advance(40_000);
        assertThat(bothReadTheKey()).isFalse();
    }

    /** Node1 has no configured peers. Until it has saved its topology, it looks as new as the two nodes that list it as a peer. */
    @Test
    void a_peer_that_is_about_to_start_alone_is_not_counted_as_a_founder() {
        useDefaultFounders(2, 3);
        startEmptyNodes();

        JsonObject alone = script.settings(1);
        alone.getJsonObject("cluster").remove("peers");
        alone.remove("quorum");
        script.node(1).configure(KvorumConfig.defaults().with(alone));
        script.node(1).slowDisk(2_000_000_000L);
        script.start(1);
        script.node(1).slowDisk(0);
        script.await("a write", () -> "written".equals(script.put(1, "x", "1")));

        script.await("the key at both", this::bothReadTheKey);
        script.awaitVoters(1, 2, 3);
    }

    @Test
    void empty_nodes_wait_for_a_paused_peer() {
        writeAndLoseTwoDisks();
        script.node(1).pause();
        startEmptyNodes();

        script.node(1).resume();
        script.await("the key at both", this::bothReadTheKey);
    }

    @Test
    void by_default_empty_nodes_wait_for_a_crashed_survivor() {
        writeAndLoseTwoDisks();
        script.crash(1);
        useDefaultFounders(2, 3);
        startEmptyNodes();

        script.start(1);
        script.await("the key at both", this::bothReadTheKey);
    }

    @Test
    void circular_peer_lists_do_not_deadlock_the_bootstrap() {
        for (int number = 1; number <= 3; number++) {
            String next = script.node(number % 3 + 1).id();
            JsonArray peers = JsonArray.of(JsonObject.of("id", next, "address", SimSettings.address(next)));
            script.configure(number, JsonObject.of("cluster", JsonObject.of("peers", peers)));
        }
        script.start(1, 2, 3);
        script.await("a write", () -> "written".equals(script.put(1, "x", "1")));
    }
}
