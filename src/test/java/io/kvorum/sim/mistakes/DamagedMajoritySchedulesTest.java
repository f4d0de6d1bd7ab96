package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.testing.Futures;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.Future;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Most nodes lose records at once, so that only an operator may let a counter continue. */
@Tag("medium")
class DamagedMajoritySchedulesTest {
    private final Random random = new Random(1);
    private final Site site = Site.running(3, 3, ConflictPolicy.LWW);

    @ParameterizedTest
    @CsvSource({"3,CUT", "3,FLIPPED", "3,EMPTIED", "2,CUT"})
    void majority_that_lost_records_waits_for_confirmation_even_after_a_restart(int damaged, FileDamage damage) {
        countAndCrash();
        for (int at = 1; at <= damaged; at++) {
            site.damage(at, site.lastSegment(at), damage, random);
        }
        site.start(1, 2, 3);
        assertAwaitsConfirmation();
        site.crash(1, 2, 3);
        site.start(1, 2, 3);
        assertAwaitsConfirmation();

        Futures.assertSucceeded(site.request(1, new CoordinatorMessages.Confirm()));

        assertCounts();
    }

    @Test
    void nodes_that_are_all_empty_need_no_confirmation() {
        countAndCrash();
        IntStream.rangeClosed(1, 3).forEach(at -> site.node(at).wipe());

        site.start(1, 2, 3);

        assertCounts();
    }

    private void countAndCrash() {
        assertCounts();
        site.advance(DamageRun.UNDETECTABLE_WINDOW_MILLIS);
        site.crash(1, 2, 3);
    }

    private void assertAwaitsConfirmation() {
        for (int at : site.members()) {
            assertThat(add(at).cause()).hasMessageContaining("kvorum cluster confirm");
        }
    }

    private void assertCounts() {
        site.await(
                30, "the voters", () -> site.members().stream().map(site::node).allMatch(SimNode::canVote));
        site.members().forEach(at -> Futures.assertSucceeded(add(at)));
    }

    private Future<WriteAnswer> add(int at) {
        long deadlineNanos = site.cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * 1_000_000;
        RequestOptions one = RequestOptions.NONE.with(RequestFields.ADD, 1L);
        return site.request(at, new CoordinatorMessages.Write(WriteRequest.patch("visits", one, deadlineNanos)));
    }
}
