package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.testing.NodeStatuses;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealingWarningsTest {
    private static List<String> warnings(HealingStatus healing, long nowMillis) {
        NodeStatus status = NodeStatuses.withHealing(
                NodeStatuses.withTasks(null, null), null, null, QuorumSpec.majoritiesOf(3), healing);
        return HealingWarnings.of(Map.of("node3", status), nowMillis);
    }

    @Test
    void a_healing_is_reported_for_a_day() {
        HealingStatus healed = new HealingStatus(false, null, 1_000, List.of());
        assertThat(warnings(healed, 2_000)).singleElement().asString().contains("node3", "1970-01-01T00:00:01Z");
        assertThat(warnings(healed, 1_000 + TimeUnit.DAYS.toMillis(1))).isEmpty();
    }

    @Test
    void a_receiver_names_the_source_that_needs_a_salvage() {
        assertThat(warnings(HealingStatus.INTACT.withDamagedSources(List.of("node1")), 0))
                .singleElement()
                .asString()
                .contains("node3 does not serve some keys", "Start node1 once with --salvage");
    }
}
