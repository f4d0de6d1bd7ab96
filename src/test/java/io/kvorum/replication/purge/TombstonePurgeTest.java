package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Scope;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.ring.Ring;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node1 asks; node4 is a replica of few of the keys, and has to agree all the same because it has reported no cleanup. */
class TombstonePurgeTest {
    private static final long KEEP_MILLIS = 100_000;
    private static final int KEYS = 40;
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3", "node4");

    private final VirtualTime time = new VirtualTime();
    private final RecordedEvents events = new RecordedEvents();
    private final InstantReplicas nodes = new InstantReplicas("node1", "node2", "node3", "node4");
    private final List<String> removals = new ArrayList<>();
    private final List<String> unverified = new ArrayList<>();
    private Ring ring = Rings.of(1, MEMBERS, 8);
    private final Scope scope = new Scope(time.scheduler());
    private final long deletedMillis = time.clock().wallMillis();

    private TombstonePurge purge(Retention retention) {
        return new TombstonePurge(
                new BackgroundContext(
                        new ReplicationSettings(
                                "node1",
                                ConflictPolicy.LWW,
                                RepairMode.ASYNC,
                                1_000,
                                10,
                                () -> Long.MAX_VALUE,
                                retention),
                        new ReplicationPorts(nodes, time.clock(), time.scheduler(), events),
                        new RecordedTasks(),
                        scope),
                deletedBefore -> nodes::walk,
                this::answer,
                () -> Future.succeededFuture(unverified),
                () -> new KeyHolders(Topology.NONE, ring, CleanupReports.NONE),
                () -> new Layout(ring, Rings.DEFAULT_QUORUM));
    }

    private final TombstonePurge purge = purge(new Retention(KEEP_MILLIS, 1_000, 100, 0));

    /** As a node does, but for what may be under way to it. */
    private Future<List<Boolean>> answer(String node, PurgeRequest request, long deadlineNanos) {
        if (nodes.failing.containsKey(node)) {
            return Future.failedFuture(new KvorumException(nodes.failing.get(node), node + " fails"));
        }
        List<Boolean> answers = new ArrayList<>();
        for (Tombstone tombstone : request.tombstones()) {
            nodes.atEachFetch.accept(tombstone.key());
            Record held = nodes.held.get(node).get(tombstone.key());
            boolean nothingElse =
                    held == null || InstantReplicas.held(held).digest().equals(tombstone.digest());
            answers.add(nothingElse);
            if (request.remove()) {
                removals.add(node + " " + tombstone.key());
                if (nothingElse) {
                    nodes.held.get(node).remove(tombstone.key());
                }
            }
        }
        return Future.succeededFuture(answers);
    }

    private Set<String> allHeld() {
        Set<String> keys = new TreeSet<>();
        nodes.held.values().forEach(held -> keys.addAll(held.keySet()));
        return keys;
    }

    @BeforeEach
    void keys_were_deleted_on_their_replicas() {
        for (int i = 0; i < KEYS; i++) {
            Record tombstone = Versions.first("key" + i, "node1@a", deletedMillis, null);
            ring.preferenceList(tombstone.key(), 3).nodes().forEach(node -> nodes.put(node, tombstone));
        }
        nodes.held.values().forEach(held -> assertThat(held).isNotEmpty());
    }

    /** Node1 asks for those of which it is a replica. */
    private Set<String> ofOthers() {
        Set<String> keys = new TreeSet<>(allHeld());
        keys.removeIf(key -> ring.preferenceList(key, 3).contains("node1"));
        return keys;
    }

    @Test
    void no_member_is_asked_while_one_may_be_on_old_files() {
        List<String> asked = new ArrayList<>();
        nodes.atEachFetch = asked::add;
        unverified.add("node4");
        purge.start();
        time.advance(2 * KEEP_MILLIS);

        assertThat(asked).isEmpty();
        assertThat(events.all()).contains("purge ended 0 [node4]");

        unverified.clear();
        time.advance(KEEP_MILLIS);
        assertThat(removals).isNotEmpty();
    }

    @Test
    void tombstones_go_from_all_nodes_when_they_have_been_kept_for_long_enough() {
        Set<String> ofOthers = ofOthers();
        purge.start();
        time.advance(KEEP_MILLIS - 1);
        assertThat(removals).isEmpty();

        time.advance(KEEP_MILLIS);

        assertThat(allHeld()).isEqualTo(ofOthers).hasSizeLessThan(KEYS);
        assertThat(events.all()).anyMatch(event -> event.startsWith("purge ended ") && event.endsWith(" []"));
    }

    @Test
    void a_key_that_any_member_holds_something_else_of_keeps_its_tombstone_on_all() {
        Record older = Versions.first("key7", "node3@a", 1_000, "older");
        nodes.put("node4", older);
        purge.start();

        time.advance(2 * KEEP_MILLIS);

        assertThat(removals).isNotEmpty().noneMatch(removal -> removal.endsWith(" key7"));
    }

    @Test
    void nothing_goes_while_a_member_is_silent_and_somebody_is_told() {
        nodes.failing.put("node4", FailureCode.UNAVAILABLE);
        purge.start();
        time.advance(2 * KEEP_MILLIS);
        assertThat(removals).isEmpty();
        assertThat(events.all()).contains("purge ended 0 [node4]");

        nodes.failing.clear();
        time.advance(KEEP_MILLIS);

        assertThat(allHeld()).isEqualTo(ofOthers());
    }

    @Test
    void what_only_some_had_removed_goes_from_the_others_too() {
        nodes.held.get("node1").keySet().forEach(key -> {
            nodes.held.get("node2").remove(key);
            nodes.held.get("node3").remove(key);
        });
        purge.start();

        time.advance(2 * KEEP_MILLIS);

        assertThat(nodes.held.get("node1")).isEmpty();
    }

    @Test
    void values_stay_however_old_they_are() {
        Record value = Versions.first("old", "node1@a", 1_000, "v");
        MEMBERS.forEach(node -> nodes.put(node, value));
        purge.start();

        time.advance(2 * KEEP_MILLIS);

        nodes.held.values().forEach(held -> assertThat(held).containsEntry("old", value));
        assertThat(removals).isNotEmpty();
    }

    @Test
    void nothing_goes_when_the_members_changed_while_they_were_asked() {
        nodes.atEachFetch = key -> ring = Rings.of(2, MEMBERS, 8);
        purge.start();

        time.advance(2 * KEEP_MILLIS);

        assertThat(removals).isEmpty();
    }

    @Test
    void a_change_of_the_members_ends_the_search_and_another_one_begins_soon() {
        for (int i = 0; i < 10 * KEYS; i++) {
            nodes.put("node1", Versions.first("more" + i, "node1@a", deletedMillis, null));
        }
        Ring changed = Rings.of(2, MEMBERS, 8);
        Set<String> asked = new TreeSet<>();
        nodes.atEachFetch = key -> {
            ring = changed;
            asked.add(key);
        };
        purge.start();

        time.advance(KEEP_MILLIS + 1_000);
        assertThat(asked).hasSizeBetween(1, 16);
        assertThat(removals).isEmpty();
        time.advance(2_000);

        assertThat(removals).isNotEmpty();
    }

    @Test
    void tombstones_that_are_kept_for_ever_are_never_looked_for() {
        purge(Retention.FOR_EVER).start();

        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void stop_ends_the_search() {
        purge.start();
        time.advance(KEEP_MILLIS / 2);

        scope.close();

        assertThat(time.pendingTimers()).isZero();
    }
}
