package io.kvorum.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.LineSink;
import io.kvorum.cli.entry.ResumePoint;
import io.kvorum.cli.format.Imports;
import io.kvorum.testing.ManualClock;
import io.kvorum.version.ExpiryText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys out of a cluster and into one, without a cluster. */
class RunsTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ManualClock clock = new ManualClock();
    private final List<String> refused = new ArrayList<>();
    private final List<String> waited = new ArrayList<>();
    private final Report report = new Report() {
        @Override
        public void refused(long line, String reason) {
            refused.add(line + ": " + reason);
        }

        @Override
        public void waiting(String reason) {
            waited.add(reason);
        }

        @Override
        public void moved(long keys) {}
    };

    private static Items items(String file) throws IOException {
        return Imports.open(file, Imports.NO_FLAGS);
    }

    private ImportRun load(String file) throws IOException {
        ImportRun run = new ImportRun(cluster, report, clock, Mode.PUT);
        run.run(items(file));
        return run;
    }

    private String export(String prefix, String after) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new ExportRun(cluster, report).run(prefix, after, new LineSink(out));
        return out.toString(UTF_8);
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> "{\"key\":\"k%04d\",\"value\":%d}\n".formatted(i, i))
                .collect(Collectors.joining());
    }

    @Test
    void what_is_exported_can_be_imported() throws IOException {
        String file = lines(0, 5) + "{\"key\":\"ü\\n\\\"\",\"valueBase64\":\"/9g=\",\"contentType\":\"image/png\"}\n";
        load(file);
        assertThat(export("", null)).isEqualTo(file);
        assertThat(export("k", "k0002")).isEqualTo(lines(3, 5));
        assertThat(export("none", null)).isEmpty();
    }

    @Test
    void documents_with_line_ends_inside_take_one_line_and_come_back_as_they_were() throws IOException {
        List<String> stored = List.of("\"value\":{\r\n \"a\": 1.50\n}");
        cluster.keys.put("d", stored);
        String file = export("", null);
        assertThat(file).hasLineCount(1).startsWith("{\"key\":\"d\",\"value\":{   \"a\": 1.50 },");

        cluster.keys.clear();
        load(file);
        assertThat(cluster.keys).containsEntry("d", stored);

        load(file.replaceFirst("1.50", "2"));
        assertThat(cluster.keys).as("edited").containsEntry("d", List.of("\"value\":{   \"a\": 2 }"));
    }

    @Test
    void many_keys_go_in_several_batches_and_all_arrive() throws IOException {
        assertThat(load(lines(0, 1201)).keys()).isEqualTo(1201);
        assertThat(cluster.batches).map(List::size).containsExactly(512, 512, 177);
        assertThat(cluster.keys).hasSize(1201);
    }

    @Test
    void batches_grow_while_the_cluster_keeps_up_and_shrink_after_a_refusal() throws IOException {
        load(lines(0, 2500));
        assertThat(cluster.batches).map(List::size).startsWith(512, 512, 640, 800);

        cluster.batches.clear();
        cluster.codes.add("overloaded");
        load(lines(0, 2500));
        assertThat(cluster.batches).map(List::size).startsWith(512, 1, 512, 256, 320);
    }

    @Test
    void batches_shrink_while_a_node_delays_them() throws IOException {
        cluster.beforeBatch = () -> clock.advanceMillis(2_000);
        load(lines(0, 2500));
        assertThat(cluster.batches).map(List::size).startsWith(512, 512, 256, 128, 128);
    }

    @Test
    void the_last_value_of_a_key_stays_even_when_an_earlier_write_is_repeated() throws IOException {
        cluster.codes.addAll(List.of("overloaded", ""));
        load("{\"key\":\"a\",\"value\":1}\n{\"key\":\"b\",\"value\":1}\n{\"key\":\"a\",\"value\":2}\n");
        assertThat(cluster.keys).containsEntry("a", List.of("\"value\":2"));
    }

    @Test
    void what_fails_for_the_moment_is_repeated_and_nothing_else() throws IOException {
        cluster.codes.addAll(List.of("", "overloaded", "invalid_key", "outcome_unknown"));
        ImportRun run = load(lines(0, 4));
        assertThat(cluster.batches).hasSize(2);
        assertThat(cluster.batches.get(1)).hasSize(2);
        assertThat(cluster.rested).isPositive();
        assertThat(waited).isEmpty();
        assertThat(run.keys()).isEqualTo(3);
        assertThat(run.refused()).isEqualTo(1);
        assertThat(refused).containsExactly("3: key \"k0002\": Detail of invalid_key (invalid_key)");
    }

    @Test
    void a_cluster_that_takes_nothing_for_a_minute_ends_the_import() {
        for (int i = 0; i < 100; i++) {
            cluster.codes.add("disk_full");
        }
        assertThatThrownBy(() -> load(lines(0, 1)))
                .isInstanceOfSatisfying(
                        StoppedException.class, e -> assertThat(e.code()).isEqualTo("disk_full"));
        assertThat(waited).containsExactly("Detail of disk_full");
        assertThat(cluster.rested).isBetween(30_000L, 90_000L);
    }

    @Test
    void siblings_come_out_and_go_in_again() throws IOException {
        cluster.keepsSiblings = true;
        cluster.keys.put("cart", List.of("\"value\":\"a\"", "\"value\":\"b\""));
        String file = export("", null);
        cluster.keys.clear();
        load(file);
        load(file);
        assertThat(cluster.keys.get("cart")).containsExactlyInAnyOrder("\"value\":\"a\"", "\"value\":\"b\"");
        assertThat(refused).isEmpty();
    }

    @Test
    void siblings_that_a_cluster_cannot_keep_are_told() throws IOException {
        load("{\"key\":\"cart\",\"siblings\":[{\"value\":\"a\"},{\"value\":\"b\"}]}\n");
        assertThat(refused).hasSize(1).first().asString().contains("2 siblings", "only the newest");
    }

    @Test
    void a_value_that_has_ended_is_counted_and_leaves_the_key_as_it_is() throws IOException {
        cluster.keys.put("lock", List.of("\"value\":\"today\""));
        String expired = "\"expires\":\"" + ExpiryText.moment(clock.wallMillis()) + "\"";
        String alive = "\"expires\":\"" + ExpiryText.moment(clock.wallMillis() + 1) + "\"";
        ImportRun run = load("{\"key\":\"lock\",\"value\":\"yesterday\"," + expired + "}\n"
                + "{\"key\":\"cart\",\"siblings\":[{\"value\":1," + alive + "},{\"value\":2," + expired + "}]}\n"
                + "{\"key\":\"offer\",\"value\":{" + expired + "}}\n");
        assertThat(cluster.keys)
                .containsEntry("lock", List.of("\"value\":\"today\""))
                .containsEntry("cart", List.of("\"value\":1," + alive))
                .containsKey("offer");
        assertThat(run.keys()).isEqualTo(2);
        assertThat(run.expired()).isEqualTo(1);
        assertThat(refused).isEmpty();
    }

    @Test
    void only_a_restore_replaces_siblings() throws IOException {
        cluster.keepsSiblings = true;
        cluster.keys.put("k", new ArrayList<>(List.of("\"value\":1", "\"value\":2")));
        load("{\"key\":\"k\",\"value\":3}");
        assertThat(cluster.keys.get("k")).hasSize(3);
        new ImportRun(cluster, report, clock, Mode.OVERWRITE).run(items("{\"key\":\"k\",\"value\":4}"));
        assertThat(cluster.keys.get("k")).containsExactly("\"value\":4");
    }

    @Test
    void a_key_is_named_if_one_of_its_siblings_is_refused_while_they_replace_others() throws IOException {
        cluster.keepsSiblings = true;
        cluster.keys.put("cart", new ArrayList<>(List.of("\"value\":\"old\"")));
        cluster.codes.addAll(List.of("", "", "", "", "quota_exceeded"));
        ImportRun run = new ImportRun(cluster, report, clock, Mode.OVERWRITE);

        run.run(items("{\"key\":\"cart\",\"siblings\":[{\"value\":\"a\"},{\"value\":\"b\"}]}\n"));

        assertThat(cluster.keys.get("cart")).hasSize(1);
        assertThat(refused).singleElement().asString().contains("cart", "Detail of quota_exceeded");
        assertThat(run.keys()).isZero();
    }

    @Test
    void what_comes_before_the_damage_of_a_backup_is_written_and_counted() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new BackupHeader("now", "", Origin.UNKNOWN));
        for (String line : lines(0, 3).lines().toList()) {
            writer.entry(line);
        }
        writer.end();
        String damaged = out.toString(UTF_8).replace("k0002", "k0003");
        ImportRun run = new ImportRun(cluster, report, clock, Mode.OVERWRITE);
        assertThatThrownBy(() -> run.run(new BackupReader(new ByteArrayInputStream(damaged.getBytes(UTF_8)))))
                .hasMessageContaining("line 4 is corrupt");
        assertThat(run.keys()).isEqualTo(2);
        assertThat(cluster.keys).containsOnlyKeys("k0000", "k0001");
    }

    @Test
    void an_export_goes_on_behind_its_last_whole_line(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("export");
        String whole = lines(0, 3);
        for (int length = 0; length <= whole.length(); length++) {
            Files.writeString(file, whole.substring(0, length));
            ResumePoint point = ResumePoint.find(file);
            int lines = (int)
                    whole.substring(0, length).chars().filter(c -> c == '\n').count();
            assertThat(point.length()).isEqualTo(lines(0, lines).length());
            assertThat(point.lastKey()).isEqualTo(lines == 0 ? null : "k000" + (lines - 1));
        }
        Files.writeString(file, lines(0, 1) + "{\"key\":\"long\",\"value\":\"" + "x".repeat(200_000) + "\"}\n{\"key");
        assertThat(ResumePoint.find(file).lastKey()).isEqualTo("long");
        for (String other : List.of("notes", "notes\n", "\n", "{}\n", "{\"precious\":1}")) {
            Files.writeString(file, other);
            assertThatThrownBy(() -> ResumePoint.find(file)).as(other).isInstanceOf(IOException.class);
        }
    }

    @Test
    void an_export_goes_on_before_the_first_sector_that_a_power_failure_zeroed(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("export");
        String whole = lines(0, 100);
        for (int sector = 0; sector < whole.length(); sector += 512) {
            byte[] left = whole.getBytes(UTF_8);
            Arrays.fill(left, sector, Math.min(left.length, sector + 512), (byte) 0);

            assertThat(ResumePoint.find(Files.write(file, left)).length())
                    .isEqualTo(whole.lastIndexOf('\n', sector - 1) + 1);
        }
        Files.writeString(file, lines(0, 1) + "notes\n" + lines(1, 2));
        assertThatThrownBy(() -> ResumePoint.find(file)).hasMessageContaining("line 2");
        Files.writeString(file, "\0\0\0 a video");
        assertThatThrownBy(() -> ResumePoint.find(file)).hasMessageContaining("line 1");
    }

    @Test
    void an_export_goes_on_behind_blank_lines_with_either_line_ending(@TempDir Path directory) throws IOException {
        for (String ending : List.of("\n", "\r\n")) {
            String kept = (lines(0, 1) + "\n \t\n" + lines(1, 2) + "\n").replace("\n", ending);
            Path file = Files.writeString(directory.resolve("export"), kept + "{\"key");

            assertThat(ResumePoint.find(file)).isEqualTo(new ResumePoint(kept.length(), "k0000", "k0001"));
        }
    }
}
