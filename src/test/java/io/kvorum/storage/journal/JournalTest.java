package io.kvorum.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JournalTest {
    private static final KeyFilter A = new KeyFilter("a/", false);
    private static final KeyFilter B = new KeyFilter("b/", false);
    /** Room for eight entries and five filters. */
    private static final long SMALL_BYTES = 4_096;

    private final ManualClock clock = new ManualClock();
    private final List<String> woken = new ArrayList<>();
    private final Journal journal = new Journal(SMALL_BYTES, clock, woken::add);

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "a/" + i).toList();
    }

    @Test
    void each_node_polls_its_own_keys_once_in_the_order_of_their_last_change() {
        journal.subscribe("one", A);
        journal.subscribe("one", new KeyFilter("a/1", true));
        journal.subscribe("two", B);
        List.of("a/1", "b/1", "c", "a/2", "a/1").forEach(journal::changed);

        Journal.Page page = journal.poll("one", 0);
        assertThat(page).isEqualTo(new Journal.Page(List.of("a/2", "a/1"), journal.position(), 0));
        assertThat(journal.poll("one", page.next()).keys()).isEmpty();
        assertThat(journal.poll("two", 0).keys()).containsExactly("b/1");
        assertThat(woken).containsExactly("one", "two", "one", "one");
    }

    @Test
    void many_changes_come_in_pages() {
        Journal large = new Journal(1 << 24, clock, node -> {});
        large.subscribe("one", A);
        keys(5_000).forEach(large::changed);

        Journal.Page first = large.poll("one", 0);
        Journal.Page second = large.poll("one", first.next());
        assertThat(first.keys()).isEqualTo(keys(4_096));
        assertThat(second.keys()).isEqualTo(keys(5_000).subList(4_096, 5_000));
        assertThat(second.next()).isEqualTo(large.position());
    }

    @Test
    void dropped_entries_are_a_gap_only_for_those_who_had_not_heard_them() {
        long start = journal.subscribe("one", A);
        long other = journal.subscribe("two", B);
        journal.changed("a/dropped");
        long dropped = journal.position();
        keys(8).forEach(journal::changed);

        assertThat(journal.poll("one", start)).isEqualTo(new Journal.Page(keys(8), journal.position(), dropped));
        assertThat(journal.poll("one", dropped).droppedUpTo()).isZero();
        assertThat(journal.poll("two", other).droppedUpTo()).isZero();
        assertThat(journal.changedSince(A, start)).isEmpty();
        assertThat(journal.changedSince(A, dropped)).contains(keys(8));
        assertThat(journal.changedSince(B, other)).contains(List.of());
    }

    @Test
    void filter_that_had_to_give_way_comes_back_with_a_gap() {
        long since = journal.subscribe("one", A);
        IntStream.range(0, 5).forEach(i -> journal.subscribe("one", new KeyFilter("k" + i, true)));
        journal.changed("a/1");

        assertThat(journal.subscribe("one", A)).isNotEqualTo(since);
        assertThat(journal.changedSince(A, since)).isEmpty();
    }

    @Test
    void subscription_ends_after_a_minute_and_the_recording_after_ten() {
        long since = journal.subscribe("one", A);
        clock.advanceMillis(60_000);
        journal.expire();
        assertThat(journal.subscribe("one", A)).isEqualTo(since);

        clock.advanceMillis(60_001);
        assertThat(journal.expire()).isTrue();
        journal.changed("a/1");
        assertThat(woken).isEmpty();
        assertThat(journal.changedSince(A, since)).contains(List.of("a/1"));

        clock.advanceMillis(540_000);
        assertThat(journal.expire()).isFalse();
        assertThat(journal.isRecording()).isFalse();
        assertThat(journal.subscribe("one", A)).isNotEqualTo(since);
        assertThat(journal.changedSince(A, since)).isEmpty();
    }

    @Test
    void number_of_subscribing_nodes_is_bounded() {
        IntStream.range(0, 4_096).forEach(i -> journal.subscribe("node" + i, A));

        assertThatThrownBy(() -> journal.subscribe("another", A)).hasMessageContaining("4096 watch subscribers");
        assertThat(journal.poll("node0", 0).keys()).isEmpty();
    }
}
