package io.kvorum.node.state;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.switched;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Rings;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StartingFilesTest {

    private static final Topology JOINING = withApplicants(founded("a"), "b");
    private static final VoterState VOTER = new VoterState(
            new Placement(1, Ring.DEFAULT_VNODES),
            VotingRights.fresh("b", VoterLists.NONE, () -> 7),
            AcceptorState.NONE);

    private final StateDirectory directory = new StateDirectory(new FaultyDisk(), new ManualClock(), false);
    private Topology stored;
    private boolean isEmpty = true;

    /** Starts b, which has heard from nobody yet. */
    private StartingState start(Topology topology, int toldN, String... settings) throws IOException {
        KvorumConfig config =
                Configs.of(Stream.concat(Stream.of("node.id=b", "cluster.join=a:8080"), Stream.of(settings))
                        .toArray(String[]::new));
        StoredState state = new StoredState(
                directory,
                new ConflictSetting(KvorumConfig.defaults()),
                stored,
                Topology.NONE,
                List.of(),
                VOTER,
                Incarnations.of(Incarnation.first(() -> 1)),
                null,
                isEmpty,
                false,
                null);
        return StartingFiles.read(state, new BootstrapDecision.Start(topology, topology, 1, toldN), config);
    }

    @Test
    void a_member_takes_the_n_of_its_cluster_unless_it_was_given_one() throws IOException {
        assertThat(start(founded("ab"), 5).quorum()).isEqualTo(QuorumSpec.majoritiesOf(5));
        assertThat(start(founded("ab"), 5, "quorum.n=3").quorum()).isEqualTo(Rings.DEFAULT_QUORUM);
    }

    @Test
    void a_member_with_records_keeps_that_n_and_is_refused_another() throws IOException {
        start(founded("ab"), 5);
        isEmpty = false;

        assertThat(start(founded("ab"), 0).quorum().n()).isEqualTo(5);
        assertThatThrownBy(() -> start(founded("ab"), 0, "quorum.n=3")).hasMessageContaining("start with --n 5");
    }

    @Test
    void a_joining_node_keeps_the_n_of_its_cluster_although_it_is_empty_and_has_heard_from_nobody() throws IOException {
        assertThat(start(JOINING, 1, "quorum.n=3").quorum().n()).isEqualTo(1);
        assertThat(start(JOINING, 0, "quorum.n=3").quorum().n()).isEqualTo(1);
    }

    @Test
    void once_a_move_has_set_n_another_flag_costs_neither_the_start_nor_the_vote() throws IOException {
        start(JOINING, 1);
        isEmpty = false;

        assertThat(start(
                                switched(moving(JOINING, new RingMembers(ids("ab")), QuorumSpec.majoritiesOf(2))),
                                0,
                                "quorum.n=5")
                        .voter())
                .isEqualTo(VOTER);
    }

    @Test
    void a_node_that_has_run_alone_joins_as_a_new_voter() throws IOException {
        stored = founded("b");

        assertThat(start(JOINING, 1).voter()).isNull();
    }

    @Test
    void a_node_with_keys_of_its_own_does_not_take_the_place_of_a_joining_one_which_would_drop_them() {
        stored = founded("b");
        isEmpty = false;

        assertThatThrownBy(() -> start(JOINING, 1))
                .isInstanceOf(KvorumException.class)
                .hasMessageContainingAll("Only an empty node can join", "empty --data-dir");
    }

    @Test
    void quorum_settings_that_give_way_to_the_n_of_the_cluster_are_reported() throws IOException {
        try (LoggedLines lines = LoggedLines.of(StartingFiles.class.getName())) {
            start(founded("ab"), 5);
            assertThat(lines.all()).isEmpty();

            start(founded("ab"), 2, "quorum.w=3");
            assertThat(lines.all()).singleElement().asString().contains("(n=3,w=3,r=2)", "uses n=2,w=2,r=2");
        }
    }
}
