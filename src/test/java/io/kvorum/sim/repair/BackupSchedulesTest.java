package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cli.backup.BackupJob;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.BackupPages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up a simulated cluster while the backup job and the nodes restart, and while a replica is stale. */
@Tag("long")
class BackupSchedulesTest {
    private static final int KEYS = 300;
    /** Enough for a disk node to read its records in one scan. */
    private static final int PAGE_KEYS = 70;

    private final MoveScript script = MoveScript.of(3);
    private final Map<String, String> expected = new TreeMap<>();

    @TempDir
    private Path directory;

    private final class Node1 implements BackupPages {
        @Override
        public Supplier<byte[]> backupPage(Request request) {
            KnownVersions known = BackupPageJson.request(JsonObject.of("known", request.known(), "upTo", request.upTo())
                    .toBuffer()
                    .getBytes());
            long deadline = script.cluster().time().nowNanos() + SimSettings.TIMEOUT_MILLIS * 1_000_000;
            ListRequest list = new ListRequest(
                    RequestOptions.NONE.with(RequestFields.VALUES, true),
                    request.after(),
                    Math.min(PAGE_KEYS, request.limit()),
                    deadline,
                    null,
                    known);
            byte[] page =
                    BackupPageJson.response(script.requestOrFail(1, new CoordinatorMessages.ListKeys(list)), known);
            return () -> page;
        }

        @Override
        public Origin origin() {
            return new Origin("sim", "1");
        }
    }

    private void restartAll() {
        script.crash(1, 2, 3);
        script.start(1, 2, 3);
        script.awaitMembers(1, 2, 3);
    }

    private void plant(String key, String value, int... holders) {
        script.injectWrite(key, value, holders);
        expected.put(key, value);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void no_key_is_lost_or_outdated(int diskPercent) throws IOException {
        script.cluster()
                .tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, diskPercent, ScanLimits.DEFAULT));
        restartAll();
        for (int i = 0; i < KEYS; i++) {
            plant("key" + i, "v" + i, 1, 2, 3);
        }
        BackupJob job = new BackupJob(new Node1());
        job.killAt(4);
        assertThatThrownBy(() -> job.toDirectory(directory)).isInstanceOf(BackupJob.Killed.class);
        job.beforePage = page -> restartAll();

        assertThat(BackupJob.values(job.toDirectory(directory))).isEqualTo(expected);
        assertThat(job.read).hasSizeLessThan(KEYS - PAGE_KEYS);

        job.beforePage = page -> {};
        script.drop(".* bucket-digests");
        plant("key7", "missed by the coordinator", 2, 3);
        plant("key8", "on all", 1, 2, 3);
        assertThat(BackupJob.values(job.toDirectory(directory))).isEqualTo(expected);
        assertThat(job.read).containsExactly("key7", "key8");

        job.toDirectory(directory);
        assertThat(job.read).isEmpty();
    }
}
