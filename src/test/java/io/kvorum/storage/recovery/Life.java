package io.kvorum.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.KvorumException;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;

/**
 * A store that lives through steps, over restarts, until the power goes in the middle of one or the store stops for good.
 * The same steps lead to the same operations on the disk every time.
 */
final class Life {
    private final StorageSettings settings;
    private final List<Step> steps;
    private final Journal journal;
    private final int powerLossAt;
    private final boolean diskHasTrouble;
    private FaultyDisk disk;
    private StorageRig rig;
    private boolean stopped;
    private int operationsBefore;
    private int step;
    private int lastStepAt;

    private Life(StorageSettings settings, List<Step> steps, FaultyDisk disk, int powerLossAt, boolean trouble) {
        this.settings = settings;
        this.steps = steps;
        this.journal = new Journal(settings.fsync());
        this.disk = disk;
        this.powerLossAt = powerLossAt;
        this.diskHasTrouble = trouble;
    }

    /** Lives all steps on an empty disk, or until this operation of it. */
    static Life until(int powerLossAt, FaultyDisk disk, StorageSettings settings, List<Step> steps) {
        disk.losePowerAt(powerLossAt);
        Life life = new Life(settings, steps, disk, powerLossAt, false);
        life.live();
        return life;
    }

    static Life whole(FaultyDisk disk, StorageSettings settings, List<Step> steps) {
        return until(Integer.MAX_VALUE, disk, settings, steps);
    }

    /** Lives all steps on a disk that refuses some of its operations, or until the store stops because of that. */
    static Life on(FaultyDisk disk, StorageSettings settings, List<Step> steps) {
        Life life = new Life(settings, steps, disk, Integer.MAX_VALUE, true);
        life.live();
        return life;
    }

    private void live() {
        start(false);
        while (step < steps.size() && !ended()) {
            Step next = steps.get(step++);
            lastStepAt = operations();
            try {
                next.happen(this);
            } catch (RuntimeException e) {
                boolean refused = diskHasTrouble && e instanceof KvorumException;
                if (!crashed() && !refused) {
                    throw new AssertionError(next + " failed: " + e, e);
                }
                rig.runUntilIdle();
            }
            stopped |= rig.hasFatalError();
        }
    }

    private boolean ended() {
        return crashed() || stopped;
    }

    boolean crashed() {
        return disk.isPoweredOff();
    }

    /** Whether the store gave up. */
    boolean stopped() {
        return stopped;
    }

    /** Operations of the disk so far. */
    int operations() {
        return operationsBefore + disk.operations();
    }

    /** How many there had been before the last step began. */
    int lastStepAt() {
        return lastStepAt;
    }

    /** The number of the step that is happening, from 1. */
    int step() {
        return step;
    }

    StorageRig rig() {
        return rig;
    }

    FaultyDisk disk() {
        return disk;
    }

    StorageSettings settings() {
        return settings;
    }

    Journal journal() {
        return journal;
    }

    private void start(boolean afterPowerLoss) {
        boolean closed = disk.files().containsKey(CleanMarker.FILE);
        rig = StorageRig.start(disk, settings, journal);
        if (crashed()) {
            return;
        }
        if (diskHasTrouble && !rig.isOpened()) {
            assertThat(rig.assertOpenRefused().kind()).isEqualTo(StorageException.Kind.IO);
            stopped = true;
            return;
        }
        rig.assertOpened();
        if (afterPowerLoss) {
            journal.recoveredAfterPowerLoss(rig.engine);
        } else {
            journal.recoveredAfterKill(rig.engine);
        }
        // What it serves from now on, no power loss may take back.
        journal.allDurable();
        journal.lists().recovered(disk);
        journal.checkLevel(rig.engine);
        assertThat(closed || !journal.knowsActor(rig.engine.actor()))
                .as("an actor is kept only after a clean shutdown")
                .isTrue();
    }

    void restart() {
        if (close()) {
            start(false);
        }
    }

    void shutDown() {
        if (close()) {
            losePower();
        }
    }

    /** Whether there can be a next start. */
    private boolean close() {
        Future<Void> shutdown = rig.close();
        if (crashed()) {
            return false;
        }
        assertThat(diskHasTrouble || shutdown.succeeded())
                .as("a clean shutdown, and not %s", shutdown)
                .isTrue();
        if (shutdown.succeeded()) {
            journal.allDurable();
        }
        stopped = rig.hasFatalError() || shutdown.cause() instanceof FsyncFailedException;
        return !stopped;
    }

    void kill() {
        rig.append("killed", "k" + step);
        journal.waiting().clear();
        start(false);
    }

    void losePower() {
        journal.powerLost();
        operationsBefore += disk.operations();
        disk = disk.afterPowerLoss(() -> false);
        disk.losePowerAt(powerLossAt - operationsBefore);
        start(true);
    }

    private String key() {
        return "k" + step % 3;
    }

    void put(String valueOrNull) {
        rig.appendWithCurrentContext(key(), valueOrNull);
        rig.runUntilIdle();
    }

    void merge() {
        String peer = "peer@" + step;
        long millis = rig.clock.wallMillis() + step;
        Record held = rig.storedRecord(key());
        rig.merge(
                held == null || step % 2 == 0
                        ? Versions.first(key(), peer, millis, "p" + step)
                        : Versions.after(held, peer, millis, "p" + step));
        rig.runUntilIdle();
    }

    void group() {
        rig.appendWithCurrentContext("warm", "up" + step);
        rig.appendWithCurrentContext(key(), "g".repeat(300) + step);
        // A whole block and more, so that what follows it may survive without it.
        rig.appendWithCurrentContext("group", "h".repeat(1100) + step);
        rig.appendWithCurrentContext(key(), "i" + step);
        rig.runUntilIdle();
    }

    void snapshot() {
        if (rig.snapshot().succeeded()) {
            journal.allDurable();
        }
    }

    void busySnapshot() {
        rig.appendWithCurrentContext("before", "s" + step);
        rig.engine.snapshots().take(done -> {}, failure -> {});
        rig.appendWithCurrentContext("during", "s" + step);
        rig.background.runOne();
        rig.appendWithCurrentContext("before", "t" + step);
        rig.runUntilIdle();
    }

    void waitForFsync() {
        rig.clock.advanceMillis(settings.fsyncIntervalMillis());
        rig.runUntilIdle();
        if (settings.fsync() == FsyncPolicy.INTERVAL && !crashed() && !rig.hasFatalError()) {
            journal.allDurable();
        }
    }

    void lateSnapshot() {
        put("l" + step);
        rig.clock.advanceMillis(settings.fsyncIntervalMillis());
        rig.scheduler.runOne();
        snapshot();
    }

    void raise() {
        rig.raiseLevel();
    }

    void replaceMembers() {
        journal.lists().writeNext(rig);
    }

    /** Checks what was left of it; a failure also says what had happened. */
    void check(String what, Runnable check) {
        try {
            check.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(what + " after " + this + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return steps + " until operation " + (operations() - 1) + ", " + disk.lastOperation();
    }
}
