package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeDirectoryTest {
    private static final String NOBODY = "999999999999";

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"~, node1", "~/kv, kv/node1", "~/a/b/, a/b/node1"})
    void a_tilde_is_the_home_directory(String written, String found) {
        assertThat(NodeDirectory.find(written, "node1", dir, dir)).isEqualTo(dir.resolve(found));
    }

    @ParameterizedTest
    @CsvSource({"data, data/node1", "/var/lib/kv, /var/lib/kv/node1", "~bob/kv, ~bob/kv/node1", "a/~, a/~/node1"})
    void any_other_path_stays_as_it_is(String written, String found) {
        assertThat(NodeDirectory.find(written, "node1", dir, dir)).isEqualTo(Path.of(found));
    }

    @Test
    void data_that_were_stored_under_a_tilde_before_are_found_again() throws IOException {
        Path home = dir.resolve("home");
        Files.createDirectories(dir.resolve("~/kv/node1"));
        assertThat(NodeDirectory.find("~/kv", "node1", dir, home)).isEqualTo(Path.of("~/kv/node1"));
        assertThat(NodeDirectory.find("~/db", "node1", dir, home)).isEqualTo(home.resolve("db/node1"));
    }

    @Test
    @NeedsPosix
    void without_a_home_directory_a_tilde_is_a_name() {
        assertThat(NodeDirectory.find("~/kv", "node1", dir, Path.of("?"))).isEqualTo(Path.of("~/kv/node1"));
    }

    private Path store(String id, String pid) throws IOException {
        Path directory = Files.createDirectory(dir.resolve(id));
        Files.writeString(directory.resolve("LOCK"), pid + "\n");
        Files.writeString(directory.resolve("identity.json"), "{}");
        return directory;
    }

    @Test
    void a_store_that_nobody_uses_is_seen_beside_a_new_directory_only() throws IOException {
        Path left = store("old", NOBODY);
        store("running", Long.toString(ProcessHandle.current().pid()));
        store("starting", "");
        Files.createDirectory(dir.resolve("other"));
        assertThat(NodeDirectory.unusedBeside(dir.resolve("new"))).containsExactly(left);
        assertThat(NodeDirectory.unusedBeside(store("known", NOBODY))).isEmpty();
    }

    @Test
    void nothing_is_beside_a_directory_whose_parent_is_not_there() {
        assertThat(NodeDirectory.unusedBeside(dir.resolve("none/new"))).isEmpty();
    }
}
