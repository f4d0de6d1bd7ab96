package io.kvorum.cli.backup;

import static io.kvorum.cli.backup.BackupJob.values;
import static io.kvorum.cli.backup.FakeBackupPages.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which values a scheduled backup takes from the one before. */
class PredecessorTest {
    private final FakeBackupPages cluster = new FakeBackupPages();
    private final BackupJob job = new BackupJob(cluster);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void only_what_has_changed_is_read_and_the_file_is_whole(boolean firstCompressed, boolean secondCompressed)
            throws IOException {
        long seed = 80;
        Random random = new Random(seed);
        cluster.fill(9_000, 4);
        cluster.pageKeys = 4_000;
        job.compress = firstCompressed;
        Path first = job.toDirectory(directory);
        Set<String> changed = new TreeSet<>(List.of("a", "z"));
        random.ints(60, 0, 9_000).forEach(i -> changed.add(key(i) + (i % 2 == 0 ? "" : "+")));
        changed.forEach(key -> cluster.values.put(key, "new"));
        random.ints(60, 0, 9_000).forEach(i -> cluster.values.remove(key(i)));
        cluster.values.subMap(key(3_900), key(4_100)).clear();
        changed.retainAll(cluster.values.keySet());

        job.compress = secondCompressed;
        Path second = job.toDirectory(directory);

        Files.delete(first);
        assertThat(job.read).as("seed %s", seed).containsExactlyElementsOf(changed);
        assertThat(List.copyOf(values(second).entrySet())).isEqualTo(List.copyOf(cluster.values.entrySet()));
        assertThat(job.told).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"changed byte", "changed line with its checksum", "missing line", "missing end"})
    @Tag("medium")
    void a_damaged_one_gives_a_full_backup_and_a_warning(String damage) throws IOException {
        cluster.fill(4_100, 4);
        cluster.pageKeys = 4_000;
        Path first = job.toDirectory(directory);
        List<String> lines = new ArrayList<>(Files.readAllLines(first));
        byte[] changed = lines.get(8).replace("7 7 ", "8 8 ").getBytes(UTF_8);
        switch (damage) {
            case "changed byte" -> lines.set(8, new String(changed, UTF_8));
            case "missing line" -> lines.remove(8);
            case "missing end" -> lines.remove(lines.size() - 1);
            default -> lines.set(8, new String(Checksum.seal(changed, changed.length - Checksum.SUFFIX_LENGTH), UTF_8));
        }
        Files.write(first, lines);

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).containsSequence(cluster.values.keySet());
        assertThat(job.told.get(0)).startsWith("warning: taking a full backup, because " + first.getFileName());
    }

    @Test
    void one_of_another_cluster_gives_a_full_backup_and_a_warning() throws IOException {
        cluster.fill(30, 4);
        job.toDirectory(directory);
        cluster.origin = new Origin("prod", "2");

        job.toDirectory(directory);

        assertThat(job.read).hasSize(30);
        assertThat(job.told.get(0)).contains("taking a full backup", "this cluster and prefix");
    }

    @Test
    void one_in_the_released_format_gives_a_full_backup() throws IOException {
        cluster.fill(30, 4);
        job.toFile(directory.resolve("kvorum-20200101T000000Z.backup"));

        assertThat(values(job.toDirectory(directory))).isEqualTo(cluster.values);
        assertThat(job.read).hasSize(30);
        assertThat(job.told).singleElement().asString().contains("older format");
    }

    @Test
    void a_compressed_backup_is_read_whole_from_a_pipe_that_has_nothing_available() throws IOException {
        cluster.fill(30, 4);
        job.compress = true;
        try (InputStream file = Files.newInputStream(job.toDirectory(directory))) {
            InputStream pipe = new InputStream() {
                @Override
                public int read() throws IOException {
                    return file.read();
                }

                @Override
                public int read(byte[] into, int from, int length) throws IOException {
                    return file.read(into, from, Math.min(length, 1));
                }
            };
            assertThat(new BackupReader(pipe).verify()).isEqualTo(30);
        }
    }
}
