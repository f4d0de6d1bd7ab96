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
    private static final int WRITES_PER_SECOND = 5;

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
        WriteRequest request = WriteRequest.put(
                key,
                Value.text("v".repeat(100)),
                RequestOptions.NONE.with(RequestFields.TTL, expiry).with(RequestFields.W, QuorumLevel.QUORUM),
                cluster.time().nowNanos() + SECOND);
        node.receive(
                new CoordinatorMessages.Write(request),
                1_000,
                response -> acknowledged += response.succeeded() ? 1 : 0,
                () -> {});
        cluster.time().advance(SECOND / WRITES_PER_SECOND);
    }

    private void writeFor(int seconds, SimNode node) {
        for (int i = 0; i < seconds * WRITES_PER_SECOND; i++) {
            write(node);
        }
    }

    private void startCluster() {
        cluster.nodes().forEach(SimNode::start);
        assertThat(cluster.time().runUntil(() -> cluster.nodes().stream().allMatch(SimNode::canVote), 60 * SECOND))
                .isTrue();
    }

    private void kill(SimNode node) {
        node.disableAutoRestart();
        node.kill();
    }

    @Test
    void returning_member_does_not_resurrect_a_value_that_an_expired_one_replaced() {
        startCluster();
        SimNode offline = cluster.nodes().get(2);
        write(cluster.nodes().get(0), "k", Expiry.NEVER);
        cluster.time().advance(SECOND);
        kill(offline);
        write(cluster.nodes().get(0), "k", Expiry.after(1_000));
        cluster.time().advance(120 * SECOND);
        assertThat(acknowledged).isEqualTo(2);

        offline.start();
        cluster.time().advance(60 * SECOND);

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.storedRecord("k")
                        .versioned()
                        .shownAt(node.clock().wallMillis())
                        .values())
                .isEmpty());
    }

    @Test
    void record_count_tracks_the_live_sessions_even_with_a_dead_member() {
        startCluster();
        SimNode node = cluster.nodes().get(0);
        kill(cluster.nodes().get(2));

        List<Integer> keys = new ArrayList<>();
        for (int minute = 0; minute < 10; minute++) {
            writeFor(60, node);
            keys.add(node.process().storage().keyCount());
        }

        assertThat(acknowledged).isEqualTo(written);
        // The count covers one minute of sessions, plus expired ones that wait out the clock skew and the next sweep.
        assertThat(keys.subList(2, 10)).allSatisfy(count -> assertThat(count).isBetween(300, 550));
        // The hints for the dead member expire too.
        cluster.time().advance(120 * SECOND);
        assertThat(cluster.nodes().subList(0, 2)).allSatisfy(member -> {
            assertThat(member.process().storage().keyCount()).isZero();
            assertThat(member.process().coordinator().repair().hintedHandoff().waiting("node3"))
                    .isZero();
        });
    }
}
