package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.storage.StorageException;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A node whose disk damaged records gets them back from the others before it answers for them. */
class SalvagedNodeTest extends NodesTest {
    private void damageSnapshot(String written, String found) throws IOException {
        Path snapshot = directory.resolve("node1").resolve("snapshot.json");
        Files.writeString(snapshot, Files.readString(snapshot).replace(written, found));
    }

    @Test
    void what_a_salvage_lost_is_not_forgotten_when_that_start_fails() throws IOException {
        nodes.start(2);
        assertThat(Http.put(kv("node1", "k?w=2"), "to both").status()).isEqualTo(200);
        nodes.stop("node1");
        damageSnapshot("to both", "to none");
        // That is not what its keys were spread by.
        nodes.with("quorum.n=1");
        assertThatThrownBy(() -> nodes.salvage("node1"))
                .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.kind())
                        .isEqualTo(StorageException.Kind.WRONG_PLACEMENT));

        nodes.with().start("node1");
        await().atMost(PATIENCE).until(() -> {
            int status = Http.get(kv("node1", "k?r=1")).status();
            assertThat(status).as("an answer out of what is left").isNotEqualTo(404);
            return status == 200;
        });
        await().atMost(PATIENCE).until(() -> Files.notExists(directory.resolve("node1/lost.json")));
    }

    @Test
    void a_node_that_was_always_alone_asks_nobody_who_comes_later_for_what_it_lost() throws IOException {
        nodes.with("quorum.n=2", "quorum.w=1", "quorum.r=1").start(1);
        String key = kv("node1", "kept");
        assertThat(Http.put(key, "v").status()).isEqualTo(200);
        assertThat(Http.put(kv("node1", "lost"), "sound").status()).isEqualTo(200);
        nodes.stop("node1");
        damageSnapshot("sound", "wound");
        nodes.salvage("node1");
        assertThat(Http.get(kv("node1", "lost")).status()).isEqualTo(404);
        assertThat(Files.notExists(directory.resolve("node1/lost.json"))).isTrue();

        JsonObject unreachable = new JsonObject().put("id", "node2").put("address", "localhost:1");
        assertThat(Http.post(nodes.url("node1", "/cluster/join"), unreachable).status())
                .isEqualTo(200);

        assertThat(Http.get(key).status()).isEqualTo(200);
    }

    @Test
    void a_node_that_still_runs_needs_no_salvage() throws IOException {
        nodes.start(1);
        assertThat(Http.put(kv("node1", "k"), "sound").status()).isEqualTo(200);
        nodes.stop("node1");
        nodes.start("node1");
        damageSnapshot("sound", "wound");
        Files.writeString(directory.resolve("node1/settled.json"), "");

        nodes.stop("node1");
        nodes.start("node1");

        assertThat(Http.get(kv("node1", "k")).body()).contains("sound");
    }

    @Test
    @NeedsPosix
    void a_directory_that_is_swapped_in_under_a_running_node_is_not_taken_for_damage() throws IOException {
        Path data = directory.resolve("node1");
        nodes.start(1);
        assertThat(Http.put(kv("node1", "k"), "restored").status()).isEqualTo(200);
        nodes.stop("node1");
        Path copy = Files.move(data, directory.resolve("copy"));
        nodes.start("node1");
        assertThat(Http.put(kv("node1", "k"), "unwanted").status()).isEqualTo(200);
        Files.move(data, directory.resolve("aside"));
        Files.move(copy, data);

        try (LoggedLines lines = LoggedLines.of("io.kvorum.storage")) {
            assertThatThrownBy(() -> nodes.stop("node1")).hasMessageContaining("was replaced");
            assertThat(lines.all())
                    .anyMatch(line -> line.startsWith("WARN The data directory was replaced"))
                    .noneMatch(line -> line.contains("corrupt"));
        }
        nodes.start("node1");

        assertThat(Http.get(kv("node1", "k")).body()).contains("restored");
    }
}
