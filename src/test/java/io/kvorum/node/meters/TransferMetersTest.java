package io.kvorum.node.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.node.state.NodeView;
import io.kvorum.testing.LoggedLines;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TransferMetersTest {
    @Test
    void failure_of_a_source_is_logged_again_only_if_its_cause_changes() {
        TransferMeters meters = new TransferMeters(new SimpleMeterRegistry(), new NodeView("node1"));
        try (LoggedLines log = LoggedLines.of("io.kvorum.transfer")) {
            meters.sourceFailed("node2", new IOException("Connection refused"), 100);
            meters.sourceFailed("node2", new IOException("Connection refused"), 200);
            meters.sourceFailed("node2", new IOException("Timed out"), 400);

            assertThat(log.all())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("node2", "Connection refused"),
                            line -> assertThat(line).contains("node2", "Timed out"));
        }
    }
}
