package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.SimBuild;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Removes the node that kept the cluster at a low level. The level rises, and the members start refusing its calls before they have
 * received its keys. The keys must still arrive.
 */
@Tag("medium")
class LevelSchedulesTest {
    private final MemberScript script = MemberScript.beforeFirstStart(4, new QuorumSpec(3, 1, 3));
    /** A key that node1 takes over from node4. */
    private final String key = script.keyOf(4, 2, 3, 4);

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "HELD"})
    void removed_node_hands_over_its_keys_after_the_level_has_risen(SimBuild older) {
        writeOnlyAtNode4(older);
        script.drop("4>. replicate|.>4 (fetch|transfer)");
        removeNode4();
        script.drop("");

        assertKeyArrives();
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "HELD"})
    void node_that_restarted_and_missed_its_removal_hands_over_its_keys_once_it_is_upgraded(SimBuild older) {
        writeOnlyAtNode4(older);
        script.drop("4>. .*|.>4 .*");
        script.crash(4);
        script.start(4);
        removeNode4();
        script.drop("");
        script.advance(5_000);
        // Only a member whose list it knows can vouch for its files, and the members refuse it their list.
        assertThat(script.node(1).process().isReceiving()).isTrue();

        script.crash(4);
        script.node(4).installBuild(SimBuild.TODAY);
        script.start(4);

        assertKeyArrives();
    }

    private void writeOnlyAtNode4(SimBuild build) {
        script.node(4).installBuild(build);
        script.start(1, 2, 3, 4);
        script.advance(2_000);
        script.drop("4>. replicate|.>4 fetch");
        assertThat(script.put(4, key, "value")).isEqualTo("written");
    }

    private void removeNode4() {
        script.leave(1, 4);
        script.advance(2_000);
        assertThat(script.node(1).process().level()).isEqualTo(SimBuild.HIGHEST);
        assertThat(script.node(1).storedRecord(key)).isNull();
    }

    private void assertKeyArrives() {
        script.await("all members hold their keys", () -> IntStream.rangeClosed(1, 3)
                .noneMatch(at -> script.node(at).process().isReceiving()));
        assertThat(script.node(1).storedState(key).values()).hasSize(1);
    }
}
