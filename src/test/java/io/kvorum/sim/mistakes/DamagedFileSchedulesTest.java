package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.version.ConflictPolicy;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages individual files of a node while it is down, and checks its recovery. */
@Tag("medium")
class DamagedFileSchedulesTest {
    private final Random random = new Random(1);
    private Site site = Site.running(3, 3, ConflictPolicy.LWW);

    private void writeAndCrash(int... nodes) {
        site.application.createKeys();
        site.application.incrementCounter();
        site.advance(DamageRun.UNDETECTABLE_WINDOW_MILLIS);
        site.crash(nodes);
    }

    @ParameterizedTest
    @EnumSource(FileDamage.class)
    void node_with_a_damaged_log_forms_no_quorum_with_one_that_missed_the_writes(FileDamage damage) {
        site.verify();
        site.crash(3);
        writeAndCrash(1, 2);
        site.damage(1, site.lastSegment(1), damage, random);

        site.reboot(1);
        site.reboot(3);
        site.probe();
        site.start(2);

        site.verify();
        assertThat(site.members()).filteredOn(site::hasLostData).containsExactly(1);
    }

    @Test
    void log_that_lost_purged_tombstones_resurrects_no_key() {
        site.verify();
        Map<String, byte[]> beforeDeletes = site.node(1).copyFiles();
        site.deleteAndPurge();
        site.crash(1);
        Map<String, byte[]> files = site.node(1).copyFiles();
        files.keySet().removeIf(DamagedFileSchedulesTest::holdsRecords);
        beforeDeletes.keySet().removeIf(name -> !holdsRecords(name));
        files.putAll(beforeDeletes);
        site.node(1).replaceFiles(files);

        site.start(1);

        site.verify();
        site.cluster.coverage().requireAll("values set aside");
    }

    private static boolean holdsRecords(String file) {
        return file.startsWith("wal-") || file.equals("snapshot.json");
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void power_loss_on_all_nodes_is_not_reported_as_data_loss(FsyncPolicy fsync) {
        site.verify();
        site.members().forEach(at -> site.configure(at, "wal.fsync=" + fsync.configName(), "wal.fsyncIntervalMs=4000"));
        for (int millis : new int[] {0, 0, 3_100, 7_000}) {
            site.application.createKeys();
            site.advance(millis);
            site.crash(1, 2, 3);
            site.start(1, 2, 3);
            assertThat(site.members()).noneMatch(site::hasLostData);
        }
    }

    @Test
    void stale_or_damaged_sync_mark_is_not_reported_as_data_loss() {
        writeAndCrash(1);
        byte[] stale = site.node(1).copyFiles().get(SyncMark.FILE);
        site.start(1);
        writeAndCrash(1, 2, 3);
        Map<String, byte[]> files = site.node(1).copyFiles();
        files.put(SyncMark.FILE, stale);
        site.node(1).replaceFiles(files);
        site.damage(2, SyncMark.FILE, FileDamage.DELETED, random);
        site.damage(3, SyncMark.FILE, FileDamage.FLIPPED, random);

        site.start(1, 2, 3);

        assertThat(site.members()).noneMatch(site::hasLostData);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void lone_node_reports_the_loss_once_and_serves(int founders) {
        site = Site.running(founders, 1, ConflictPolicy.LWW);
        if (founders == 2) {
            site.remove(2);
            site.advance(5_000);
            site.crash(2);
        }
        site.advance(DamageRun.UNDETECTABLE_WINDOW_MILLIS);
        site.crash(1);
        site.damage(1, site.lastSegment(1), FileDamage.CUT, random);

        site.start(1);
        assertThat(site.node(1).process().storage().lostRecords()).isTrue();
        if (founders == 2) {
            // Without its voter list, the node cannot know that the former member no longer votes.
            site.await(10, "the confirmation", () -> site.request(1, new CoordinatorMessages.Confirm())
                    .succeeded());
        }
        site.application.incrementCounter();

        site.crash(1);
        site.start(1);
        assertThat(site.node(1).process().storage().lostRecords()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETED", "CUT"})
    void member_without_seeds_that_loses_its_member_list_does_not_serve_alone(FileDamage damage) {
        site.verify();
        site.crash(1);
        writeAndCrash(2, 3);
        site.damage(1, "cluster.json", damage, random);

        site.reboot(1, "cluster.peers");
        site.probe();
        assertThat(site.members()).isEmpty();

        site.start(2, 3);
        site.verify();
    }

    @Test
    void member_without_any_address_of_the_others_asks_for_one() {
        site.crash(1);
        site.damage(1, "cluster.json", FileDamage.DELETED, random);
        site.damage(1, "settled.json", FileDamage.DELETED, random);

        assertThat(site.rebootExpectingRefusal(1, "cluster.peers")).contains("cluster.json is missing", "--join");
    }

    @Test
    void member_keeps_the_replication_factor_after_losing_its_placement_file() {
        site = Site.running(3, 2, ConflictPolicy.LWW);
        writeAndCrash(1);
        site.damage(1, "placement.json", FileDamage.DELETED, random);

        site.reboot(1, "quorum.n", "quorum.w", "quorum.r");

        site.verify();
    }

    @ParameterizedTest
    @CsvSource({"floor.json,DELETED", "purged.json,DELETED", "purged.json,EMPTIED"})
    void purge_horizon_survives_a_damaged_state_file(String file, FileDamage damage) {
        site.application.createKeys();
        site.deleteAndPurge();
        writeAndCrash();
        PurgeHorizon before =
                site.request(1, new StorageMessages.GetPurgeHorizon()).result();
        site.crash(1, 2, 3);
        site.damage(1, file, damage, random);

        site.reboot(1);
        site.advance(2_000);

        PurgeHorizon after =
                site.request(1, new StorageMessages.GetPurgeHorizon()).result();
        assertThat(after.sinceMillis()).isEqualTo(before.sinceMillis());
        assertThat(after.tombstonesMillis()).isPositive().isEqualTo(before.tombstonesMillis());
        assertThat(after.reservedMillis()).isPositive().isGreaterThanOrEqualTo(before.reservedMillis());
    }
}
