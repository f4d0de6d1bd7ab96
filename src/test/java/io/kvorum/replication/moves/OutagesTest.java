package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.applied;
import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Layout;
import io.kvorum.testing.Rings;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OutagesTest {

    private final Layout moving = Layout.of(moving(applied(founded("abc"), "de"), "abcde"), Rings.USUAL, 20);
    private final Outages outages = new Outages();

    private Outages observed(Layout layout, String up, long second) {
        outages.observe(layout, ids(up)::contains, TimeUnit.SECONDS.toNanos(second));
        return outages;
    }

    @Test
    void a_next_layout_without_a_quorum_is_given_three_seconds() {
        assertThat(observed(moving, "abcd", 10).lacksQuorum()).isFalse();
        assertThat(observed(moving, "abc", 12).lacksQuorum()).isFalse();
        assertThat(observed(moving, "abc", 13).lacksQuorum()).isTrue();
    }

    @Test
    void a_running_move_gives_each_node_a_minute() {
        assertThat(observed(moving, "abcd", 50).isOverdue("e")).isFalse();
        assertThat(observed(moving, "abc", 109).isOverdue("e")).isFalse();
        assertThat(observed(moving, "abc", 110).isOverdue("e")).isTrue();
        assertThat(outages.isOverdue("d")).isFalse();
        assertThat(observed(moving, "abcde", 111).isOverdue("e")).isFalse();
    }

    @Test
    void before_a_move_a_member_is_given_five_seconds_and_no_lack_of_a_quorum_counts() {
        Layout resting = Layout.of(founded("abc"), Rings.USUAL, 20);

        assertThat(observed(resting, "a", 100).isOverdue("b")).isFalse();
        assertThat(observed(resting, "a", 105).isOverdue("b")).isTrue();
        assertThat(outages.lacksQuorum()).isFalse();
    }
}
