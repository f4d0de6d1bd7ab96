package io.kvorum.storage.wal;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Seeds;
import org.junit.jupiter.api.Test;

/** What the weaker policies promise, and what they do not. */
class FsyncPolicyTest {
    private static StorageSettings policy(FsyncPolicy policy) {
        return StorageRig.with(policy, 600, 0, false);
    }

    @Test
    void interval_acknowledges_at_once_and_is_durable_after_the_interval() {
        FaultyDisk disk = new FaultyDisk();
        StorageSettings settings = StorageRig.with(FsyncPolicy.INTERVAL, 1 << 20, 0, false);
        StorageRig rig = StorageRig.start(disk, settings, new Journal()).assertOpened();
        assertSucceeded(rig.put("k", "1"));
        assertSucceeded(rig.put("k", "2"));
        assertThat(rig.restart(disk.afterPowerLoss(() -> false)).assertOpened().value("k"))
                .isNull();
        rig.clock.advanceMillis(100);
        rig.runUntilIdle();
        assertThat(rig.scheduler.pendingTasks()).isZero();
        assertThat(rig.restart(disk.afterPowerLoss(() -> false)).assertOpened().value("k"))
                .isEqualTo("2");
    }

    @Test
    void a_killed_process_loses_nothing_under_any_policy() {
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            FaultyDisk disk = new FaultyDisk();
            StorageRig rig =
                    StorageRig.start(disk, policy(policy), new Journal()).assertOpened();
            for (int i = 0; i < 20; i++) {
                rig.put("k" + i % 3, "v" + i);
            }
            StorageRig next = rig.restart(disk.afterKill()).assertOpened();
            next.journal.checkAgainst(next.engine);
        }
    }

    @Test
    void a_power_loss_under_a_weak_policy_is_a_tear_and_not_corruption() {
        Seeds.forEach(200, (random, i) -> {
            FsyncPolicy policy = i % 2 == 0 ? FsyncPolicy.INTERVAL : FsyncPolicy.NEVER;
            FaultyDisk disk = new FaultyDisk();
            StorageSettings settings = StorageRig.with(policy, 10_000, 0, false);
            StorageRig rig = StorageRig.start(disk, settings, new Journal()).assertOpened();
            for (int write = 0; write < 30; write++) {
                rig.append("k" + write % 5, "v".repeat(random.nextInt(300)) + write);
                if (random.nextInt(3) == 0) {
                    rig.runUntilIdle();
                }
                rig.clock.advanceMillis(random.nextInt(40));
            }
            StorageRig next = rig.restart(disk.afterPowerLoss(random)).assertOpened();
            next.journal.checkNothingInvented(next.engine);
            assertSucceeded(next.put("k0", "after"));
            assertThat(next.restart(disk.afterKill()).assertOpened().engine).isNotNull();
        });
    }

    @Test
    void rotation_and_close_make_everything_durable_under_any_policy() {
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            FaultyDisk disk = new FaultyDisk();
            StorageRig rig =
                    StorageRig.start(disk, policy(policy), new Journal()).assertOpened();
            for (int i = 0; i < 20; i++) {
                rig.put("k" + i, "v" + i);
            }
            String actor = rig.engine.actor();
            assertSucceeded(rig.close());
            StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
            next.journal.checkAgainst(next.engine);
            assertThat(next.engine.actor()).isEqualTo(actor);
        }
    }
}
