package io.kvorum.replication.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.CoordinatorFixture;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.ring.Ring;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListCoordinationTest {
    private static final RequestOptions PARTIAL = RequestOptions.NONE.with(RequestFields.PARTIAL, true);

    private final VirtualTime time = new VirtualTime();
    private final InstantReplicas replicas = new InstantReplicas("node1", "node2", "node3");
    private final List<String> read = new ArrayList<>();
    private Ring ring = Rings.of(1, List.of("node1", "node2", "node3"), Ring.DEFAULT_VNODES);
    private final ListPath lists = ListPaths.over(replicas, time, () -> ring);

    private Record put(String key, String text) {
        Record record = Versions.first(key, "node1@1", 1_000, text);
        replicas.held.keySet().forEach(node -> replicas.put(node, record));
        return record;
    }

    private Future<ListAnswer> list(RequestOptions options, String after, int limit) {
        replicas.atEachFetch = read::add;
        return lists.list(new ListRequest(options, after, limit, time.deadlineAfter(2_000)));
    }

    private static List<String> keys(Future<ListAnswer> page) {
        assertThat(page.succeeded()).as(() -> String.valueOf(page.cause())).isTrue();
        return page.result().entries().stream().map(ListEntry::key).toList();
    }

    @Test
    void pages_follow_each_other_by_the_last_key_and_read_nothing_on_which_replicas_agree() {
        List.of("a", "b", "c", "d", "e").forEach(key -> put(key, "v"));

        Future<ListAnswer> first = list(RequestOptions.NONE, null, 2);
        assertThat(keys(first)).containsExactly("a", "b");
        assertThat(first.result().next()).isEqualTo("b");
        assertThat(keys(list(RequestOptions.NONE, "b", 2))).containsExactly("c", "d");
        Future<ListAnswer> last = list(RequestOptions.NONE, "d", 2);
        assertThat(keys(last)).containsExactly("e");
        assertThat(last.result().next()).isNull();
        assertThat(keys(list(RequestOptions.NONE.with(RequestFields.PREFIX, "c"), null, 9)))
                .containsExactly("c");
        assertThat(read).isEmpty();
    }

    private ListAnswer backupPage(String upTo, long... known) {
        replicas.atEachFetch = read::add;
        RequestOptions values = RequestOptions.NONE.with(RequestFields.VALUES, true);
        return lists.list(new ListRequest(
                        values, null, 9, time.deadlineAfter(2_000), null, new KnownVersions(known, upTo)))
                .result();
    }

    @Test
    void a_backup_reads_no_value_that_it_knows_and_none_after_its_last_key() {
        List.of("a", "b", "c").forEach(key -> put(key, "v"));
        long known = backupPage(null).entries().get(0).version();
        read.clear();

        ListAnswer page = backupPage("b", known);

        assertThat(page.entries()).map(ListEntry::key).containsExactly("a", "b");
        assertThat(page.next()).isNull();
        assertThat(read).containsExactly("b");
    }

    @Test
    void a_version_that_only_a_stale_replica_has_does_not_pass_for_unchanged() {
        Record old = put("k", "old");
        long known = backupPage(null).entries().get(0).version();
        List.of("node2", "node3").forEach(node -> replicas.put(node, Versions.after(old, "node2@1", 2_000, "newer")));

        ListEntry entry = backupPage(null, known).entries().get(0);

        assertThat(entry.version()).isNotEqualTo(known);
        assertThat(entry.valueBytes()).isEqualTo(5);
    }

    @Test
    void a_replica_that_missed_a_delete_does_not_bring_the_key_back() {
        Record old = put("gone", "v");
        put("there", "v");
        Record deleted = Versions.after(old, "node2@1", 2_000, null);
        replicas.put("node2", deleted);
        replicas.put("node3", deleted);

        assertThat(keys(list(RequestOptions.NONE, null, 1))).containsExactly("there");
        assertThat(read).contains("gone");
    }

    @Test
    void a_key_that_a_replica_has_missed_is_listed_as_it_is_now() {
        Record old = put("k", "old");
        replicas.put("node2", Versions.after(old, "node2@1", 2_000, "newer"));

        Future<ListAnswer> page = list(RequestOptions.NONE, null, 9);
        assertThat(keys(page)).containsExactly("k");
        assertThat(page.result().entries().get(0).valueBytes()).isEqualTo(5);
    }

    @Test
    void with_values_one_replica_is_asked_for_each_and_siblings_are_shown_together() {
        put("one", "v");
        Record two = Versions.mergedAsSiblings(
                Versions.first("two", "node1@1", 1_000, "left"), Versions.first("two", "node2@1", 1_500, "right!"));
        replicas.held.keySet().forEach(node -> replicas.put(node, two));

        Future<ListAnswer> page = list(RequestOptions.NONE.with(RequestFields.VALUES, true), null, 9);
        assertThat(keys(page)).containsExactly("one", "two");
        assertThat(read).containsExactly("one", "two");
        assertThat(page.result().entries().get(1).versioned()).isEqualTo(two.versioned());
        assertThat(keys(list(RequestOptions.NONE, "one", 9))).containsExactly("two");
    }

    @Test
    void a_record_that_came_with_the_page_is_not_fetched_unless_it_is_another_than_was_listed() {
        replicas.sentWithPages.put("came", put("came", "v"));
        replicas.sentWithPages.put("changed", Versions.after(put("changed", "v"), "node1@1", 2_000, "on one replica"));
        put("missing", "v");

        Future<ListAnswer> page = list(RequestOptions.NONE.with(RequestFields.VALUES, true), null, 9);
        assertThat(keys(page)).containsExactly("came", "changed", "missing");
        assertThat(page.result().entries())
                .allMatch(entry -> entry.versioned().last().value().asText().equals("v"));
        assertThat(read).containsOnly("changed", "missing");
    }

    @Test
    void a_page_ends_before_it_gets_too_large_and_has_one_entry_at_least() {
        String large = "x".repeat(ListCoordination.MAX_BYTES * 2 / 3);
        List.of("a", "b").forEach(key -> put(key, large));
        put("c", large + large);
        RequestOptions values = RequestOptions.NONE.with(RequestFields.VALUES, true);

        assertThat(keys(list(values, null, 9))).containsExactly("a");
        assertThat(keys(list(values, "b", 9))).containsExactly("c");
        assertThat(keys(list(RequestOptions.NONE, null, 9))).containsExactly("a", "b", "c");
    }

    @Test
    void a_backup_gets_larger_pages_only_where_other_lists_still_fit_beside_them() {
        assertThat(ListCoordination.backupBytes(32L << 20)).isEqualTo(ListCoordination.MAX_BYTES);
        assertThat(ListCoordination.backupBytes(96L << 20)).isEqualTo(2 << 20);
        assertThat(ListCoordination.backupBytes(Long.MAX_VALUE)).isEqualTo(4 << 20);
    }

    @Test
    void a_dead_member_is_done_without_and_two_are_too_many() {
        put("k", "v");
        replicas.failing.put("node2", FailureCode.UNAVAILABLE);
        assertThat(keys(list(RequestOptions.NONE, null, 9))).containsExactly("k");

        replicas.failing.put("node3", FailureCode.UNAVAILABLE);
        assertThat(CoordinatorFixture.failure(list(RequestOptions.NONE, null, 9)))
                .isEqualTo(FailureCode.READ_QUORUM_UNAVAILABLE);
        assertThat(keys(list(RequestOptions.NONE.with(RequestFields.R, QuorumLevel.ONE), null, 9)))
                .containsExactly("k");
    }

    @Test
    void a_partial_list_is_marked_only_when_keys_have_too_few_replicas() {
        put("k", "v");
        replicas.failing.put("node2", FailureCode.UNAVAILABLE);
        assertThat(list(PARTIAL, null, 9).result().incomplete()).isFalse();

        replicas.failing.put("node3", FailureCode.UNAVAILABLE);
        Future<ListAnswer> page = list(PARTIAL.with(RequestFields.VALUES, true), null, 9);
        assertThat(keys(page)).containsExactly("k");
        assertThat(page.result().incomplete()).isTrue();
        assertThat(list(PARTIAL, "k", 9).result()).isEqualTo(new ListAnswer(List.of(), null, true));

        replicas.failing.put("node1", FailureCode.NOT_READY);
        assertThat(CoordinatorFixture.failure(list(PARTIAL, null, 9))).isEqualTo(FailureCode.READ_QUORUM_UNAVAILABLE);
    }

    @Test
    void a_partial_list_takes_one_replica_of_a_key_that_no_quorum_can_read() {
        Record old = put("k", "old");
        replicas.put("node2", Versions.after(old, "node2@1", 2_000, "newer"));
        replicas.failing.put("node3", FailureCode.UNAVAILABLE);

        Future<ListAnswer> page = list(PARTIAL.with(RequestFields.R, QuorumLevel.ALL), null, 9);
        assertThat(keys(page)).containsExactly("k");
        assertThat(page.result().incomplete()).isTrue();
    }

    private Future<ListAnswer> partialListOfTenSeconds() {
        return lists.list(new ListRequest(PARTIAL, null, 9, time.deadlineAfter(10_000)));
    }

    @Test
    void a_partial_list_waits_for_silent_members_half_of_its_time() {
        put("k", "v");
        replicas.hanging.addAll(List.of("node2", "node3"));

        Future<ListAnswer> page = partialListOfTenSeconds();
        time.advance(4_900);
        assertThat(page.isComplete()).isFalse();
        time.advance(300);
        assertThat(keys(page)).containsExactly("k");
        assertThat(page.result().incomplete()).isTrue();
    }

    @Test
    void a_partial_list_waits_no_longer_for_members_that_turn_out_to_be_down() {
        put("k", "v");
        replicas.hanging.addAll(List.of("node2", "node3"));

        Future<ListAnswer> page = partialListOfTenSeconds();
        time.advance(2_000);
        replicas.hanging.forEach(node -> replicas.failing.put(node, FailureCode.UNAVAILABLE));
        time.advance(300);
        assertThat(keys(page)).containsExactly("k");
    }

    @Test
    void a_page_begins_anew_when_the_members_change_meanwhile() {
        Record old = put("k", "v");
        replicas.put("node2", Versions.after(old, "node2@1", 2_000, "newer"));
        Ring after = Rings.of(2, List.of("node1", "node2", "node3"), Ring.DEFAULT_VNODES);
        replicas.atEachFetch = key -> ring = after;

        assertThat(keys(lists.list(new ListRequest(RequestOptions.NONE, null, 9, time.deadlineAfter(2_000)))))
                .containsExactly("k");
        assertThat(replicas.lists).as("two members, asked twice").isEqualTo(4);
    }
}
