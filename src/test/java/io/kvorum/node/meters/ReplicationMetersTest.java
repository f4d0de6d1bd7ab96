package io.kvorum.node.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.testing.LoggedLines;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicationMetersTest {
    @Test
    void node_that_waits_for_its_operator_logs_the_reason_and_both_remedies() {
        try (LoggedLines log = LoggedLines.of("io.kvorum.replication")) {
            new ReplicationMeters(new SimpleMeterRegistry()).cannotCheckOldFiles(Set.of("node4"));

            assertThat(log.all())
                    .contains("ERROR Cannot tell whether some of this node's outdated values were deleted, because a"
                            + " former member never handed all its data over to node4. To discard the values, move this"
                            + " node's data directory aside and restart the node. To keep them, although deleted keys"
                            + " may return, start it once with --set tombstones.keepSeconds=0");
        }
    }

    @Test
    void waits_for_room_are_logged_with_the_refusal_of_the_storage() {
        try (LoggedLines log = LoggedLines.of("io.kvorum.replication")) {
            ReplicationMeters meters = new ReplicationMeters(new SimpleMeterRegistry());
            KvorumException refusal = new KvorumException(FailureCode.DISK_FULL, "Not enough disk space");

            meters.checkHeldUp(refusal);
            meters.comparisonHeldUp("node3", refusal);

            assertThat(log.all()).hasSize(2).allMatch(line -> line.endsWith(". Not enough disk space"));
        }
    }

    @Test
    void purge_that_a_running_member_holds_back_is_logged_as_a_normal_pause() {
        try (LoggedLines log = LoggedLines.of("io.kvorum.replication")) {
            new ReplicationMeters(new SimpleMeterRegistry()).purgeEnded(7, Set.of("node2"), Set.of());

            assertThat(log.all())
                    .singleElement()
                    .asString()
                    .startsWith("INFO Removed 7 tombstones")
                    .contains("Purging is paused on node2. That is normal");
        }
    }
}
