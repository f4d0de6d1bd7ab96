package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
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
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node1 holds all keys, also those that are the others' since node4 came. */
class CleanupTest {
    private static final int KEYS = 300;
    /** Enough to compare digests. */
    private static final int MANY_KEYS = 4_000;

    private static final long A_MINUTE = 60_000;
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3", "node4");

    private final VirtualTime time = new VirtualTime();
    private final RecordedEvents events = new RecordedEvents();
    private final InstantReplicas nodes = new InstantReplicas("node1", "node2", "node3", "node4");
    private final Map<String, Record> own = nodes.held.get("node1");
    private final RecordedTasks tasks = new RecordedTasks();
    private final Storage storage = new Storage();
    private final Map<String, Integer> digestCalls = new TreeMap<>();
    private final Map<String, FailureCode> withoutDigests = new TreeMap<>();
    private Ring ring = Rings.of(1, MEMBERS, 8);
    private Layout layout = new Layout(ring, Rings.DEFAULT_QUORUM);
    private long generation = 1;
    private boolean isNode4Computing;
    private boolean isConfirmed = true;
    private Predicate<Record> kept = record -> false;
    private final Cleanup cleanup = new Cleanup(
            new BackgroundContext(
                    new ReplicationSettings(
                            "node1",
                            ConflictPolicy.LWW,
                            RepairMode.ASYNC,
                            1_000,
                            10,
                            () -> Long.MAX_VALUE,
                            Retention.FOR_EVER),
                    new ReplicationPorts(nodes, time.clock(), time.scheduler(), events),
                    tasks,
                    new Scope(time.scheduler())),
            new Cleanup.Host(
                    storage,
                    new Differences.Ports("node1", this::digests, this::scan, 0),
                    () -> layout,
                    () -> isConfirmed,
                    () -> kept,
                    node -> generation));

    /** Node1's records. {@link BulkRemovalTest} has the real bulk removal. */
    private final class Storage implements CleanupStorage {
        private static final int STEP_RECORDS = 20;

        /** Runs while a removal waits for the store's thread. */
        private Runnable beforeRemoval = () -> {};

        private int refusedSteps;
        private int steps;
        private BooleanSupplier isAllowed;
        private String after;

        @Override
        public Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor) {
            return nodes.walk(wanted, cursor);
        }

        @Override
        public Future<Void> persistRemovals() {
            throw new AssertionError("A cleanup does not wait for a snapshot");
        }

        @Override
        public Future<Integer> liveKeys() {
            return Future.succeededFuture(own.size());
        }

        @Override
        public Future<Boolean> remove(Replicas.DigestedRecord held, BooleanSupplier allowed) {
            beforeRemoval.run();
            return Future.succeededFuture(
                    allowed.getAsBoolean() && own.remove(held.record().key(), held.record()));
        }

        @Override
        public Future<Long> beginBulkRemoval(KeyRanges ranges, BooleanSupplier allowed) {
            isAllowed = allowed;
            after = null;
            return Future.succeededFuture(1L);
        }

        @Override
        public Future<BulkRemoval.Step> removeNext(BulkRemoval.Request request) {
            beforeRemoval.run();
            if (refusedSteps > 0) {
                refusedSteps--;
                return failure(FailureCode.OVERLOADED);
            }
            return isAllowed.getAsBoolean()
                    ? Future.succeededFuture(step(request))
                    : failure(FailureCode.INVALID_REQUEST);
        }

        private BulkRemoval.Step step(BulkRemoval.Request request) {
            steps++;
            List<Record> left = own.values().stream()
                    .filter(record -> request.ranges().contains(record.key())
                            && (after == null || record.key().compareTo(after) > 0))
                    .toList();
            Predicate<Record> goes = record -> request.isConfirmed().test(KeyHash.hash(record.key()));
            List<Record> visited = left.subList(0, after == null ? 0 : Math.min(STEP_RECORDS, left.size()));
            List<Record> rest = left.subList(visited.size(), left.size());
            List<Record> gone = visited.stream().filter(goes).toList();
            gone.forEach(record -> own.remove(record.key()));
            after = visited.isEmpty() ? "" : visited.get(visited.size() - 1).key();
            return new BulkRemoval.Step(
                    visited.stream()
                            .filter(goes.negate())
                            .map(InstantReplicas::held)
                            .toList(),
                    gone.size(),
                    gone.stream().mapToLong(record -> record.line().length).sum(),
                    rest.size(),
                    rest.stream().filter(goes).count(),
                    !rest.isEmpty());
        }
    }

    private static <T> Future<T> failure(FailureCode code) {
        return Future.failedFuture(new KvorumException(code, "refused"));
    }

    private Future<BucketDigests> scan(String node, BucketDigests.Request request) {
        Buckets buckets = request.buckets();
        List<Record> found = nodes.held.get(node).values().stream()
                .filter(record -> buckets.ranges().contains(record.key()))
                .toList();
        long[] digests = new long[buckets.count()];
        found.forEach(record -> digests[buckets.at(KeyHash.hash(record.key()))] ^= record.hashCode());
        return Future.succeededFuture(new BucketDigests(1, found.size(), digests));
    }

    private Future<long[]> digests(String node, Buckets buckets) {
        digestCalls.merge(node, 1, Integer::sum);
        if (isNode4Computing && node.equals("node4") && !withoutDigests.containsKey(node)) {
            return Future.succeededFuture();
        }
        return withoutDigests.containsKey(node) ? failure(withoutDigests.get(node)) : nodes.digests(node, buckets);
    }

    private void use(Ring other) {
        ring = other;
        layout = new Layout(other, Rings.DEFAULT_QUORUM);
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
        fill(KEYS);
    }

    private void fill(int keys) {
        for (int i = 0; i < keys; i++) {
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
    @Tag("medium")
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
        nodes.atEachFetch = key -> use(next);
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).hasSize(KEYS);
    }

    @Test
    void what_another_list_gives_away_goes_by_that_list() {
        Ring before = ring;
        use(Rings.of(2, List.of("node1", "node2", "node3"), 8));
        cleanup.start();
        time.advance(A_MINUTE);
        assertThat(own).hasSize(KEYS);

        Ring without = ring;
        use(before);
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
        use(Rings.of(2, List.of("node2", "node3", "node4", "node5"), 8));
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).hasSize(KEYS);
    }

    @ParameterizedTest
    @ValueSource(ints = {KEYS, MANY_KEYS})
    void removal_that_reaches_the_store_after_a_move_has_begun_removes_nothing(int keys) {
        fill(keys);
        storage.beforeRemoval =
                () -> layout = new Layout(ring, Rings.DEFAULT_QUORUM, 1, new Layout(ring, Rings.DEFAULT_QUORUM));
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(layout.isMoving()).isTrue();
        assertThat(own).hasSize(keys);
    }

    @ParameterizedTest
    @ValueSource(ints = {KEYS, MANY_KEYS})
    void node_whose_files_may_be_old_neither_sends_nor_removes(int keys) {
        fill(keys);
        isConfirmed = false;
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).hasSize(keys);
        assertThat(events.all()).isEmpty();
    }

    @Test
    void record_that_must_be_kept_stays_and_keeps_the_task_shown() {
        String key = given();
        kept = record -> record.key().equals(key);
        cleanup.start();

        time.advance(A_MINUTE);

        assertThat(own).containsKey(key).hasSize(ownKeys().size() + 1);
        assertThat(tasks.all).singleElement().matches(task -> !task.hasEnded);
    }

    @Test
    void stray_record_that_cannot_go_at_once_is_retried_soon_although_passes_had_become_rare() {
        Record stray = own.get(given());
        cleanup.start();
        time.advance(TimeUnit.HOURS.toMillis(3));
        own.put(stray.key(), stray);
        kept = record -> true;
        for (int second = 0; second < 3_600 && tasks.all.size() == 1; second++) {
            time.advance(1_000);
        }

        kept = record -> false;
        time.advance(A_MINUTE);

        assertThat(own).doesNotContainKey(stray.key());
        assertThat(tasks.all).hasSize(2).allMatch(task -> task.hasEnded);
    }

    @Test
    void large_store_asks_only_about_records_that_a_replica_lacks() {
        fill(MANY_KEYS);
        Map<String, Record> given = new TreeMap<>(own);
        given.keySet().removeAll(ownKeys());
        Set<String> asked = new HashSet<>();
        nodes.atEachFetch = asked::add;
        cleanup.start();

        time.advance(15_000);

        assertThat(own.keySet()).isEqualTo(ownKeys());
        assertThat(nodes.held.get("node4")).containsAllEntriesOf(given);
        assertThat(asked).hasSizeBetween(given.size() / 20, given.size() / 5);
    }

    @Test
    void task_reports_the_removed_bytes_and_is_shown_only_while_there_is_something_to_remove() {
        fill(MANY_KEYS);
        long bytes = own.values().stream()
                .filter(record -> !isOwn(record.key()))
                .mapToLong(record -> record.line().length)
                .sum();
        cleanup.start();

        time.advance(10 * A_MINUTE);

        assertThat(tasks.all).singleElement().satisfies(task -> {
            assertThat(task.kind).isEqualTo(TaskKind.CLEANUP);
            assertThat(task.progress.stream().dropWhile(share -> share.isNaN()).toList())
                    .hasSizeGreaterThan(10)
                    .isSorted()
                    .endsWith(1.0);
            assertThat(task.bytes).isEqualTo(bytes);
            assertThat(task.hasEnded).isTrue();
        });
    }

    /** The keys are so many that every section stays occupied. */
    @Test
    @Tag("long")
    void share_includes_what_was_removed_before_a_restart() {
        fill(8 * Sections.COUNT);
        own.keySet().removeIf(key -> !isOwn(key) && key.hashCode() % 2 == 0);
        tasks.permit = () -> storage.steps == 0
                ? Future.succeededFuture()
                : Promise.<Void>promise().future();
        cleanup.start();

        time.advance(15_000);

        assertThat(tasks.all.get(0).progress).last().satisfies(share -> assertThat(share)
                .isBetween(0.45, 0.55));
    }

    @Test
    void task_makes_progress_while_a_replica_computes_its_digests() {
        fill(MANY_KEYS);
        isNode4Computing = true;
        cleanup.start();
        time.advance(15_000);
        List<Double> reports = tasks.all.get(0).progress;
        reports.clear();

        time.advance(1_000);

        assertThat(reports).isNotEmpty();
        assertThat(own).hasSize(MANY_KEYS);
    }

    @Test
    void passes_whose_search_always_fails_midway_are_failed_attempts_of_one_task() {
        fill(MANY_KEYS);
        isNode4Computing = true;
        cleanup.start();

        for (int step = 0; step < 300; step++) {
            withoutDigests.clear();
            time.advance(650);
            withoutDigests.put("node4", FailureCode.OVERLOADED);
            time.advance(10);
        }

        assertThat(tasks.all).singleElement().matches(task -> !task.hasEnded && task.failures > 1);
    }

    @Test
    void removal_waits_for_the_rate_limit() {
        fill(MANY_KEYS);
        Promise<Void> permit = Promise.promise();
        tasks.permit = () -> own.size() < MANY_KEYS ? permit.future() : Future.succeededFuture();
        cleanup.start();

        time.advance(A_MINUTE);
        assertThat(own).hasSizeBetween(MANY_KEYS - Storage.STEP_RECORDS, MANY_KEYS - 1);
        permit.complete();
        time.advance(1_000);

        assertThat(own.keySet()).isEqualTo(ownKeys());
    }

    @Test
    void comparison_no_longer_counts_once_a_replica_has_lost_its_disk() {
        fill(MANY_KEYS);
        storage.beforeRemoval = () -> generation = own.size() < MANY_KEYS ? 2 : 1;
        cleanup.start();

        time.advance(15_000);

        assertThat(own).hasSizeBetween(MANY_KEYS - 2 * Storage.STEP_RECORDS, MANY_KEYS - 1);
    }

    @Test
    void table_that_is_behind_delays_the_removal_without_another_comparison() {
        fill(MANY_KEYS);
        storage.refusedSteps = 30;
        cleanup.start();
        time.advance(20_000);
        int calls = digestCalls.get("node4");

        time.advance(30_000);

        assertThat(own.keySet()).isEqualTo(ownKeys());
        assertThat(digestCalls).containsEntry("node4", calls);
    }

    @Test
    void replica_that_misses_a_few_calls_is_asked_again_in_the_same_pass() {
        fill(MANY_KEYS);
        withoutDigests.put("node4", FailureCode.OUTCOME_UNKNOWN);
        cleanup.start();
        time.advance(14_000);

        withoutDigests.clear();
        time.advance(5_000);

        assertThat(own.keySet()).isEqualTo(ownKeys());
    }

    @Test
    void receiving_replica_causes_no_scan_and_no_task_and_is_noticed_within_a_minute_of_finishing() {
        fill(MANY_KEYS);
        withoutDigests.put("node4", FailureCode.UNAVAILABLE);
        cleanup.start();
        time.advance(20_000);
        int calls = digestCalls.get("node2");

        time.advance(20 * A_MINUTE);

        assertThat(storage.steps).isZero();
        assertThat(digestCalls).containsEntry("node2", calls);
        assertThat(tasks.all).singleElement().matches(task -> task.hasEnded);
        withoutDigests.clear();
        time.advance(Cleanup.MAX_WAITING_MILLIS + 10_000);
        assertThat(own.keySet()).isEqualTo(ownKeys());
    }

    @Test
    void dead_replica_keeps_the_task_shown_without_progress() {
        fill(MANY_KEYS);
        nodes.failing.put("node3", FailureCode.UNAVAILABLE);
        cleanup.start();

        time.advance(10 * A_MINUTE);

        assertThat(own).hasSize(MANY_KEYS);
        assertThat(tasks.all).singleElement().matches(task -> !task.hasEnded && task.progress.isEmpty());
    }

    @Test
    @Tag("medium")
    void full_replica_keeps_only_what_it_lacks_and_later_passes_end_early() {
        fill(MANY_KEYS);
        List<String> given = own.keySet().stream().filter(key -> !isOwn(key)).toList();
        List<String> lacking = given.subList(0, 2 * Handover.MAX_REFUSALS);
        lacking.forEach(nodes.held.get("node4")::remove);
        given.subList(lacking.size(), given.size()).forEach(key -> nodes.put("node4", own.get(key)));
        nodes.full.add("node4");
        cleanup.start();

        time.advance(20_000);
        assertThat(own).containsKeys(lacking.toArray(String[]::new));
        assertThat(own.size() - ownKeys().size()).isLessThan(lacking.size() * 5 / 4);
        time.advance(3 * Cleanup.MAX_MILLIS);
        storage.steps = 0;
        time.advance(Cleanup.MAX_MILLIS);

        assertThat(storage.steps).isBetween(1, Handover.MAX_REFUSALS / Storage.STEP_RECORDS + 3);
    }
}
