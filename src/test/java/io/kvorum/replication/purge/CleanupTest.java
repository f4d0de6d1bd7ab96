package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.ring.Ring;
import io.kvorum.testing.RecordedEvents;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node1 holds all keys, also those that are the others' since node4 came. */
class CleanupTest {
    private static final int KEYS = 300;
    private static final long A_MINUTE = 60_000;
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3", "node4");

    private final VirtualTime time = new VirtualTime();
    private final RecordedEvents events = new RecordedEvents();
    private final InstantReplicas nodes = new InstantReplicas("node1", "node2", "node3", "node4");
    private final Map<String, Record> own = nodes.held.get("node1");
    private Ring ring = Rings.of(1, MEMBERS, 8);
    private final Cleanup cleanup = new Cleanup(
            new ReplicationSettings(
                    "node1", ConflictPolicy.LWW, RepairMode.ASYNC, 1_000, 10, () -> Long.MAX_VALUE, Retention.FOR_EVER),
            new ReplicationPorts(nodes, time.clock(), time.scheduler(), events),
            nodes::walk,
            this::remove,
            () -> new Layout(ring, Rings.USUAL));

    private Future<Boolean> remove(Replicas.Held held) {
        return Future.succeededFuture(own.remove(held.record().key(), held.record()));
    }

    private boolean isOwn(String key) {
        return ring.preferenceList(key, 3).contains("node1");
    }

    /** A key of which node1 is no replica any more. */
    private String given() {
        return own.keySet().stream().filter(key -> !isOwn(key)).findFirst().orElseThrow();
    }

    private Set<String> ownKeys() {
        Map<String, Record> mine = new TreeMap<>(own);
        mine.keySet().removeIf(key -> !isOwn(key));
        return mine.keySet();
    }

    @BeforeEach
    void node4_lacks_some_keys_and_the_others_have_all() {
        for (int i = 0; i < KEYS; i++) {
            Record record = Versions.first("key" + i, "node1@a", 1_000, "v");
            MEMBERS.forEach(node -> nodes.put(node, record));
            if (i % 10 == 0) {
                nodes.held.get("node4").remove(record.key());
            }
        }
    }

    @Test
    void what_others_are_the_replicas_of_goes_once_each_of_them_has_it() {
        Set<String> mine = ownKeys();
        Map<String, Record> before = new TreeMap<>(own);
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(mine).hasSizeBetween(KEYS / 2, KEYS - 1);
        assertThat(own.keySet()).isEqualTo(mine);
        before.keySet().removeAll(mine);
        assertThat(nodes.held.get("node4")).containsAllEntriesOf(before);
        assertThat(events.all()).contains("cleaned up " + before.size());
    }

    @Test
    void nothing_goes_while_a_replica_of_it_is_silent() {
        nodes.failing.put("node3", FailureCode.UNAVAILABLE);
        cleanup.start();
        time.advance(10 * A_MINUTE);
        assertThat(own).hasSize(KEYS);

        nodes.failing.clear();
        time.advance(20 * A_MINUTE);

        assertThat(own.keySet()).isEqualTo(ownKeys());
    }

    @Test
    void a_silent_replica_is_asked_ever_more_rarely() {
        int[] asked = {0};
        nodes.failing.put("node3", FailureCode.UNAVAILABLE);
        nodes.atEachFetch = key -> asked[0]++;
        cleanup.start();
        time.advance(TimeUnit.HOURS.toMillis(1));
        int inFirstHour = asked[0];
        time.advance(TimeUnit.HOURS.toMillis(9));
        int before = asked[0];

        time.advance(TimeUnit.HOURS.toMillis(1));

        assertThat(asked[0] - before).isBetween(1, inFirstHour / 4);
    }

    @Test
    void nothing_goes_by_a_member_list_that_is_not_in_force_any_more() {
        Ring next = Rings.of(2, List.of("node1", "node2", "node3"), 8);
        nodes.atEachFetch = key -> ring = next;
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).hasSize(KEYS);
    }

    @Test
    void what_another_list_gives_away_goes_by_that_list() {
        Ring before = ring;
        ring = Rings.of(2, List.of("node1", "node2", "node3"), 8);
        cleanup.start();
        time.advance(A_MINUTE);
        assertThat(own).hasSize(KEYS);

        Ring without = ring;
        ring = before;
        cleanup.changed(Topology.initial(List.of(new Member("node1", "host:1"))), without, ring);
        time.advance(A_MINUTE);

        assertThat(own.keySet()).isEqualTo(ownKeys()).hasSizeLessThan(KEYS);
    }

    @Test
    void a_record_that_changed_meanwhile_stays_until_all_have_the_change() {
        String key = given();
        Record changed = Versions.after(own.get(key), "node1@a", 2_000, "changed");
        nodes.atEachFetch = fetched -> own.computeIfPresent(key, (same, record) -> changed);
        cleanup.start();
        time.advance(15_000);
        assertThat(own).containsEntry(key, changed);

        time.advance(A_MINUTE);

        assertThat(own.keySet()).isEqualTo(ownKeys());
        assertThat(nodes.held.get(ring.preferenceList(key, 3).nodes().get(0))).containsEntry(key, changed);
    }

    @Test
    void replicas_that_know_better_are_sent_nothing() {
        String key = given();
        Record newer = Versions.after(own.get(key), "node2@a", 2_000, "newer");
        MEMBERS.subList(1, 4).forEach(node -> nodes.put(node, newer));
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).doesNotContainKey(key);
        assertThat(events.all()).doesNotContain("repaired node2", "repaired node3");
    }

    @Test
    void a_record_that_a_replica_refuses_stays_and_keeps_no_other_one() {
        String key = given();
        nodes.held.get("node4").remove(key);
        nodes.refusing = "node4";
        nodes.refusedKey = key;
        nodes.refusal = FailureCode.MEMORY_FULL;
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).containsKey(key).hasSize(ownKeys().size() + 1);
    }

    @Test
    void a_node_that_has_left_keeps_what_it_has() {
        ring = Rings.of(2, List.of("node2", "node3", "node4", "node5"), 8);
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).hasSize(KEYS);
    }
}
