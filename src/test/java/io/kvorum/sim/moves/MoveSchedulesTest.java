package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.quorum.QuorumSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves without faults. The tests check what starts a move, and that no request fails during it. */
@Tag("medium")
class MoveSchedulesTest {
    @Test
    void one_node_becomes_three_once_all_three_are_there() {
        MoveScript script = MoveScript.of(1);
        MoveTraffic traffic = new MoveTraffic(script);
        script.start(2);
        script.pass(1_000);
        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1));
        assertThat(script.status(1).detail()).contains("n=3 needs 3 members", "one more node");

        script.start(3);
        traffic.assertNothingFailedAmong(1, 2, 3);
        assertThat(script.layout(1).spec()).isEqualTo(new QuorumSpec(3, 2, 2));
    }

    @Test
    void lone_node_that_was_given_its_n_keeps_it() {
        MoveScript script =
                new MoveScript(1).configure("{\"quorum\":{\"n\":1}}", 1).found();
        MoveTraffic traffic = new MoveTraffic(script);
        script.start(2);

        traffic.assertNothingFailedAmong(1, 2);
        assertThat(script.layout(2).spec()).isEqualTo(new QuorumSpec(1, 1, 1));
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 3"})
    void five_members_change_their_number_of_copies(int from, int to) {
        MoveScript script =
                new MoveScript(5).configure("{\"quorum\":{\"n\":" + from + "}}").found();
        MoveTraffic traffic = new MoveTraffic(script);
        assertThat(script.set(2, quorum(to, null, null))).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 3, 4, 5);
        assertThat(script.layout(5).spec()).isEqualTo(QuorumSpec.majoritiesOf(to));
    }

    @Test
    void higher_w_brings_earlier_writes_to_so_many_replicas() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        assertThat(script.set(3, quorum(null, 3, null))).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 3);
        assertThat(script.layout(1).spec()).isEqualTo(new QuorumSpec(3, 3, 2));
    }

    @Test
    void three_members_become_six_at_once() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        script.hold(".* transfer");
        script.start(4, 5, 6);
        script.pass(100);
        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3));
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 3, 4, 5, 6);
    }

    @Tag("long")
    @Test
    void five_members_become_three() {
        MoveScript script = MoveScript.of(5);
        MoveTraffic traffic = new MoveTraffic(script);
        script.wish(2, 3, 5);

        traffic.assertNothingFailedAmong(2, 3, 5);
    }

    @Tag("long")
    @Test
    void one_move_exchanges_all_members() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        script.wish(4, 5, 6);

        traffic.assertNothingFailedAmong(4, 5, 6);
    }

    @Test
    void member_of_level_four_keeps_moves_away_until_it_speaks_the_next() {
        MoveScript script =
                new MoveScript(3).configure("{\"cluster\":{\"maxLevel\":4}}", 3).found();
        assertThat(script.set(1, quorum(null, 3, null)))
                .startsWith("level_not_reached")
                .contains("node3");
        assertThat(script.cancel(1)).startsWith("level_not_reached");
        script.start(4);
        assertThat(script.topology(1).memberIds()).as("the members at once").isEqualTo(ids(1, 2, 3, 4));
        script.awaitMembers(1, 2, 3, 4);
        assertThat(script.topology(1).layout()).isEqualTo(ElectedLayout.NONE);

        script.kill(3);
        script.configure("{\"cluster\":{\"maxLevel\":5}}", 3).start(3);
        script.until("the level", () -> script.node(1).process().level() == 5);
        assertThat(script.set(1, quorum(null, 3, null))).isEqualTo("ok");
        script.awaitMembers(1, 2, 3, 4);
        assertThat(script.layout(3).spec().w()).isEqualTo(3);
    }
}
