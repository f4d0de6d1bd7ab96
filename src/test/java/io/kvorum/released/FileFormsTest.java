package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.testing.TestNodes;
import io.kvorum.testing.Versions;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a data directory. */
class FileFormsTest {
    private static final Incarnations INCARNATIONS = Incarnations.of(new Incarnation(1, 2, "77aa02c1b3d4e5f6"))
            .startedAgain(() -> 0x5f0c2a9be1d34c77L)
            .heard("node2", new Incarnation(2, 9, "a6b1c2d3e4f50617"));

    @TempDir
    private Path directory;

    @Test
    void identity_log_snapshot_and_mark_of_a_clean_end_are_those_of_the_released_build() {
        MemoryStore store = new MemoryStore();
        Record first = Versions.first("hello", "node2@00000000000000a1", 1_763_846_033_123L, "world");
        store.merge(first);
        store.merge(Versions.after(first, "node2@00000000000000a1", 1_763_846_033_124L, null));
        String running = store.files();
        store.close();
        assertThat(running + "--- after a clean end\n\n" + store.files()).isEqualTo(Forms.read("store.txt"));
    }

    @Test
    void lives_are_written_and_read_as_by_the_released_build() throws MalformedRecordException {
        String incarnations = "{\"own\":\"1-3-5f0c2a9be1d34c77\",\"past\":[\"1-2-77aa02c1b3d4e5f6\"],"
                + "\"known\":{\"node2\":\"2-9-a6b1c2d3e4f50617\"},\"checksum\":\"0db88441\"}";
        assertThat(new String(INCARNATIONS.toJson(), UTF_8)).isEqualTo(incarnations);
        assertThat(Incarnations.fromJson(incarnations.getBytes(UTF_8))).isEqualTo(INCARNATIONS);
    }

    @Test
    void a_node_keeps_the_files_that_the_released_build_looks_for() throws IOException {
        try (TestNodes nodes = new TestNodes(directory).withLongTimeouts()) {
            nodes.start("node1");
            Path data = directory.resolve("node1");
            try (Stream<Path> files = Files.list(data)) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .contains(
                                "LOCK",
                                "cluster.json",
                                "identity.json",
                                "lives.json",
                                "placement.json",
                                "settled.json",
                                "wal-2.ndjson");
            }
            assertThat(data.resolve("settled.json")).hasSameTextualContentAs(data.resolve("cluster.json"));
            assertThat(data.resolve("placement.json")).hasContent("{\"n\":1,\"vnodes\":150,\"checksum\":\"8053ed0d\"}");
        }
    }
}
