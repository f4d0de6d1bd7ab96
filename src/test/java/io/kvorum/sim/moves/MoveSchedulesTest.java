package io.kvorum.sim.moves;

import static io.kvorum.sim.moves.MoveScript.ids;
import static io.kvorum.sim.moves.MoveScript.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves without faults. The tests check what starts a move, and that no request fails during it. */
@Tag("medium")
class MoveSchedulesTest {
    @Test
    void single_node_grows_to_three_members_only_when_all_three_have_started() {
        MoveScript script = MoveScript.of(1);
        MoveTraffic traffic = new MoveTraffic(script);
        script.start(2);
        script.advance(1_000);
        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1));
        assertThat(script.moveStatus(1).detail()).contains("n=3 needs 3 members", "one more node");

        script.start(3);
        traffic.assertNothingFailedAmong(1, 2, 3);
        assertThat(script.layout(1).spec()).isEqualTo(new QuorumSpec(3, 2, 2));
    }

    @Test
    void single_node_keeps_an_explicitly_configured_n() {
        MoveScript script =
                new MoveScript(1).configure("{\"quorum\":{\"n\":1}}", 1).bootstrap();
        MoveTraffic traffic = new MoveTraffic(script);
        script.start(2);

        traffic.assertNothingFailedAmong(1, 2);
        assertThat(script.layout(2).spec()).isEqualTo(new QuorumSpec(1, 1, 1));
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 3"})
    void five_members_change_their_replication_factor(int from, int to) {
        MoveScript script =
                new MoveScript(5).configure("{\"quorum\":{\"n\":" + from + "}}").bootstrap();
        MoveTraffic traffic = new MoveTraffic(script);
        assertThat(script.setLayout(2, quorum(to, null, null))).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 3, 4, 5);
        assertThat(script.layout(5).spec()).isEqualTo(QuorumSpec.majoritiesOf(to));
    }

    @Test
    void raising_w_copies_earlier_writes_to_w_replicas() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        assertThat(script.setLayout(3, quorum(null, 3, null))).isEqualTo("ok");

        traffic.assertNothingFailedAmong(1, 2, 3);
        assertThat(script.layout(1).spec()).isEqualTo(new QuorumSpec(3, 3, 2));
    }

    @Test
    void three_members_become_six_at_once() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        script.hold(".* transfer");
        script.start(4, 5, 6);
        script.advance(100);
        assertThat(script.topology(1).memberIds()).isEqualTo(ids(1, 2, 3));
        script.release();

        traffic.assertNothingFailedAmong(1, 2, 3, 4, 5, 6);
    }

    @Tag("long")
    @Test
    void five_members_become_three() {
        MoveScript script = MoveScript.of(5);
        MoveTraffic traffic = new MoveTraffic(script);
        script.requestMoveTo(2, 3, 5);

        traffic.assertNothingFailedAmong(2, 3, 5);
    }

    @Tag("long")
    @Test
    void one_move_replaces_all_members() {
        MoveScript script = MoveScript.of(3);
        MoveTraffic traffic = new MoveTraffic(script);
        script.requestMoveTo(4, 5, 6);

        traffic.assertNothingFailedAmong(4, 5, 6);
    }
}
