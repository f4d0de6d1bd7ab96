package io.kvorum.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.testing.ManualReplicas;
import io.kvorum.testing.ManualReplicas.Call;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HintedHandoffTest {
    private static final long FIRST_WAIT = 50;
    private static final long LONGEST_WAIT = 400;

    private final VirtualTime time = new VirtualTime();
    private final ManualReplicas replicas = new ManualReplicas();
    private final RecordedEvents events = new RecordedEvents();
    private final Set<String> members = new TreeSet<>(Set.of("node1", "node2", "node3"));
    private final List<String> dropped = new ArrayList<>();
    private final Record first = Versions.first("key", "node1@a", 1_000, "first");
    private final Record second = Versions.after(first, "node1@a", 2_000, "second");
    private long readBytes = Long.MAX_VALUE;

    private HintedHandoff hintedHandoff(int capacity) {
        return hintedHandoff(capacity, Retention.FOR_EVER);
    }

    private HintedHandoff hintedHandoff(int capacity, Retention retention) {
        ReplicationSettings settings = new ReplicationSettings(
                "node1", ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, capacity, () -> readBytes, retention);
        // Without randomness a wait is half of the longest: 50, 100, 200, 400, 400 ...
        Backoff backoff = new Backoff(100, 800, () -> 0);
        ReplicationPorts ports = new ReplicationPorts(replicas, time.clock(), time.scheduler(), events);
        return new HintedHandoff(settings, ports, members::contains, backoff, dropped::add);
    }

    @Test
    void missed_record_is_delivered_after_a_first_wait() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT - 1);
        assertThat(replicas.storedAt()).isEmpty();
        time.advance(1);
        assertThat(replicas.storedAt()).containsExactly("node2");

        replicas.ack("node2");

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(events.all()).containsExactly("redelivered node2");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void hint_that_a_round_takes_over_does_not_count_as_dropped() {
        replicas.failImmediately("node2", FailureCode.KEY_RESERVED);
        hintedHandoff(10).add("node2", first);

        time.advance(FIRST_WAIT);

        assertThat(events.all()).containsExactly("redelivered node2");
    }

    @Test
    void hint_for_a_former_replica_delays_a_purge_until_its_last_delivery_cannot_be_in_transit() {
        Retention retention = new Retention(100_000, 1_000, 100, 0);
        Ring ring = new Placement(2, 8)
                .ring(
                        1,
                        Topology.initial(List.of(new Member("node1", "a:1"), new Member("node3", "c:1")))
                                .ringMembers());
        HintedHandoff hintedHandoff = hintedHandoff(10, retention);
        Record record = Versions.first("key", "node1@a", time.clock().wallMillis(), "v");
        hintedHandoff.add("node2", record);
        hintedHandoff.add("node3", record);
        time.advance(FIRST_WAIT);

        assertThat(hintedHandoff.withdrawFromFormerReplicas("key", ring)).isFalse();
        assertThat(hintedHandoff.waiting("node2")).isZero();
        time.advance(retention.underWayMillis());

        assertThat(hintedHandoff.withdrawFromFormerReplicas("key", ring)).isTrue();
        assertThat(hintedHandoff.waiting("node3")).isOne();
    }

    /** Nobody else knows that it lacks them. */
    @Test
    void what_this_node_itself_missed_is_kept_where_nothing_is_kept_for_others() {
        HintedHandoff hintedHandoff = hintedHandoff(0);
        hintedHandoff.add("node1", first);
        hintedHandoff.add("node2", first);

        assertThat(hintedHandoff.waiting("node1")).isEqualTo(1);
        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(dropped).containsExactly("node2");
    }

    @Test
    void record_that_a_tombstone_may_have_superseded_and_left_is_not_delivered() {
        long now = time.clock().wallMillis();
        HintedHandoff hintedHandoff = hintedHandoff(10, new Retention(100_000, 1_000, 100, 0));
        hintedHandoff.add("node2", Versions.first("old", "node1@a", now - 50_000, "v"));
        hintedHandoff.add("node2", Versions.first("young", "node1@a", now - 49_000, "v"));
        hintedHandoff.add("node2", Versions.first("deleted", "node1@a", now - 50_000, null));
        replicas.ackImmediately("node2");

        time.advance(LONGEST_WAIT);

        assertThat(replicas.stores()).extracting(call -> call.payload().key()).containsExactly("young", "deleted");
        assertThat(dropped).containsExactly("node2");
        assertThat(hintedHandoff.waiting("node2")).isZero();
    }

    @Test
    void old_value_is_not_delivered_beside_a_young_one_either() {
        long now = time.clock().wallMillis();
        HintedHandoff hintedHandoff = hintedHandoff(10, new Retention(100_000, 1_000, 100, 0));
        hintedHandoff.add(
                "node2",
                Versions.mergedAsSiblings(
                        Versions.first("key", "node1@a", now - 50_000, "old"),
                        Versions.first("key", "node3@c", now, "young")));
        replicas.ackImmediately("node2");

        time.advance(LONGEST_WAIT);

        assertThat(replicas.storedAt()).isEmpty();
        assertThat(dropped).containsExactly("node2");
    }

    @Test
    void what_has_ended_takes_no_room_and_is_missed_by_nobody() {
        long now = time.clock().wallMillis();
        HintedHandoff hintedHandoff = hintedHandoff(3, new Retention(0, 0, 100, 0));
        replicas.markDown("node2");
        for (int i = 0; i < 3; i++) {
            hintedHandoff.add("node2", Versions.expiring("session" + i, "node1@a", now, "v", 1_000));
        }
        hintedHandoff.add("node2", Versions.expiring("long", "node1@a", now, "v", 100_000));
        assertThat(dropped).containsExactly("node2");

        time.advance(1_100 + LONGEST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        assertThat(dropped).containsExactly("node2");
    }

    @Test
    void waits_grow_to_a_limit_while_the_replica_fails() {
        hintedHandoff(10).add("node2", first);
        replicas.failImmediately("node2", FailureCode.OUTCOME_UNKNOWN);
        List<Integer> callsByThen = new ArrayList<>();
        for (long wait : List.of(FIRST_WAIT, 100L, 200L, 400L, 400L, 400L)) {
            time.advance(wait - 1);
            callsByThen.add(replicas.stores().size());
            time.advance(1);
        }

        assertThat(callsByThen).containsExactly(0, 1, 2, 3, 4, 5);
        assertThat(replicas.stores()).hasSize(6);
    }

    @Test
    void success_makes_the_waits_short_again() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        replicas.failImmediately("node2", FailureCode.UNAVAILABLE);
        time.advance(10_000);
        replicas.ackImmediately("node2");
        time.advance(LONGEST_WAIT);
        assertThat(hintedHandoff.waiting("node2")).isZero();

        hintedHandoff.add("node2", second);
        time.advance(FIRST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isZero();
    }

    @Test
    void two_records_of_a_key_become_their_merge() {
        Record concurrent = Versions.first("key", "node3@c", 3_000, "concurrent");
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", concurrent);
        hintedHandoff.add("node2", second);
        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores()).extracting(Call::payload).containsExactly(Versions.merged(concurrent, second));
    }

    @Test
    void later_record_that_knows_the_earlier_is_kept_as_it_is() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        hintedHandoff.add("node2", second);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores().get(0).payload().versioned()).isSameAs(second.versioned());
    }

    @Test
    void hint_does_not_keep_the_encoded_line_beside_the_values() {
        hintedHandoff(10).add("node2", first);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores().get(0).payload().line())
                .isEqualTo(first.line())
                .isNotSameAs(first.line());
    }

    @Test
    void record_added_while_its_older_version_is_delivered_is_not_lost() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT);
        hintedHandoff.add("node2", second);
        replicas.ack("node2");
        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores()).extracting(Call::payload).containsExactly(first, second);
    }

    @Test
    void refusal_of_an_older_version_does_not_drop_the_newer() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT);
        hintedHandoff.add("node2", second);
        replicas.failStore("node2", FailureCode.TOO_LARGE);

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        assertThat(events.all()).isEmpty();
    }

    @Test
    void replica_whose_clock_is_behind_gets_the_record_when_it_is_right() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        replicas.failImmediately("node2", FailureCode.CLOCK_SKEW);
        time.advance(10_000);
        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);

        replicas.ackImmediately("node2");
        time.advance(LONGEST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(events.all()).containsExactly("redelivered node2");
    }

    @Test
    void record_that_the_replica_refuses_for_good_is_dropped_and_counted() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT);
        replicas.failStore("node2", FailureCode.TOO_LARGE);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(events.all()).containsExactly("dropped node2");
        assertThat(dropped).as("comparing would not help").isEmpty();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void eldest_record_is_dropped_and_counted_when_there_is_no_room() {
        HintedHandoff hintedHandoff = hintedHandoff(2);
        for (String key : List.of("a", "b", "c")) {
            hintedHandoff.add("node2", Versions.first(key, "node1@a", 1_000, "value"));
        }
        hintedHandoff.add("node3", first);

        assertThat(events.all()).containsExactly("dropped node2");
        assertThat(dropped).containsExactly("node2");
        time.advance(FIRST_WAIT);
        assertThat(replicas.stores()).extracting(call -> call.payload().key()).containsExactly("b", "c", "key");
    }

    @Test
    void room_for_no_record_drops_every_one() {
        HintedHandoff hintedHandoff = hintedHandoff(0);
        hintedHandoff.add("node2", first);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(events.all()).containsExactly("dropped node2");
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    @Tag("medium")
    void large_records_are_bounded_by_their_bytes() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        String large = "x".repeat(8 << 20);
        for (int i = 0; i < 10; i++) {
            Record record = Versions.first("key-" + i, "node1@a", 1_000, large);
            hintedHandoff.add("node2", record);
            hintedHandoff.add("node2", record);
        }

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(7);
        assertThat(events.count("dropped node2")).isEqualTo(3);
    }

    @Test
    void a_node_whose_heap_is_full_keeps_fewer_bytes() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        readBytes = 0;
        for (int i = 0; i < 10; i++) {
            hintedHandoff.add("node2", Versions.first("key-" + i, "node1@a", 1_000, "x".repeat(1 << 20)));
        }

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(7);
    }

    private static void addMegabytes(HintedHandoff hintedHandoff, String node, int count) {
        for (int i = 0; i < count; i++) {
            hintedHandoff.add(node, Versions.first("key-" + i, "node1@a", 1_000, "x".repeat(1 << 20)));
        }
    }

    @Test
    void sixteen_peers_that_are_down_share_one_memory_limit() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        readBytes = 0;
        List<String> zone =
                IntStream.range(10, 26).mapToObj(number -> "node" + number).toList();
        members.addAll(zone);
        for (int i = 0; i < 20; i++) {
            Record record = Versions.first("key-" + i, "node1@a", 1_000, "x".repeat(100_000));
            zone.forEach(node -> hintedHandoff.add(node, record));
        }

        assertThat(zone.stream().mapToLong(hintedHandoff::bytes).sum()).isBetween(7L << 20, 8L << 20);
        assertThat(zone)
                .allSatisfy(node -> assertThat(hintedHandoff.waiting(node)).isBetween(5, 6));
        assertThat(dropped).as("anti-entropy is due").containsAll(zone);
    }

    @Test
    void long_outage_of_one_peer_makes_room_for_the_hints_of_another() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        readBytes = 0;
        addMegabytes(hintedHandoff, "node2", 7);
        addMegabytes(hintedHandoff, "node3", 2);

        assertThat(hintedHandoff.waiting("node3")).isEqualTo(2);
        assertThat(dropped).containsExactly("node2", "node2");
        assertThat(hintedHandoff.hintsOf("key-1")).containsOnlyKeys("node3");
    }

    @Test
    void barrier_waits_as_a_hint_but_is_no_undelivered_write() {
        HintedHandoff hintedHandoff = hintedHandoff(10);

        hintedHandoff.add("node2", Record.of("key", Versioned.barringRoundsUpTo(HybridTimestamp.ofMillis(1_000))));

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        assertThat(hintedHandoff.hintsOf("key")).isEmpty();
    }

    @Test
    void what_this_node_itself_missed_is_dropped_last() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        readBytes = 0;
        addMegabytes(hintedHandoff, "node1", 6);
        addMegabytes(hintedHandoff, "node2", 3);
        assertThat(dropped).containsExactly("node2", "node2");

        addMegabytes(hintedHandoff, "node1", 10);

        assertThat(hintedHandoff.waiting("node1")).isEqualTo(7);
        assertThat(hintedHandoff.waiting("node2")).isZero();
    }

    @Test
    void peers_that_return_together_are_not_sent_all_hints_at_once() {
        HintedHandoff hintedHandoff = hintedHandoff(10_000);
        readBytes = 0;
        addMegabytes(hintedHandoff, "node2", 3);
        addMegabytes(hintedHandoff, "node3", 3);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores()).hasSize(4);
    }

    @Test
    void nothing_is_sent_while_the_replica_is_known_to_be_down() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        replicas.markDown("node2");
        hintedHandoff.add("node2", first);
        time.advance(60_000);
        assertThat(replicas.storedAt()).isEmpty();

        replicas.markUp("node2");
        replicas.ackImmediately("node2");
        time.advance(LONGEST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void replicas_are_delivered_to_independently() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        hintedHandoff.add("node3", first);
        replicas.failImmediately("node2", FailureCode.UNAVAILABLE);
        replicas.ackImmediately("node3");
        time.advance(FIRST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isEqualTo(1);
        assertThat(hintedHandoff.waiting("node3")).isZero();
    }

    @Test
    void records_that_fail_again_and_again_do_not_keep_the_others_from_their_turn() {
        HintedHandoff hintedHandoff = hintedHandoff(1_000);
        for (int i = 0; i < 128; i++) {
            hintedHandoff.add("node2", Versions.first("failing-" + i, "node1@a", 1_000, "value"));
        }
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT);
        assertThat(replicas.stores()).hasSize(128);
        replicas.failStore("node2", FailureCode.OUTCOME_UNKNOWN);
        time.advance(100);

        assertThat(replicas.stores()).extracting(call -> call.payload().key()).contains("key");
    }

    @Test
    void many_records_are_delivered_in_rounds_until_none_is_left() {
        HintedHandoff hintedHandoff = hintedHandoff(1_000);
        for (int i = 0; i < 500; i++) {
            hintedHandoff.add("node2", Versions.first("key-" + i, "node1@a", 1_000, "value"));
        }
        replicas.ackImmediately("node2");
        time.advance(4 * FIRST_WAIT);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(replicas.stores()).hasSize(500);
    }

    @Test
    void forgotten_node_gets_nothing_more_even_from_a_round_under_way() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        time.advance(FIRST_WAIT);
        hintedHandoff.forget("node2");
        replicas.failStore("node2", FailureCode.TOO_LARGE);
        time.advance(60_000);

        assertThat(replicas.stores()).hasSize(1);
        assertThat(events.all()).isEmpty();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void write_under_way_when_a_node_left_adds_nothing_for_it() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        members.remove("node2");
        hintedHandoff.forget("node2");
        hintedHandoff.add("node2", first);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void node_that_left_stops_its_own_delivery() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        members.remove("node2");
        time.advance(60_000);

        assertThat(hintedHandoff.waiting("node2")).isZero();
        assertThat(replicas.storedAt()).isEmpty();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void node_that_came_back_is_delivered_to_again() {
        HintedHandoff hintedHandoff = hintedHandoff(10);
        hintedHandoff.add("node2", first);
        hintedHandoff.forget("node2");
        hintedHandoff.add("node2", second);
        time.advance(FIRST_WAIT);

        assertThat(replicas.stores()).extracting(Call::payload).containsExactly(second);
    }
}
