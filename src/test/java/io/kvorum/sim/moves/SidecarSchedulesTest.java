package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.moves.MoveScript.Stage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A sidecar proxy responds in place of each node that is down. The cluster must behave as if the node's port were
 * closed.
 */
@Tag("medium")
class SidecarSchedulesTest {
    private static final long OUTAGE_MILLIS = 2_000;
    private static final int KEYS = 20;

    private final MoveScript script = MoveScript.of(3);

    @BeforeEach
    void addSidecars() {
        script.cluster().network().addSidecars();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void conditional_writes_continue_without_a_dead_node_even_after_another_restarts(int dead) {
        int restarted = dead % 3 + 1;
        script.crash(dead, restarted);
        script.start(restarted);
        script.advance(OUTAGE_MILLIS);

        for (int i = 0; i < KEYS; i++) {
            assertThat(script.client().put(restarted, "key" + i, "v", MoveClient.IF_ABSENT))
                    .isEqualTo(MoveClient.WRITTEN);
            script.advance(OUTAGE_MILLIS / KEYS);
        }
        script.start(dead);
        script.awaitMembers(1, 2, 3);
    }

    @Test
    void writes_that_need_a_dead_node_fail_definitely() {
        script.crash(3);
        script.advance(OUTAGE_MILLIS);

        RequestOptions toAll = RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ALL);
        for (int i = 0; i < KEYS; i++) {
            assertThat(script.client().put(1, "key" + i, "v", toAll)).startsWith("write_quorum_unavailable");
            script.advance(OUTAGE_MILLIS / KEYS);
        }
    }

    @Test
    void nothing_is_lost_or_applied_twice_when_nodes_die_during_calls() {
        MoveTraffic traffic = new MoveTraffic(script);
        script.requestMoveTo(1, 2, 4);
        script.advanceTo(Stage.COPYING);
        script.crash(1, 4);
        script.advance(OUTAGE_MILLIS);
        script.start(1, 4);

        traffic.assertNothingLostAmong(1, 2, 4);
    }
}
