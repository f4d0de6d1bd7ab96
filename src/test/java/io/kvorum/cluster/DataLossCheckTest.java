package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DataLossCheckTest {
    private static final Topology ALONE = Topology.initial(List.of(new Member("node1", "a:1")));
    private static final Topology TWO = ALONE.join(new Member("node2", "b:1"));
    private static final Topology SHRUNK = TWO.leave("node2");
    private static final Incarnations NEW = Incarnations.of(Incarnation.parse("1-1-00000000000000aa"));
    private static final Incarnations ACQUAINTED = NEW.heard("node2", Incarnation.parse("1-1-00000000000000bb"));

    private static DataLossCheck withRecords(Topology topology, Incarnations incarnations) {
        return new DataLossCheck("node1", new BootstrapDecision.Start(topology, topology), incarnations, false, true);
    }

    private static DataLossCheck onEmptyDisk(Topology topology, Topology held, Incarnations incarnations) {
        return new DataLossCheck("node1", new BootstrapDecision.Start(topology, held), incarnations, true, false);
    }

    @Test
    void at_the_first_start_a_founder_holds_its_ranges_and_a_newcomer_only_what_it_would_hold_alone() {
        assertThat(onEmptyDisk(TWO, TWO, NEW).assumedSettled(false)).isEqualTo(TWO);
        assertThat(onEmptyDisk(TWO, ALONE, NEW).assumedSettled(false)).isEqualTo(ALONE);
    }

    @Test
    void a_member_whose_settled_list_is_gone_or_damaged_holds_nothing_for_sure() {
        assertThat(withRecords(TWO, NEW).assumedSettled(false)).isEqualTo(TWO.leave("node1"));
        assertThat(onEmptyDisk(TWO, TWO, NEW).assumedSettled(true)).isEqualTo(TWO.leave("node1"));
    }

    @Test
    void the_only_member_and_a_node_that_left_have_nothing_to_receive() {
        Topology left = TWO.join(new Member("node3", "c:1")).leave("node1");
        assertThat(withRecords(ALONE, NEW).assumedSettled(true)).isEqualTo(ALONE);
        assertThat(withRecords(left, NEW).assumedSettled(true)).isEqualTo(left);
    }

    @Test
    void only_a_lone_node_or_an_empty_one_that_met_nobody_holds_all_or_nothing() {
        assertThat(withRecords(TWO, ACQUAINTED).holdsAllOrNothing(SHRUNK)).isTrue();
        assertThat(onEmptyDisk(TWO, TWO, NEW).holdsAllOrNothing(TWO)).isTrue();

        assertThat(withRecords(TWO, NEW).holdsAllOrNothing(TWO)).isFalse();
        assertThat(onEmptyDisk(TWO, TWO, ACQUAINTED).holdsAllOrNothing(TWO)).isFalse();
    }

    @Test
    void only_a_node_that_surely_never_heard_of_another_was_always_alone() {
        assertThat(withRecords(ALONE, NEW).wasAlwaysAlone(ALONE)).isTrue();

        assertThat(onEmptyDisk(ALONE, ALONE, NEW).wasAlwaysAlone(ALONE))
                .as("no list")
                .isFalse();
        assertThat(withRecords(SHRUNK, NEW).wasAlwaysAlone(ALONE))
                .as("one left")
                .isFalse();
        assertThat(withRecords(ALONE, NEW).wasAlwaysAlone(SHRUNK))
                .as("one settled")
                .isFalse();
        assertThat(withRecords(ALONE, ACQUAINTED).wasAlwaysAlone(ALONE))
                .as("one heard of")
                .isFalse();
    }

    @Test
    void records_at_a_first_start_tell_of_starts_that_were_forgotten() {
        assertThat(withRecords(TWO, NEW).forgotStarts()).isTrue();

        assertThat(onEmptyDisk(TWO, TWO, NEW).forgotStarts()).isFalse();
        assertThat(withRecords(TWO, NEW.startedAgain(() -> 7)).forgotStarts()).isFalse();
    }
}
