package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.LocalNode;
import io.kvorum.replication.RepairMode;
import io.kvorum.version.ConflictPolicy;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node of three is sick at a time. Each fault lasts until the application and its mirrors have made progress in spite of it. */
@Tag("long")
@Tag("full")
class SickNodeIT {
    /** So long that on a busy machine no deadline decides. */
    private static final int TIMEOUT_MILLIS = 30_000;

    @Test
    void no_call_fails_through_a_freeze_an_isolation_a_restart_and_a_kill() {
        NemesisSettings settings =
                new NemesisSettings(3, ConflictPolicy.LWW, RepairMode.BLOCKING, TIMEOUT_MILLIS, 2_000);
        try (NemesisCluster cluster = NemesisCluster.start(settings, NemesisIT.directory("sick"), 3)) {
            LocalNode sick = cluster.nodes().get(0);
            survive(cluster, "freeze", sick::pause, sick::resume);
            survive(
                    cluster,
                    "isolation",
                    () -> eachLink(cluster.network()::cut),
                    () -> eachLink(cluster.network()::mend));
            survive(cluster, "restart", sick::stop, sick::start);
            survive(cluster, "kill", sick::kill, sick::start);
        }
    }

    /** Each fault meets new clients, which do not avoid the node yet. */
    private static void survive(NemesisCluster cluster, String fault, Runnable begin, Runnable end) {
        Application application = new Application(cluster, fault, Duration.ofMillis(TIMEOUT_MILLIS));
        try (application) {
            application.awaitProgress();
            begin.run();
            application.awaitProgress();
            end.run();
            cluster.awaitWhole();
            application.awaitProgress();
        }
        assertThat(application.failures())
                .as("calls that failed in the " + fault)
                .isEmpty();
    }

    private static void eachLink(BiConsumer<Integer, Integer> change) {
        for (int peer = 2; peer <= 3; peer++) {
            change.accept(1, peer);
            change.accept(peer, 1);
        }
    }
}
