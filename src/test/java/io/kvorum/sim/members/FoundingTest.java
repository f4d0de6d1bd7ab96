package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.version.Expiry;
import io.kvorum.version.Level;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three new nodes bootstrap a cluster, and the third starts later. */
@Tag("medium")
class FoundingTest {
    private static final RequestOptions WITH_TTL = RequestOptions.NONE.with(RequestFields.TTL, Expiry.after(3_600_000));

    private final MemberScript script = MemberScript.beforeFirstStart();

    private void awaitHighestLevel(int... nodes) {
        script.await("the highest level", () -> Arrays.stream(nodes)
                .allMatch(at -> script.node(at).process().level() == SimBuild.HIGHEST));
    }

    private List<String> reachableFrom(int at) {
        return script.requestOrFail(at, new CoordinatorMessages.GetCluster()).members().stream()
                .filter(MemberView::reachable)
                .map(view -> view.member().id())
                .toList();
    }

    /** If node2 starts late enough, it finds an existing topology and is not a founder. */
    @ParameterizedTest
    @ValueSource(longs = {0, 3_000, 20_000})
    void two_founders_reach_the_highest_level_and_only_conditional_writes_wait_for_the_third(long millisApart) {
        script.node(1).start();
        script.advance(millisApart);
        script.start(1, 2);
        awaitHighestLevel(1, 2);
        script.advance(2_000);

        for (int at = 1; at <= 2; at++) {
            assertThat(script.put(at, "session", "Ada", WITH_TTL)).isEqualTo("written");
            assertThat(script.create(at, "lock", "early"))
                    .startsWith("voters_unavailable")
                    .contains("voting nodes and is waiting for node3");
        }

        script.start(3);
        script.awaitVoters(1, 2, 3);
        assertThat(script.create(3, "lock", "late")).isEqualTo("created");
    }

    @Test
    void cluster_level_survives_a_power_loss() {
        script.start(1, 2);
        awaitHighestLevel(1, 2);
        script.crash(1, 2);
        script.start(1, 2);
        script.advance(2_000);

        assertThat(script.put(1, "session", "Ada", WITH_TTL)).isEqualTo("written");
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "HELD"})
    void founder_with_an_older_build_keeps_the_level_from_rising(SimBuild older) {
        script.node(2).installBuild(older);
        script.start(1, 2);
        script.advance(2_000);

        assertThat(script.put(1, "text", "Ada")).isEqualTo("written");
        assertThat(script.node(1).process().level()).isEqualTo(Level.OLDEST.number());
    }

    /** Node1 and node2 have lost their disks, and cannot know that a cluster existed. */
    @Test
    void older_member_that_missed_the_bootstrap_is_excluded_until_it_is_upgraded() {
        script.node(3).installBuild(SimBuild.RELEASED);
        script.start(1, 2, 3);
        script.advance(2_000);
        script.crash(1, 2, 3);
        script.node(1).wipe();
        script.node(2).wipe();
        // Node3 must start after the bootstrap but before the level rises, or SimNode would upgrade it first.
        List<SimNode> founders = List.of(script.node(1), script.node(2));
        founders.forEach(node -> node.slowDisk(500_000_000));
        founders.forEach(SimNode::start);
        script.await("the founding", () -> founders.stream()
                .anyMatch(node -> node.process().coordinator() != null));
        script.drop("[12]>3 .*|3>.*");
        script.node(3).start();
        founders.forEach(node -> node.slowDisk(0));
        script.start(1, 2, 3);
        awaitHighestLevel(1, 2);

        script.drop("");
        script.advance(10_000);
        assertThat(reachableFrom(1)).containsExactly("node1", "node2");
        assertThat(script.put(1, "session", "Ada", WITH_TTL)).isEqualTo("written");
        script.advance(10_000);
        assertThat(script.node(3).storedRecord("session")).isNull();

        script.crash(3);
        script.node(3).installBuild(SimBuild.TODAY);
        script.start(3);

        script.await("the record at node3", () -> script.node(3).storedRecord("session") != null);
        assertThat(reachableFrom(1)).containsExactly("node1", "node2", "node3");
    }
}
