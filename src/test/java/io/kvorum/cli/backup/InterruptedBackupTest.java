package io.kvorum.cli.backup;

import static io.kvorum.cli.backup.BackupJob.values;
import static io.kvorum.cli.backup.FakeBackupPages.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the next run makes of a backup that was killed. */
class InterruptedBackupTest {
    private static final int KEYS = 200;
    /** The pages before it hold 140 keys, of which 120 have been written. */
    private static final int FATAL_PAGE = 8;

    private final FakeBackupPages cluster = new FakeBackupPages();
    private final BackupJob job = new BackupJob(cluster);

    @TempDir
    private Path directory;

    @BeforeEach
    void fill() {
        cluster.fill(KEYS, 8_000);
    }

    private Path killed() throws IOException {
        return killedAt(FATAL_PAGE);
    }

    private Path killedAt(int page) throws IOException {
        job.killAt(page);
        assertThatThrownBy(() -> job.toDirectory(directory)).isInstanceOf(BackupJob.Killed.class);
        return parts().get(parts().size() - 1);
    }

    private List<Path> parts() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(".part"))
                    .sorted()
                    .toList();
        }
    }

    private void age(Path part) throws IOException {
        Files.setLastModifiedTime(part, FileTime.from(job.now.minus(Duration.ofHours(2))));
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 1", "false, 9000", "true, 0", "true, 1", "true, 900"})
    void a_scheduled_backup_resumes_wherever_it_was_torn_and_has_the_writes_made_in_between(
            boolean compress, int lostBytes) throws IOException {
        job.compress = compress;
        Path part = killed();
        byte[] written = Files.readAllBytes(part);
        Files.write(part, Arrays.copyOf(written, written.length - lostBytes));
        cluster.values.put(key(3), "new");
        cluster.values.remove(key(4));

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).startsWith(key(3)).hasSizeBetween(81, 110);
        assertThat(job.told).containsExactly(Unfinished.RESUMING);
        assertThat(parts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void one_that_was_killed_during_its_verification_reads_only_what_was_written_since(boolean compress)
            throws IOException {
        job.compress = compress;
        Path file = job.toDirectory(directory);
        Files.move(file, Path.of(file + ".part"));
        cluster.values.put(key(3), "new");

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).containsExactly(key(3));
    }

    @Test
    void each_value_comes_from_the_last_run_that_got_to_its_key() throws IOException {
        job.toDirectory(directory);
        cluster.values.put(key(100), "new");
        killed();
        cluster.values.put(key(3), "new");
        killedAt(4);
        cluster.values.put(key(190), "new");

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).containsExactly(key(190));
        assertThat(parts()).isEmpty();
    }

    @Test
    void passing_over_the_beginning_of_the_last_backup_counts_as_progress() throws IOException {
        Path file = job.toDirectory(directory);
        Path part = Files.copy(file, Path.of(file + ".part"));
        List<Long> steps = new ArrayList<>();
        try (Predecessor predecessor = new Predecessor(List.of(part), file, steps::add)) {
            job.toStream(predecessor);
        }
        // Each file has six steps of 256 KiB.
        assertThat(steps).hasSize(12).containsOnly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"old", "compressed", "hole"})
    void an_old_different_or_damaged_one_gives_its_unchanged_values(String flaw) throws IOException {
        job.compress = flaw.equals("compressed");
        Path part = killed();
        if (flaw.equals("hole")) {
            byte[] written = Files.readAllBytes(part);
            Arrays.fill(written, 900_000, 904_096, (byte) 0);
            Files.write(part, written);
        } else if (flaw.equals("old")) {
            age(part);
        }
        job.compress = false;
        cluster.values.put(key(3), "new");

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).startsWith(key(3)).hasSizeLessThan(100);
        assertThat(parts()).isEmpty();
    }

    @Test
    @NeedsPosix
    void the_files_of_another_user_are_not_used() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        Path file = directory.resolve("monday");
        job.killAt(FATAL_PAGE);
        assertThatThrownBy(() -> job.toFile(file)).isInstanceOf(BackupJob.Killed.class);
        Files.setAttribute(parts().get(0), "unix:uid", 4711);
        job.toFile(file);
        assertThat(job.read).hasSize(KEYS);

        Path complete = job.toDirectory(directory);
        Files.setAttribute(killed(), "unix:uid", 4711);
        Files.setAttribute(complete, "unix:uid", 4711);
        job.toDirectory(directory);
        assertThat(job.read).hasSize(KEYS);
        assertThat(job.told).hasSize(2).allMatch(line -> line.endsWith("belongs to another user"));
    }

    @Test
    void one_that_is_older_than_a_complete_backup_is_discarded() throws IOException {
        Path part = killed();
        Path hidden = Files.move(part, directory.resolve("hidden"));
        job.now = job.now.plusSeconds(60);
        job.toDirectory(directory);
        Files.move(hidden, part);
        cluster.values.put(key(3), "new");

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.told).singleElement().asString().contains("discarded", "a newer backup is complete");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "prefix"})
    void one_of_other_keys_is_left_to_its_job_for_an_hour(String other) throws IOException {
        Path part = killed();
        if (other.equals("cluster")) {
            cluster.origin = new Origin("prod", "2");
        } else {
            job.prefix = "k0";
        }
        cluster.values.put(key(3), "new");

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).hasSize(KEYS);
        assertThat(parts()).containsExactly(part);

        age(part);
        job.toDirectory(directory);
        assertThat(job.told).singleElement().asString().contains("discarded", "another cluster or prefix");
        assertThat(parts()).isEmpty();
    }

    @Test
    void runs_that_are_killed_ever_earlier_leave_three_files_at_most_and_keep_the_longest() throws IOException {
        for (int page = FATAL_PAGE; page > 3; page--) {
            killedAt(page);
        }
        assertThat(parts()).hasSize(3);

        job.toDirectory(directory);
        assertThat(job.read).hasSize(80);
    }

    @Test
    void a_run_that_gets_further_replaces_the_files_of_earlier_ones() throws IOException {
        killedAt(4);
        killedAt(6);
        killedAt(8);
        assertThat(parts()).hasSize(2);
    }

    @Test
    void nothing_stays_of_a_run_whose_cluster_came_back_empty() throws IOException {
        job.beforePage = page -> {
            if (page == FATAL_PAGE) {
                cluster.values.clear();
                cluster.origin = new Origin("prod", "2");
            }
        };
        assertThatThrownBy(() -> job.toDirectory(directory)).hasMessageContaining("cluster id changed");
        assertThat(parts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_named_backup_resumes_from_its_longest_attempt_and_has_the_writes_made_in_between(boolean compress)
            throws IOException {
        job.compress = compress;
        Path file = directory.resolve("monday");
        for (int fatal : new int[] {FATAL_PAGE, 3, 4}) {
            job.killAt(fatal);
            assertThatThrownBy(() -> job.toFile(file)).isInstanceOf(BackupJob.Killed.class);
        }
        cluster.values.put(key(3), "new");
        cluster.values.remove(key(4));

        assertThat(values(job.toFile(file))).isEqualTo(cluster.values);
        assertThat(job.read).startsWith(key(3), key(120)).hasSize(81);
        assertThat(parts()).isEmpty();
    }

    @Test
    void a_named_backup_that_is_running_keeps_its_file_and_a_second_one_is_refused() throws IOException {
        Path file = directory.resolve("monday");
        BackupJob second = new BackupJob(cluster);
        job.beforePage = page -> {
            if (page == FATAL_PAGE) {
                assertThatThrownBy(() -> second.toFile(file)).hasMessageContaining("another command is writing");
            }
        };

        assertThat(values(job.toFile(file))).isEqualTo(cluster.values);
        assertThat(parts()).isEmpty();
    }

    @Test
    void a_named_backup_discards_the_attempt_of_another_cluster() throws IOException {
        Path file = directory.resolve("monday");
        job.killAt(FATAL_PAGE);
        assertThatThrownBy(() -> job.toFile(file)).isInstanceOf(BackupJob.Killed.class);
        cluster.origin = new Origin("prod", "2");

        job.toFile(file);

        assertThat(job.read).hasSize(KEYS);
        assertThat(job.told).singleElement().asString().contains("discarded", "monday.part");
    }
}
