package io.kvorum.replication.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Layout;
import io.kvorum.replication.list.ListTally.Merged;
import io.kvorum.request.ListedValue;
import io.kvorum.ring.Ring;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.testing.Keys;
import io.kvorum.testing.Rings;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListTallyTest {
    private static final Ring THREE = ring("node1", "node2", "node3");
    private static final Ring FIVE = ring("node1", "node2", "node3", "node4", "node5");

    private static Ring ring(String... nodes) {
        return Rings.of(1, List.of(nodes), Ring.DEFAULT_VNODES);
    }

    private static ListedKey key(String key, long dots) {
        return new ListedKey(
                key, dots, List.of(new ListedValue(HybridTimestamp.ofMillis(dots), 5, null, Expiry.NEVER_MILLIS)));
    }

    /** What a node that has all of its ranges says of keys whose state is the same everywhere. */
    private static KeysResponse held(String upTo, String... keys) {
        return new KeysResponse(
                new ListedPage(Arrays.stream(keys).map(key -> key(key, 1)).toList(), upTo), null);
    }

    private static List<String> keys(ListTally.Part part) {
        return part.keys().stream().map(Merged::key).toList();
    }

    private static ListTally ofThree() {
        return new ListTally("node1", new Layout(THREE, Rings.DEFAULT_QUORUM), QuorumSpec::r);
    }

    @Test
    void no_key_behind_the_last_one_of_a_node_that_has_more_is_listed() {
        ListTally tally = ofThree();
        tally.answered("node1", held("d", "a", "c", "d"));
        tally.answered("node2", held("b", "a", "b"));

        ListTally.Part part = tally.merged();
        assertThat(keys(part)).containsExactly("a", "b");
        assertThat(part.upTo()).isEqualTo("b");
    }

    @Test
    void a_node_that_has_no_more_holds_up_nobody() {
        ListTally tally = ofThree();
        tally.answered("node1", held(null, "a"));
        tally.answered("node2", held("c", "a", "b", "c"));

        assertThat(keys(tally.merged())).containsExactly("a", "b", "c");
        ListTally ended = ofThree();
        ended.answered("node1", held(null, "a"));
        ended.answered("node2", held(null, "a", "z"));
        assertThat(ended.merged().upTo()).isNull();
    }

    @Test
    void a_key_that_one_replica_has_lost_or_holds_otherwise_is_to_be_read() {
        ListTally tally = ofThree();
        tally.answered(
                "node1",
                new KeysResponse(
                        new ListedPage(List.of(key("alike", 1), key("changed", 1), key("gone", 1)), null), null));
        tally.answered(
                "node2", new KeysResponse(new ListedPage(List.of(key("alike", 1), key("changed", 2)), null), null));

        assertThat(tally.merged().keys())
                .extracting(Merged::key, Merged::isAlike)
                .containsExactly(tuple("alike", true), tuple("changed", false), tuple("gone", false));
    }

    @Test
    void the_order_is_that_of_the_bytes_and_not_that_of_java() {
        String last = "\ud83d\ude00";
        String before = "\uffee";
        assertThat(last).isLessThan(before);
        ListTally tally = ofThree();
        tally.answered("node1", held(null, "\u00e9", before, last));
        tally.answered("node2", held(null, "\u00e9", before, last));

        assertThat(keys(tally.merged())).containsExactly("\u00e9", before, last);
    }

    @Test
    void all_members_but_n_minus_r_must_answer() {
        ListTally tally = new ListTally("node1", new Layout(FIVE, Rings.DEFAULT_QUORUM), QuorumSpec::r);
        for (String node : List.of("node1", "node2", "node3")) {
            tally.answered(node, held(null));
            assertThat(tally.isMet()).as(node).isFalse();
        }
        tally.answered("node5", held(null));
        assertThat(tally.isMet()).isTrue();
    }

    @Test
    void who_still_receives_ranges_may_do_when_others_are_missing() {
        ListTally tally = ofThree();
        tally.answered("node1", held(null));
        assertThat(tally.isMetAllTheSame()).isFalse();
        tally.answered("node2", new KeysResponse(new ListedPage(List.of(), null), Rings.members("node1", "node2")));
        assertThat(tally.isMetAllTheSame()).isTrue();
    }

    @Test
    void who_still_receives_ranges_counts_only_for_the_keys_that_it_had_before() {
        String kept = Keys.withReplicas(FIVE, "node1", "node2", "node3");
        KeysResponse receiving = new KeysResponse(new ListedPage(List.of(), null), Rings.members());
        ListTally tally = new ListTally("node1", new Layout(FIVE, Rings.DEFAULT_QUORUM), QuorumSpec::r);
        tally.answered("node1", receiving);
        for (String node : List.of("node2", "node3", "node4")) {
            tally.answered(node, held(null, kept));
        }
        assertThat(tally.isMet()).isFalse();
        tally.answered("node5", held(null));
        assertThat(tally.isMet()).isTrue();
        // Its silence does not count, and neither does what a node still has of which it is no replica any more.
        assertThat(tally.merged().keys()).singleElement().satisfies(merged -> assertThat(merged.isAlike())
                .isTrue());
    }

    @Test
    void what_only_former_replicas_have_is_not_listed() {
        String key = Keys.withReplicas(FIVE, "node1", "node2", "node3");
        ListTally tally = new ListTally("node1", new Layout(FIVE, Rings.DEFAULT_QUORUM), QuorumSpec::r);
        for (String node : FIVE.nodes()) {
            tally.answered(node, node.equals("node4") ? held(null, key) : held(null));
        }
        assertThat(tally.merged().keys()).isEmpty();
    }
}
