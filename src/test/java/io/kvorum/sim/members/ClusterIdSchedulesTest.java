package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.ClusterId;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the cluster id survives restarts, membership changes and the loss of most disks. */
@Tag("long")
class ClusterIdSchedulesTest {
    private final MemberScript script = MemberScript.of(3);
    private final String original = agreedBy(1, 2, 3);

    /** Lets gossip settle, asserts that these nodes have the same cluster id, and returns it. */
    private String agreedBy(int... nodes) {
        script.advance(5_000);
        List<String> ids = Arrays.stream(nodes)
                .mapToObj(at -> script.requestOrFail(at, new CoordinatorMessages.GetCluster())
                        .topology())
                .map(topology -> ClusterId.of(topology).orElseThrow())
                .distinct()
                .toList();
        assertThat(ids).hasSize(1);
        return ids.get(0);
    }

    @Test
    void cluster_id_survives_a_power_loss_and_the_replacement_of_all_founders() {
        script.crash(1, 2, 3);
        script.start(1, 2, 3);
        script.start(4, 5, 6);
        script.awaitVoters(1, 2, 3, 4, 5, 6);
        script.leave(4, 1, 2, 3);
        assertThat(agreedBy(4, 5, 6)).isEqualTo(original);
    }

    @Test
    void wiped_nodes_use_a_new_cluster_id_until_a_survivor_returns() {
        script.crash(1, 2, 3);
        script.node(2).wipe();
        script.node(3).wipe();
        script.start(2, 3);
        assertThat(agreedBy(2, 3)).isNotEqualTo(original);

        script.start(1);
        assertThat(agreedBy(1, 2, 3)).isEqualTo(original);
    }
}
