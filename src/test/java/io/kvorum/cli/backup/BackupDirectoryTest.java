package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.transfer.BackupWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
    private static final BackupDirectory.Content WHOLE = backup("", "a");

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    private static BackupDirectory.Content backup(String prefix, String... keys) {
        return out -> {
            BackupWriter writer = new BackupWriter(out, "now", prefix);
            for (String key : keys) {
                writer.entry("{\"key\":\"" + key + "\",\"value\":1}");
            }
            writer.end();
        };
    }

    private BackupDirectory on(int day) {
        return new BackupDirectory(
                directory, Instant.parse("2029-12-31T02:00:00Z").plus(Duration.ofDays(day)));
    }

    private Path add(int day, BackupDirectory.Content content) throws IOException {
        return on(day).add(content, 2, warnings::add);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith(".kvorum.lock")).sorted().toList();
        }
    }

    @Test
    void the_newest_stay_also_when_they_begin_in_one_second() throws IOException {
        assertThat(add(1, WHOLE)).hasFileName("kvorum-20300101T020000Z.backup");
        add(1, WHOLE);
        List<Path> newest = List.of(add(1, WHOLE), add(1, WHOLE));
        assertThat(files()).isEqualTo(newest);
    }

    @Test
    void a_run_that_fails_or_writes_a_damaged_file_removes_nothing() throws IOException {
        List<Path> good = List.of(add(1, WHOLE), add(2, WHOLE));
        assertThatThrownBy(() -> add(3, out -> {
                    throw new IOException("No space left on device");
                }))
                .hasMessageContaining("No space");
        assertThatThrownBy(() -> add(4, out -> new BackupWriter(out, "now", "").entry("{\"key\":\"a\",\"value\":1}")))
                .hasMessageContaining("lacks the rest");
        assertThat(files()).isEqualTo(good);
        assertThat(on(4).lastSuccess("")).isEqualTo("2030-01-02T02:00:00Z");
    }

    @Test
    void neither_empty_backups_nor_those_of_a_prefix_push_out_the_last_whole_one() throws IOException {
        Path whole = add(1, WHOLE);
        for (int day = 2; day < 6; day++) {
            add(day, backup(""));
            add(day, backup("a", "a"));
        }
        assertThat(files()).hasSize(5).contains(whole);
    }

    @Test
    void what_a_killed_run_left_is_removed_and_other_files_stay() throws IOException {
        Path good = add(1, WHOLE);
        Files.createFile(directory.resolve("kvorum-20300102T020000Z.backup.part"));
        Path damaged = Files.createFile(directory.resolve("kvorum-20300103T020000Z.backup"));
        Path other = Files.createFile(directory.resolve("monday.backup.part"));
        Path added = add(4, WHOLE);
        assertThat(files()).containsExactly(good, damaged, added, other);
        assertThat(warnings).singleElement().asString().contains("20300103", "cannot be read");
    }

    @Test
    void a_backup_dated_in_the_future_does_not_pass_for_the_newest() throws IOException {
        add(900, WHOLE);
        Path first = add(1, WHOLE);
        assertThat(on(1).lastSuccess("")).isEqualTo("2030-01-01T02:00:00Z");
        Path second = add(2, WHOLE);
        assertThat(files()).containsExactly(first, second);
    }

    @Test
    void a_second_run_at_the_same_time_is_refused() throws IOException {
        Path first = add(1, out -> {
            assertThatThrownBy(() -> add(1, WHOLE)).hasMessageContaining("another backup");
            WHOLE.writeTo(out);
        });
        assertThat(files()).containsExactly(first);
    }
}
