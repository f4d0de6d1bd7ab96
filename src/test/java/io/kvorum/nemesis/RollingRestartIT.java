package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.LocalNode;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ConflictPolicy;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All nodes are stopped and started again, one after the other and as an operator is told to, while clients work. With two
 * of three nodes up, W=2 and R=2 every request that reaches a running node must be answered at once, and nothing is lost.
 */
@Tag("long")
@Tag("full")
class RollingRestartIT {
    private static final int CLIENTS = 6;
    private static final int ROUNDS = Math.max(1, Integer.getInteger("nemesis.kills", 2) / 25);
    private static final int CALLS_WHILE_DOWN = 100;
    /** So long that on a busy machine no deadline decides. */
    private static final int TIMEOUT_MILLIS = 30_000;

    @Test
    void rolling_restart_under_load_loses_nothing_and_fails_no_request_at_a_running_node() {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        RepairMode repair = random.nextBoolean() ? RepairMode.ASYNC : RepairMode.BLOCKING;
        NemesisSettings settings =
                new NemesisSettings(3, ConflictPolicy.LWW, repair, TIMEOUT_MILLIS, TIMEOUT_MILLIS / 2);
        try (NemesisCluster cluster = NemesisCluster.start(settings, NemesisIT.directory("rolling"), 1)) {
            try (FailoverClients clients = FailoverClients.start(cluster, "client", CLIENTS, random)) {
                for (int i = 0; i < ROUNDS; i++) {
                    for (LocalNode node : cluster.nodes()) {
                        clients.restart(node, node::stop, CALLS_WHILE_DOWN);
                    }
                }
            } finally {
                System.out.println("Rolling restart, " + cluster.report());
            }
            new Aftermath(cluster, random).judge();
            assertThat(cluster.history().counts().acknowledged()).isGreaterThan(ROUNDS * CALLS_WHILE_DOWN);
        }
    }
}
