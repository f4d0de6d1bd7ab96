package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Coverage;
import io.kvorum.testing.LastWrites;
import io.kvorum.testing.Writers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kill -9} under load: whatever was acknowledged is there after the restart. */
class KillIT {
    private static final int ROUNDS = Coverage.byDepth(1, 2);
    private static final int CLIENTS = 8;
    private static final int WRITES_BEFORE_KILL = Coverage.byDepth(60, 300);

    @TempDir
    private Path directory;

    private List<LocalNode> nodes = List.of();

    @AfterEach
    void stop() {
        nodes.forEach(LocalNode::close);
    }

    @Test
    void a_killed_single_node_has_every_acknowledged_write() {
        nodes = List.of(LocalNode.single(directory));
        kill_under_load_and_verify(ROUNDS);
    }

    @Test
    @Tag("long")
    void three_nodes_killed_at_once_have_every_acknowledged_write() {
        nodes = LocalNodes.three(directory).all();
        // Two of three, so that some writes are acknowledged by the disk engine alone.
        nodes.subList(0, 2).forEach(node -> node.set("storage.engine=disk"));
        kill_under_load_and_verify(1);
    }

    private void kill_under_load_and_verify(int rounds) {
        LastWrites writes = new LastWrites();
        LocalNodes.startServing(nodes);
        for (int round = 0; round < rounds; round++) {
            try (Writers writers = Writers.start(
                    writes,
                    "round" + round,
                    CLIENTS / nodes.size(),
                    nodes.stream().map(LocalNode::api).toList())) {
                writers.awaitAcknowledgements(WRITES_BEFORE_KILL);
                nodes.forEach(LocalNode::kill);
            }
            LocalNodes.startServing(nodes);
            LocalNode reader = nodes.get(round % nodes.size());
            assertThat(writes.violations(reader.api()))
                    .as("round %d, %d acknowledged", round, writes.acknowledgements())
                    .isEmpty();
        }
    }
}
