package io.kvorum.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Sections;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AntiEntropyTest {
    private final RecordedTasks tasks = new RecordedTasks();
    private static final int KEYS = 300;
    private static final long A_MINUTE = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final Scope scope = new Scope(time.scheduler());
    private final RecordedEvents events = new RecordedEvents();
    private final InstantReplicas nodes = new InstantReplicas("node1", "node2", "node3");
    private Ring ring = Rings.of(1, List.of("node1", "node2", "node3"), 8);
    private final AntiEntropy antiEntropy = antiEntropy(3);

    private AntiEntropy antiEntropy(int n) {
        return antiEntropy(n, Retention.FOR_EVER);
    }

    private AntiEntropy antiEntropy(int n, Retention retention) {
        ReplicationSettings settings = new ReplicationSettings(
                "node1", ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, 10, () -> Long.MAX_VALUE, retention);
        ReplicationPorts ports = new ReplicationPorts(nodes, time.clock(), time.scheduler(), events);
        return new AntiEntropy(
                new BackgroundContext(settings, ports, tasks, scope),
                nodes::walk,
                new Differences.Ports(
                        settings.self(),
                        nodes::digests,
                        (node, request) -> Future.failedFuture("so few keys need no buckets"),
                        settings.busy().sections()),
                () -> n == 3 ? ring : new Placement(n, 8).ring(ring.epoch(), ring.members()));
    }

    @BeforeEach
    void node1_and_node3_hold_what_node2_missed() {
        for (int i = 0; i < KEYS; i++) {
            Record old = Versions.first("key" + i, "node1@a", 1_000, "old");
            Record recent = Versions.after(old, "node1@a", 2_000, "recent");
            nodes.put("node1", recent);
            nodes.put("node3", recent);
            if (i % 2 == 0) {
                nodes.put("node2", old);
            }
        }
    }

    @Test
    void what_a_node_missed_reaches_it_without_a_read() {
        antiEntropy.start();
        assertThat(antiEntropy.isDue("node2")).isTrue();

        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
        assertThat(events.all())
                .contains("comparing [node2, node3]", "compared 300 with [node2, node3], repaired 300")
                .doesNotContain("repaired node1", "repaired node3");
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void only_records_where_the_nodes_differ_are_looked_at_one_by_one() {
        antiEntropy.start();
        time.advance(A_MINUTE);
        nodes.put("node2", Versions.after(nodes.held.get("node1").get("key7"), "node2@a", 3_000, "newer"));
        long others = nodes.held.get("node1").keySet().stream()
                .filter(key -> Sections.of(key) == Sections.of("key7"))
                .count();

        antiEntropy.missed("node2");
        time.advance(A_MINUTE);

        assertThat(events.all()).contains("compared " + others + " with [node2], repaired 2");
        assertThat(nodes.held.get("node1")).isEqualTo(nodes.held.get("node2"));
    }

    @Test
    void node_that_is_still_making_its_digests_is_asked_again() {
        nodes.stillCounting = 20;
        antiEntropy.start();
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
        assertThat(events.all()).contains("compared 300 with [node2, node3], repaired 300");
    }

    @Test
    void computing_digests_counts_as_progress_once_it_takes_long() {
        nodes.stillCounting = Integer.MAX_VALUE;
        antiEntropy.start();
        time.advance(AntiEntropy.CHECK_MILLIS + 100);
        assertThat(tasks.all).isEmpty();
        time.advance(2_000);
        List<Double> reports = tasks.all.get(0).progress;
        reports.clear();

        time.advance(1_000);

        assertThat(reports).isNotEmpty();
    }

    @Test
    void share_grows_during_the_first_scan() {
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(tasks.all).singleElement().satisfies(task -> {
            assertThat(task.progress).isSorted().anyMatch(share -> share > 0.3 && share < 0.7);
            assertThat(task.progress.get(task.progress.size() - 1)).isGreaterThan(0.95);
            assertThat(task.hasEnded).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovers", "dies", "refuses digests"})
    void comparisons_that_fail_in_vain_are_one_task_until_the_other_node(String ending) {
        nodes.refusedKey = "key7";
        nodes.refusal = FailureCode.MEMORY_FULL;
        antiEntropy.start();
        time.advance(2 * A_MINUTE);
        assertThat(tasks.all).extracting(task -> task.hasEnded).containsExactly(true, false);
        assertThat(tasks.all.get(1).failures).isGreaterThan(3);

        switch (ending) {
            case "recovers" -> nodes.refusedKey = null;
            case "dies" -> nodes.failing.put("node2", FailureCode.UNAVAILABLE);
            default -> nodes.withoutDigests = true;
        }
        time.advance(A_MINUTE);

        assertThat(tasks.all).hasSize(2).allMatch(task -> task.hasEnded);
    }

    @Test
    void node_that_cannot_tell_its_digests_is_asked_later() {
        nodes.withoutDigests = true;
        antiEntropy.start();
        time.advance(A_MINUTE);
        assertThat(antiEntropy.isDue("node2")).isTrue();
        assertThat(events.all()).contains("compared 0 with [], repaired 0");

        nodes.withoutDigests = false;
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void nothing_is_compared_again_once_all_was() {
        antiEntropy.start();
        time.advance(2 * A_MINUTE);

        assertThat(events.count("comparing [node2, node3]")).isOne();
    }

    @Test
    void node_without_room_for_a_record_gets_the_others_and_stays_due() {
        nodes.refusedKey = "key7";
        nodes.refusal = FailureCode.MEMORY_FULL;
        antiEntropy.start();
        time.advance(A_MINUTE);
        assertThat(nodes.held.get("node2")).hasSize(KEYS - 1);
        assertThat(antiEntropy.isDue("node2")).isTrue();

        nodes.refusedKey = null;
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void all_stay_due_while_this_node_itself_has_no_room_for_what_they_have() {
        Record newer = Versions.after(nodes.held.get("node1").get("key7"), "node2@a", 3_000, "newer");
        nodes.put("node2", newer);
        nodes.refusing = "node1";
        nodes.refusedKey = "key7";
        nodes.refusal = FailureCode.DISK_FULL;
        antiEntropy.start();
        time.advance(A_MINUTE);
        assertThat(nodes.held.get("node3")).containsEntry("key7", newer);
        assertThat(antiEntropy.isDue("node2")).isTrue();

        nodes.refusedKey = null;
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node1")).containsEntry("key7", newer);
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void few_are_asked_for_at_once_where_the_other_node_has_large_ones() {
        String large = "x".repeat(100 * 1024);
        nodes.held.get("node1").forEach((key, record) -> {
            nodes.put("node2", Versions.after(record, "node2@a", 3_000, large));
        });
        Map<Long, Set<String>> atOnce = new TreeMap<>();
        nodes.atEachFetch = key -> atOnce.computeIfAbsent(time.clock().nanoTime(), now -> new TreeSet<>())
                .add(key);
        antiEntropy.start();
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node1")).isEqualTo(nodes.held.get("node2"));
        assertThat(atOnce.values().stream().skip(4)).allMatch(keys -> keys.size() <= 4);
    }

    @Test
    void all_are_compared_once_no_more_ranges_are_received() {
        antiEntropy.start();
        time.advance(A_MINUTE);
        for (int i = 0; i < 60; i++) {
            antiEntropy.received();
            time.advance(1_000);
            assertThat(antiEntropy.isDue("node2")).isTrue();
        }
        assertThat(events.count("comparing [node2, node3]")).isOne();

        time.advance(A_MINUTE);

        assertThat(events.count("comparing [node2, node3]")).isEqualTo(2);
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    @Tag("medium")
    void all_are_compared_again_after_a_day() {
        antiEntropy.start();
        time.advance(A_MINUTE);
        nodes.held.get("node3").remove("key7");

        time.advance(AntiEntropy.ALL_DUE_MILLIS);

        assertThat(nodes.held.get("node3")).isEqualTo(nodes.held.get("node1"));
        assertThat(events.count("comparing [node2, node3]")).isEqualTo(2);
    }

    @Test
    void what_the_other_node_knows_better_comes_back() {
        Record newer = Versions.after(nodes.held.get("node1").get("key7"), "node2@a", 3_000, "newer");
        nodes.put("node2", newer);
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node1")).containsEntry("key7", newer);
        assertThat(nodes.held.get("node3")).containsEntry("key7", newer);
    }

    @Test
    void node_that_is_away_is_compared_when_it_is_back() {
        nodes.failing.put("node2", FailureCode.UNAVAILABLE);
        antiEntropy.start();
        time.advance(A_MINUTE);
        assertThat(events.all()).containsExactly("comparing [node3]", "compared 0 with [node3], repaired 0");
        assertThat(antiEntropy.isDue("node2")).isTrue();

        nodes.failing.clear();
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
    }

    @Test
    void node_that_goes_on_failing_does_not_hold_up_the_others() {
        nodes.atEachFetch = key -> nodes.failing.put("node2", FailureCode.OVERLOADED);
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(events.all()).contains("compared 0 with [node3], repaired 0");
        assertThat(antiEntropy.isDue("node2")).isTrue();
        assertThat(antiEntropy.isDue("node3")).isFalse();
    }

    @Test
    void node_that_fails_for_a_moment_is_asked_again_for_the_same_records() {
        int[] fetches = {0};
        nodes.atEachFetch = key -> {
            fetches[0]++;
            if (fetches[0] == KEYS) {
                nodes.failing.put("node2", FailureCode.OVERLOADED);
                time.scheduler().after(2_000, nodes.failing::clear);
            }
        };
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
        assertThat(events.count("comparing [node2, node3]")).isOne();
    }

    @Test
    void record_that_a_node_refuses_for_good_does_not_keep_the_comparison_from_its_end() {
        nodes.refusedKey = "key7";
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(events.count("repair failed node2")).isOne();
        assertThat(nodes.held.get("node2")).hasSize(KEYS - 1);
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void what_is_missed_during_a_comparison_makes_another_one_due() {
        Runnable once = () -> {
            nodes.atEachFetch = key -> {};
            antiEntropy.missed("node2");
        };
        nodes.atEachFetch = key -> once.run();
        antiEntropy.start();

        time.advance(A_MINUTE);

        assertThat(events.all()).contains("comparing [node2, node3]", "comparing [node2]");
    }

    @Test
    void node_that_does_not_hold_its_own_ranges_yet_compares_later() {
        nodes.gateClosed = true;
        antiEntropy.start();
        time.advance(A_MINUTE);
        assertThat(antiEntropy.isDue("node2")).isTrue();
        assertThat(antiEntropy.isDue("node3")).isTrue();

        nodes.gateClosed = false;
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
    }

    @Test
    void only_keys_of_which_both_nodes_are_replicas_are_compared() {
        AntiEntropy ofTwo = antiEntropy(2);
        ofTwo.start();

        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).hasSizeBetween(KEYS / 2, KEYS - 1);
        nodes.held.get("node2").forEach((key, record) -> {
            boolean shared = ring.preferenceList(key, 2).nodes().containsAll(List.of("node1", "node2"));
            assertThat(Versions.text(record.versioned())).isEqualTo(shared ? "recent" : "old");
        });
    }

    @Test
    void third_replica_is_brought_along_and_due_later_when_it_cannot_be() {
        antiEntropy.start();
        time.advance(A_MINUTE);
        Record alone = Versions.after(nodes.held.get("node1").get("key7"), "node2@a", 3_000, "alone");
        nodes.put("node1", alone);
        nodes.failing.put("node3", FailureCode.OVERLOADED);

        antiEntropy.missed("node2");
        time.advance(A_MINUTE);
        assertThat(nodes.held.get("node2")).containsEntry("key7", alone);
        assertThat(antiEntropy.isDue("node2")).isFalse();
        assertThat(antiEntropy.isDue("node3")).isTrue();
        nodes.failing.clear();
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node3")).containsEntry("key7", alone);
        assertThat(antiEntropy.isDue("node3")).isFalse();
    }

    @Test
    void node_that_has_left_hands_over_what_it_alone_took_and_keeps_what_it_has() {
        Ring before = ring;
        ring = Rings.of(2, List.of("node2", "node3"), 8);
        Record newer = Versions.after(nodes.held.get("node1").get("key7"), "node2@a", 3_000, "newer");
        nodes.put("node2", newer);
        antiEntropy.start();
        antiEntropy.changed(Topology.initial(List.of(new Member("node2", "host:2"))), before, ring);

        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node2")).hasSize(KEYS).containsEntry("key7", newer);
        assertThat(nodes.held.get("node3")).containsEntry("key7", newer);
        assertThat(events.all()).doesNotContain("repaired node1");
    }

    @Test
    void node_that_has_left_hands_over_nothing_old_for_its_tombstone_may_be_gone() {
        ring = Rings.of(2, List.of("node2", "node3"), 8);
        long now = time.clock().wallMillis();
        Record young = Versions.first("young", "node1@a", now, "v");
        nodes.put("node1", young);
        nodes.put("node1", Versions.first("deleted", "node1@a", 1_000, null));
        nodes.put(
                "node1",
                Versions.mergedAsSiblings(
                        Versions.first("both", "node1@a", 1_000, "old"),
                        Versions.first("both", "node1@b", now, "young")));

        antiEntropy(3, new Retention(TimeUnit.DAYS.toMillis(10), 1_000, 100, 0)).start();
        time.advance(A_MINUTE);

        assertThat(nodes.held.get("node3")).containsEntry("young", young).doesNotContainKeys("deleted", "both");
        assertThat(nodes.held.get("node2")).containsEntry("young", young).hasSize(KEYS / 2 + 1);
    }

    @Test
    void comparison_that_a_member_began_ends_when_it_leaves() {
        Ring before = ring;
        antiEntropy.start();
        time.runUntil(() -> !events.all().isEmpty(), A_MINUTE);
        ring = Rings.of(2, List.of("node2", "node3"), 8);

        antiEntropy.changed(Topology.initial(List.of(new Member("node2", "host:2"))), before, ring);
        time.advance(A_MINUTE);

        assertThat(events.count("comparing [node2, node3]")).isEqualTo(2);
        assertThat(nodes.held.get("node2")).isEqualTo(nodes.held.get("node1"));
    }

    @Test
    void comparison_starts_again_when_a_join_moves_keys() {
        Ring four = Rings.of(2, List.of("node1", "node2", "node3", "node4"), 8);
        Ring three = ring;
        antiEntropy.start();
        time.runUntil(() -> !events.all().isEmpty(), A_MINUTE);

        antiEntropy.changed(Topology.initial(List.of(new Member("node1", "host:1"))), three, four);
        time.advance(A_MINUTE);

        assertThat(events.count("comparing [node2, node3]")).isEqualTo(2);
    }

    @Test
    void others_are_due_when_a_member_leaves_for_it_may_have_kept_records_for_them() {
        Ring before = ring;
        ring = Rings.of(2, List.of("node1", "node3"), 8);
        Topology after = Topology.initial(List.of(new Member("node1", "host:1"), new Member("node3", "host:3")));

        antiEntropy.changed(after, before, ring);

        assertThat(antiEntropy.isDue("node3")).isTrue();
        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void member_that_comes_receives_its_ranges_otherwise() {
        Ring before = Rings.of(0, List.of("node1"), 8);
        Topology after = Topology.initial(List.of(new Member("node1", "host:1"), new Member("node2", "host:2")));

        antiEntropy.changed(after, before, ring);

        assertThat(antiEntropy.isDue("node2")).isFalse();
    }

    @Test
    void stop_ends_a_comparison_under_way() {
        antiEntropy.start();
        time.runUntil(() -> !events.all().isEmpty(), A_MINUTE);

        scope.close();

        assertThat(time.pendingTimers()).isZero();
    }
}
