package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.backupfile.BackupDigest;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.entry.Pace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupDirectoryTest {
    private static final Origin PROD = new Origin("prod", "1");
    private static final NewBackup WHOLE = backup("", "a");

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    private static NewBackup backup(String prefix, String... keys) {
        return backup(PROD, prefix, keys);
    }

    private static NewBackup backup(Origin origin, String prefix, String... keys) {
        return backup(origin, prefix, (writer, predecessor, formerKeys) -> {
            for (String key : keys) {
                writer.entry("{\"key\":\"" + key + "\",\"value\":1}");
            }
            writer.end();
        });
    }

    private static NewBackup backup(Origin origin, String prefix, NewBackup.Content content) {
        return new NewBackup(
                new BackupHeader(BackupDigest.Kind.XXH3, "now", prefix, origin), false, true, Pace.UNLIMITED, content);
    }

    private BackupDirectory on(int day) {
        return new BackupDirectory(
                directory, Instant.parse("2029-12-31T02:00:00Z").plus(Duration.ofDays(day)));
    }

    private Path add(int day, NewBackup content) throws IOException {
        return on(day).add(content, 2, warnings::add).file();
    }

    @Test
    void verification_reports_progress_and_takes_nothing_of_the_rate_limit() throws IOException {
        List<Long> steps = new ArrayList<>();
        add(1, new NewBackup(WHOLE.header(), false, true, steps::add, (writer, predecessor, formerKeys) -> {
            for (int i = 0; i < 3; i++) {
                writer.entry("{\"key\":\"" + i + "\",\"value\":\"" + "x".repeat(300_000) + "\"}");
            }
            writer.end();
        }));
        assertThat(steps).containsExactly(0L, 0L, 0L);
    }

    private List<Path> candidates() throws IOException {
        return on(100).candidates(warnings::add).stream().map(Backup::file).toList();
    }

    private static String keyCounts(List<Backup> backups) {
        return backups.stream().map(backup -> Long.toString(backup.keys())).collect(Collectors.joining(" "));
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
        assertThatThrownBy(() -> add(3, backup(PROD, "", (writer, predecessor, formerKeys) -> {
                    writer.entry("{\"key\":\"a\",\"value\":1}");
                    throw new IOException("No space left on device");
                })))
                .hasMessageContaining("No space");
        assertThatThrownBy(() -> add(4, backup(PROD, "", (writer, predecessor, formerKeys) -> writer.flush())))
                .hasMessageContaining("is truncated after");
        assertThat(files()).isEqualTo(good);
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
        assertThat(warnings).hasSize(2).allSatisfy(warning -> assertThat(warning)
                .contains("20300103", "cannot be read"));
    }

    @Test
    void compressed_backups_rotate_with_the_others_unless_a_user_has_compressed_them() throws IOException {
        BackupHeader released = new BackupHeader("now", "", PROD);
        Path first = add(1, new NewBackup(released, false, false, Pace.UNLIMITED, WHOLE.content()));
        Path archived = Path.of(first + ".gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archived))) {
            Files.copy(first, out);
        }
        Files.delete(first);
        NewBackup compressed = new NewBackup(WHOLE.header(), true, true, Pace.UNLIMITED, WHOLE.content());
        add(2, compressed);
        Path plain = add(3, WHOLE);
        Path newest = add(4, compressed);
        assertThat(files()).containsExactly(archived, plain, newest);
        assertThat(newest).hasFileName("kvorum-20300104T020000Z.backup.gz");
        assertThat(keyCounts(on(4).list())).isEqualTo("1 1");
        assertThat(warnings).isEmpty();
    }

    @Test
    void a_backup_dated_in_the_future_does_not_pass_for_the_newest() throws IOException {
        add(900, WHOLE);
        Path first = add(1, WHOLE);
        assertThat(candidates()).containsExactly(first);
        Path second = add(2, WHOLE);
        assertThat(files()).containsExactly(first, second);
    }

    @Test
    void a_second_run_at_the_same_time_is_refused() throws IOException {
        Path first = add(1, backup(PROD, "", (writer, predecessor, formerKeys) -> {
            assertThatThrownBy(() -> add(1, WHOLE)).hasMessageContaining("another backup");
            writer.end();
        }));
        assertThat(files()).containsExactly(first);
    }

    @ParameterizedTest
    @CsvSource({"test, 2", "prod, 2", ","})
    void a_backup_of_another_or_an_unknown_cluster_stays_and_is_a_candidate(String name, String id) throws IOException {
        Path other = add(1, backup(Origin.of(name, id), "", "a"));
        add(2, WHOLE);
        Path older = add(3, WHOLE);
        Path newest = add(4, WHOLE);
        assertThat(files()).containsExactly(other, older, newest);
        assertThat(candidates()).containsExactly(other, newest);
        assertThat(warnings).last().asString().contains("never removed");
    }

    @Test
    void a_cluster_without_an_id_removes_nothing_and_its_newest_backup_is_restored() throws IOException {
        NewBackup unknown = backup(Origin.UNKNOWN, "", "a");
        List<Path> all = List.of(add(1, unknown), add(2, unknown), add(3, unknown));
        assertThat(files()).isEqualTo(all);
        assertThat(candidates()).containsExactly(all.get(2));
        assertThat(warnings).last().asString().contains("Upgrade the nodes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # keys, night by night | kept        | candidates
            100 90 80 70           | 80 70       | 70
            100 99 1 2 3 4         | 99 3 4      | 99 4
            100 10 0 0 0           | 100 10 0 0  | 100 10 0
            100 1 60               | 100 1 60    | 100 60
            100 1 101              | 100 1 101   | 101
            100 1 101 102          | 101 102     | 102
            """)
    void the_last_backup_before_a_loss_stays_until_the_keys_are_back(String nights, String kept, String candidates)
            throws IOException {
        for (String count : nights.split(" ", -1)) {
            add(
                    1,
                    backup(
                            "",
                            IntStream.range(0, Integer.parseInt(count))
                                    .mapToObj(i -> "k" + i)
                                    .toArray(String[]::new)));
        }
        assertThat(keyCounts(on(1).list())).isEqualTo(kept);
        assertThat(keyCounts(on(1).candidates(warnings::add))).isEqualTo(candidates);
    }

    @Test
    void a_truncated_backup_does_not_displace_a_whole_one() throws IOException {
        Path whole = add(1, WHOLE);
        Path truncated = add(2, WHOLE);
        Files.write(truncated, Files.readAllLines(truncated).subList(0, 2));
        assertThat(candidates()).containsExactly(whole, truncated);
        add(3, WHOLE);
        assertThat(whole).exists();
    }
}
