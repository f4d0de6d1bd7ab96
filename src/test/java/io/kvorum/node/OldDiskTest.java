package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node gets a copy of its disk that is older than what it has acknowledged since. */
class OldDiskTest extends NodesTest {
    @BeforeEach
    void start() {
        nodes.start(2);
    }

    /** Writes a value by way of a node; returns the actor that it had for that. */
    private String actorOfPut(String node, String key) {
        Http.Response answer = Http.put(kv(node, key + "?w=2"), "v");
        assertThat(answer.status()).isEqualTo(200);
        List<String> actors = answer.json().getJsonObject("clock").fieldNames().stream()
                .filter(actor -> actor.startsWith(node + "@"))
                .toList();
        assertThat(actors).hasSize(1);
        return actors.get(0);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    @Test
    @Tag("medium")
    void a_node_that_does_not_remember_its_starts_mints_under_another_actor_although_nobody_else_does()
            throws IOException {
        String actor = actorOfPut("node1", "before");
        for (String node : List.of("node1", "node2")) {
            nodes.stop(node);
            Files.delete(directory.resolve(node).resolve("lives.json"));
        }
        nodes.start("node1");
        nodes.start("node2");

        await().atMost(PATIENCE).until(() -> Http.get(kv("node1", "before?r=2")).status() == 200);
        assertThat(actorOfPut("node1", "after")).isNotEqualTo(actor);
    }

    @Test
    void a_node_that_learns_that_its_disk_is_an_old_one_mints_under_another_actor() throws IOException {
        String actor = actorOfPut("node1", "before");
        nodes.stop("node1");
        copy(directory.resolve("node1"), directory.resolve("copy"));
        nodes.start("node1");
        // Not minted by node1: its own dots, come back from elsewhere, would tell it too.
        actorOfPut("node2", "forgotten");
        nodes.stop("node1");
        Files.move(directory.resolve("node1"), directory.resolve("replaced"));
        Files.move(directory.resolve("copy"), directory.resolve("node1"));
        nodes.start("node1");

        // It has received what it had forgotten, and knows by then.
        await().atMost(PATIENCE)
                .until(() -> Http.get(kv("node1", "forgotten?r=2")).status() == 200);
        assertThat(actorOfPut("node1", "after")).isNotEqualTo(actor);
    }
}
