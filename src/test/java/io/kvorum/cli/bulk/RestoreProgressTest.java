package io.kvorum.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.testing.ManualClock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreProgressTest {
    private static final int KEYS = 200;
    private static final String VALUE = "\"value\":\"" + "x".repeat(10_000) + "\"";

    private final FakeCluster cluster = new FakeCluster();
    private final RestoreRun run = new RestoreRun(cluster, () -> Origin.UNKNOWN, Report.IGNORED);
    private final List<Step> steps = new ArrayList<>();
    private final RestoreProgress progress =
            new RestoreProgress(share -> bytes -> steps.add(new Step(share.getAsDouble(), cluster.keys.size())));
    private final ManualClock clock = new ManualClock();
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();

    private record Step(double share, int written) {}

    private void saveAndVerify(String members) throws IOException {
        BackupWriter writer = new BackupWriter(file, new BackupHeader("2030-12-24T02:00:00Z", "", Origin.UNKNOWN));
        for (int i = 0; i < KEYS; i++) {
            writer.entry("{\"key\":\"k" + (100 + i) + "\"," + members + "}");
        }
        writer.end();
        progress.verify(open(""), () -> 0.5);
        assertThat(steps).hasSizeGreaterThan(5).containsOnly(new Step(0.5, 0));
        steps.clear();
    }

    private BackupReader open(String prefix) throws IOException {
        return new BackupReader(new ByteArrayInputStream(file.toByteArray()), prefix);
    }

    private ImportRun write(String prefix) throws IOException {
        BackupReader backup = open(prefix);
        return run.write(backup, new RestoredEntries(), Mode.OVERWRITE, clock, progress.follow(backup, run));
    }

    private void assertSteadyProgress() {
        assertThat(steps.stream().map(Step::share).distinct().toList())
                .hasSizeGreaterThan(5)
                .isSorted()
                .allMatch(share -> share >= 0 && share <= 1);
    }

    @Test
    void lines_outside_the_prefix_count_as_progress() throws IOException {
        saveAndVerify(VALUE);
        assertThat(write("k299").keys()).isOne();
        assertSteadyProgress();
    }

    @Test
    void expired_values_count_as_progress() throws IOException {
        saveAndVerify("\"expires\":\"1970-01-01T00:00:01Z\"," + VALUE);
        clock.advanceMillis(2_000);
        assertThat(write("").expired()).isEqualTo(KEYS);
        assertSteadyProgress();
    }

    @Test
    void the_share_does_not_run_ahead_of_the_writes() throws IOException {
        saveAndVerify(VALUE);
        write("");
        // The line that is being read counts already.
        assertThat(steps).allMatch(step -> Math.round(step.share() * KEYS) <= step.written() + 1);
        assertThat(steps).endsWith(new Step(1, KEYS));
    }

    @Test
    void a_comparison_has_a_share() throws IOException {
        saveAndVerify(VALUE);
        cluster.keys.put("z", List.of(VALUE));
        BackupReader backup = open("");
        run.compare(backup, 0, "", clock, progress.follow(backup, run), other -> {});
        assertSteadyProgress();
    }
}
