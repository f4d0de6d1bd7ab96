package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.ConflictPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy takes the place of a running member's data directory. */
@Tag("medium")
class MovedDirectorySchedulesTest {
    private final Site site = Site.running(3, 3, ConflictPolicy.LWW);

    private FaultyDisk copyAndWriteOn() {
        site.verify();
        FaultyDisk copy = FaultyDisk.withFiles(site.node(3).disk().files());
        site.application.createKeys();
        site.application.deleteSome();
        site.application.incrementCounter();
        site.advance(1_000);
        return copy;
    }

    private long keys() {
        return site.node(3).process().storage().keyCount();
    }

    @Test
    void the_member_takes_no_write_while_the_others_serve_and_its_stop_completes_the_copy() {
        FaultyDisk copy = copyAndWriteOn();
        site.node(3).disk().replaceBy(copy);
        long acknowledged = keys();
        site.application.createKeys();
        site.application.incrementCounter();
        site.advance(1_000);
        assertThat(keys()).isEqualTo(acknowledged);

        site.node(3).stop();
        site.await(30, "a clean stop", () -> !site.node(3).isRunning());
        site.crash(1, 2, 3);
        site.node(3).replaceFiles(copy.afterPowerLoss(() -> false).files());
        site.node(3).start();
        site.advance(5_000);

        assertThat(keys()).isEqualTo(acknowledged);
        site.start(1, 2);
        site.verify();
        assertThat(site.members()).noneMatch(site::hasLostData);
    }
}
