package io.kvorum.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.config.KvorumConfig;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.ring.Placement;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartingVoterTest {
    private final KvorumConfig config = KvorumConfig.defaults();
    private final VoterState state = new VoterState(
            config.placement(),
            VotingRights.fresh(config.node().id(), VoterLists.NONE, () -> 7),
            new AcceptorState(3, 0, null));
    private final byte[] file = VoterCodec.encode(state);

    private FaultyDisk disk() {
        return FaultyDisk.withFiles(Map.of(StateFile.VOTER.name(), file, StateFile.INCARNATIONS.name(), new byte[1]));
    }

    private static StateDirectory directory(FaultyDisk disk) {
        return new StateDirectory(disk, new ManualClock(), false);
    }

    private static void assertForgotten(VoterState read, FaultyDisk disk) {
        assertThat(read).isNull();
        assertThat(disk.afterPowerLoss(() -> false).files()).doesNotContainKey(StateFile.VOTER.name());
    }

    @Test
    void voter_stays_what_it_was() throws IOException {
        assertThat(StartingFiles.voterUnder(
                        config.node().id(),
                        config.placement(),
                        StoredState.readVoter(directory(disk()), false, () -> 8),
                        directory(disk())))
                .isEqualTo(state);
    }

    @Test
    void salvage_that_left_records_out_makes_a_new_voter() throws IOException {
        FaultyDisk disk = disk();
        assertForgotten(StoredState.readVoter(directory(disk), true, () -> 8), disk);
    }

    @Test
    void new_voter_keeps_the_lists_that_name_other_nodes() throws IOException {
        VoterList list = new VoterList(List.of(state.voter(), new Voter("other", "9".repeat(16))));
        VoterLists lists = VoterLists.founded(0, list, () -> 1);
        FaultyDisk disk = disk();
        directory(disk).write(StateFile.VOTER, state.with(new VotingRights(state.voter(), lists, Map.of())));

        VoterState read = StoredState.readVoter(directory(disk), true, () -> 8);

        assertThat(read.lists()).isEqualTo(lists);
        assertThat(read.voter()).isNotEqualTo(state.voter());
        assertThat(directory(disk.afterPowerLoss(() -> false)).read(StateFile.VOTER))
                .contains(read);
    }

    @Test
    void restored_copy_makes_a_new_voter() throws IOException {
        FaultyDisk disk = FaultyDisk.withFiles(Map.of(StateFile.VOTER.name(), file));
        assertForgotten(StoredState.readVoter(directory(disk), false, () -> 8), disk);
    }

    @Test
    void damage_makes_a_new_voter() throws IOException {
        file[20] ^= 1;
        FaultyDisk disk = disk();
        assertForgotten(StoredState.readVoter(directory(disk), false, () -> 8), disk);
    }

    @Test
    void another_number_of_replicas_makes_a_new_voter() throws IOException {
        FaultyDisk disk = disk();
        VoterState before =
                new VoterState(new Placement(5, config.cluster().vnodes()), state.rights(), AcceptorState.NONE);
        assertForgotten(
                StartingFiles.voterUnder(config.node().id(), config.placement(), before, directory(disk)), disk);
    }
}
