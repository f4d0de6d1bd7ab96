package io.kvorum.storage.recovery;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageException.Kind;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.PowerLosses;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Build;
import io.kvorum.version.Level;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A directory that takes forms of a later level. What a crash leaves of it is held by {@link CrashMatrixTest} too. */
class RaisedDirectoryTest {
    private static final StorageSettings TODAY = StorageRig.settings();

    /** The same of a build that knows the oldest level only. */
    private static final StorageSettings BEFORE = new StorageSettings(
            TODAY.nodeId(),
            TODAY.clusterName(),
            new Build("0.1.0", Level.OLDEST.number()),
            TODAY.conflicts(),
            TODAY.fsync(),
            TODAY.fsyncIntervalMillis(),
            TODAY.segmentBytes(),
            TODAY.spaceBytes(),
            TODAY.batchRecords(),
            TODAY.batchBytes(),
            TODAY.maxSiblings(),
            TODAY.maxSkewMillis(),
            TODAY.diskReserveBytes(),
            TODAY.memory(),
            false,
            true,
            EngineType.MEMORY);

    private static String content(StorageRig rig, String file) {
        return new String(StorageRig.withoutPreallocation(rig.disk).get(file), UTF_8);
    }

    @Test
    void identity_next_segment_and_next_snapshot_say_the_level() {
        StorageRig rig = StorageRig.start(new FaultyDisk());
        rig.put("a", "1");
        assertThat(content(rig, "identity.json")).contains("\"format\":1,\"checksum\"");

        assertSucceeded(rig.raiseLevel());
        rig.put("b", "2");

        assertThat(content(rig, "identity.json")).contains("\"format\":9,\"raisedBy\":\"0.1.0\",\"checksum\"");
        assertThat(content(rig, "wal-1.ndjson"))
                .contains("\"format\":1", "\"a\"")
                .doesNotContain("\"b\"");
        assertThat(content(rig, "wal-2.ndjson")).contains("\"format\":9", "\"b\"");
        rig.snapshot();
        assertThat(content(rig, "snapshot.json")).startsWith("{\"snapshot\":9,");
    }

    @Test
    void the_level_stays_over_restarts_and_what_follows_a_crash() {
        StorageRig rig = StorageRig.start(new FaultyDisk());
        rig.raiseLevel();
        rig.close();
        StorageRig closed = rig.restart(rig.disk.afterKill()).assertOpened();
        assertThat(closed.engine.metadata().level()).isEqualTo(9);

        StorageRig killed = closed.restart(closed.disk.afterKill()).assertOpened();
        assertThat(killed.engine.metadata().level()).isEqualTo(9);
        assertThat(content(killed, "identity.json")).contains("\"raisedBy\":\"0.1.0\"");
    }

    @Test
    void a_salvage_without_an_identity_goes_by_the_level_of_the_other_files() {
        StorageRig rig = StorageRig.start(new FaultyDisk());
        rig.raiseLevel();
        rig.put("a", "1");
        Map<String, byte[]> files = new TreeMap<>(rig.disk.files());
        files.remove(Identity.FILE);

        StorageRig salvaged = StorageRig.start(FaultyDisk.withFiles(files), StorageRig.salvaging(), new Journal())
                .assertOpened();

        assertThat(salvaged.engine.metadata().level()).isEqualTo(9);
        assertThat(salvaged.value("a")).isEqualTo("1");
        assertThat(content(salvaged, "identity.json")).contains("\"format\":9");
    }

    @Test
    void a_full_disk_leaves_the_directory_at_its_level() {
        StorageRig rig = StorageRig.start(new FaultyDisk());
        rig.put("a", "1");
        rig.disk.setCapacity(1);

        assertThat(assertFailed(rig.raiseLevel()))
                .isInstanceOfSatisfying(KvorumException.class, refused -> assertThat(refused.code())
                        .isEqualTo(FailureCode.DISK_FULL));
        assertThat(rig.engine.metadata().level()).isEqualTo(1);

        rig.disk.setCapacity(Long.MAX_VALUE);
        assertSucceeded(rig.raiseLevel());
        assertThat(rig.engine.metadata().level()).isEqualTo(9);
    }

    @Test
    void wherever_the_power_goes_a_build_of_before_takes_the_directory_whole_or_says_what_is_wrong() {
        long seed = Seeds.seed();
        Coverage coverage = new Coverage();
        List<Step> steps = List.of(Step.RAISE, Step.PUT, Step.RAISE, Step.PUT);
        for (int operation = 0; ; operation++) {
            Life life = Life.until(operation, new FaultyDisk(), TODAY, steps);
            if (!life.crashed()) {
                break;
            }
            for (FaultyDisk left : PowerLosses.of(life.disk(), new Random(seed), coverage)) {
                StorageRig older = StorageRig.start(
                        FaultyDisk.withFiles(left.files()),
                        BEFORE,
                        life.journal().copy());
                if (older.isOpened()) {
                    life.journal().copy().recoveredAfterPowerLoss(older.engine);
                    coverage.count("opened");
                } else {
                    assertThat(older.assertOpenRefused().kind()).isEqualTo(Kind.UNKNOWN_FORMAT);
                    assertThat(older.assertOpenRefused())
                            .hasMessageContaining("has format 10, but this version reads formats 1 to 9. Run");
                    coverage.count("refused");
                }
            }
        }
        coverage.requireAll("opened", "refused");
    }
}
