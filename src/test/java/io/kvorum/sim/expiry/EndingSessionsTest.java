package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a simulated cluster reclaims expired sessions even if nobody reads them. */
@Tag("medium")
class EndingSessionsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int TTL_SECONDS = 60;
    private static final int PER_SECOND = 5;

    private final SimSettings settings = SimSettings.ofThreeNodes();
    private final SimCluster cluster =
            new SimCluster(settings, Collections.nCopies(settings.nodes(), SimBuild.TODAY), 1, null);
    private int written;
    private int acknowledged;

    private void write(SimNode node) {
        write(node, "session" + written, Expiry.after(1_000L * TTL_SECONDS));
    }

    private void write(SimNode node, String key, Expiry expiry) {
        written++;
        WriteRequest request = WriteRequest.put(key, Value.text("v".repeat(100)), RequestOptions.NONE.with(RequestFields.TTL, expiry).with(RequestFields.W, QuorumLevel.QUORUM), cluster.time().nowNanos() + SECOND);
        node.receive(
                new CoordinatorMessages.Write(request),
                1_000,
                answer -> acknowledged += answer.succeeded() ? 1 : 0,
                () -> {});
        cluster.time().run(SECOND / PER_SECOND);
    }

    private void writeFor(int seconds, SimNode node) {
        for (int i = 0; i < seconds * PER_SECOND; i++) {
            write(node);
        }
    }

    private void comeUp() {
        cluster.nodes().forEach(SimNode::start);
        assertThat(cluster.time()
                        .runUntil(
                                () -> cluster.nodes().stream()
                                        .allMatch(any ->
                                                any.isUp() && any.process().level() == SimBuild.HIGHEST),
                                60 * SECOND))
                .isTrue();
    }

    private void kill(SimNode node) {
        node.leaveDown();
        node.kill();
    }

    @Test
    void member_that_was_away_brings_nothing_back_that_an_ended_value_replaced() {
        comeUp();
        SimNode away = cluster.nodes().get(2);
        write(cluster.nodes().get(0), "k", Expiry.NEVER);
        cluster.time().run(SECOND);
        kill(away);
        write(cluster.nodes().get(0), "k", Expiry.after(1_000));
        cluster.time().run(120 * SECOND);
        assertThat(acknowledged).isEqualTo(2);

        away.start();
        cluster.time().run(60 * SECOND);

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.held("k")
                        .versioned()
                        .shownAt(node.clock().wallMillis())
                        .values())
                .isEmpty());
    }

    @Test
    void as_many_records_stay_as_there_are_sessions_also_with_a_dead_member() {
        cluster.nodes().forEach(SimNode::start);
        SimNode node = cluster.nodes().get(0);
        assertThat(cluster.time()
                        .runUntil(
                                () -> cluster.nodes().stream()
                                        .allMatch(any ->
                                                any.isUp() && any.process().level() == SimBuild.HIGHEST),
                                60 * SECOND))
                .isTrue();
        cluster.nodes().get(2).leaveDown();
        cluster.nodes().get(2).kill();

        List<Integer> keys = new ArrayList<>();
        for (int minute = 0; minute < 10; minute++) {
            writeFor(60, node);
            keys.add(node.process().storage().keyCount());
        }

        assertThat(acknowledged).isEqualTo(written);
        // The count covers one minute of sessions, plus expired ones that wait out the clock skew and the next sweep.
        assertThat(keys.subList(2, 10)).allSatisfy(count -> assertThat(count).isBetween(300, 550));
        // The hints for the dead member expire too.
        cluster.time().run(120 * SECOND);
        assertThat(cluster.nodes().subList(0, 2)).allSatisfy(any -> {
            assertThat(any.process().storage().keyCount()).isZero();
            assertThat(any.process().coordinator().repair().hintedHandoff().waiting("node3"))
                    .isZero();
        });
    }
}
