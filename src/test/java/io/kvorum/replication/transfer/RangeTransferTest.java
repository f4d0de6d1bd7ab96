package io.kvorum.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.transfer.TransferPage.State;
import io.kvorum.replication.walk.CopyPace;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.testing.Keys;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Topologies;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangeTransferTest {
    private static final Member NODE1 = new Member("node1", "localhost:1");
    private static final Member NODE2 = new Member("node2", "localhost:2");
    private static final Member NODE3 = new Member("node3", "localhost:3");
    private static final Member NODE4 = new Member("node4", "localhost:4");
    private static final Member NODE5 = new Member("node5", "localhost:5");
    private static final int VNODES = 20;
    private static final Record RECORD = Versions.first("k", "node1@1", 1, "v");

    private final VirtualTime time = new VirtualTime();
    private final ReadGate readGate = new ReadGate("node4");
    private final RecordedTasks tasks = new RecordedTasks();
    private final List<Call> calls = new ArrayList<>();
    private final List<Topology> saved = new ArrayList<>();
    private final List<Record> merged = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Topology three = Topology.initial(List.of(NODE1, NODE2, NODE3));
    private final Topology four = three.join(NODE4);
    private Future<Void> merging = Future.succeededFuture();
    private Future<Void> saving = Future.succeededFuture();
    private Future<Void> inheriting = Future.succeededFuture();
    private final Differences.Ports stillComputing =
            new Differences.Ports("node4", (node, buckets) -> Future.succeededFuture(), null, 0);
    private Retention retention = Retention.FOR_EVER;
    private int renewals;

    private record Call(Member source, TransferRequest request, String cursor, Promise<TransferPage> promise) {}

    private RangeTransfer transferOf(Topology settled) {
        return transferOf(settled, 2);
    }

    private RangeTransfer transferOf(Topology settled, int w) {
        return new RangeTransfer(
                new BackgroundContext(
                        new ReplicationSettings(
                                "node4",
                                ConflictPolicy.LWW,
                                RepairMode.ASYNC,
                                1_000,
                                100,
                                () -> Long.MAX_VALUE,
                                retention),
                        new ReplicationPorts(null, time.clock(), time.scheduler(), null),
                        tasks,
                        new Scope(time.scheduler())),
                new QuorumSpec(3, w, 2),
                settled,
                readGate,
                new RangeTransfer.Ports(
                        topology -> {
                            saved.add(topology);
                            return saving;
                        },
                        (source, request, cursor) -> {
                            Call call = new Call(source, request, cursor, Promise.promise());
                            calls.add(call);
                            return call.promise().future();
                        },
                        records -> {
                            merged.addAll(records);
                            return merging;
                        },
                        source -> inheriting,
                        node -> Future.succeededFuture(false),
                        () -> renewals++,
                        new Backoff(100, 400, () -> 0),
                        new TransferEvents(events),
                        source -> stillComputing,
                        new CopyPositionsFile(
                                CopyPositions.NONE, positions -> Future.succeededFuture(), time.scheduler()),
                        new CopyPace(time.clock(), () -> 0)));
    }

    private static Ring ring(Topology topology) {
        return Rings.of(topology.epoch(), topology.memberIds(), VNODES);
    }

    /** A joiner, alone so far, that was just taken in. */
    private RangeTransfer joining() {
        Topology alone = Topology.initial(List.of(NODE4));
        RangeTransfer transfer = transferOf(alone);
        transfer.start(alone, ring(alone));
        transfer.changed(four, ring(alone), ring(four));
        return transfer;
    }

    /** The one call to the source that waits. */
    private Call call(String source) {
        return calls.stream()
                .filter(call -> call.source().id().equals(source)
                        && !call.promise().future().isComplete())
                .findFirst()
                .orElseThrow(() -> new AssertionError("No call to " + source + " waits"));
    }

    private void end(String source, Record... records) {
        call(source).promise().complete(new TransferPage(List.of(records), null, records.length, State.WHOLE));
    }

    @Test
    void a_joiner_answers_nothing_until_all_sources_but_w_minus_1_gave_all() {
        RangeTransfer transfer = joining();
        assertThat(transfer).isNotNull();
        assertThat(events).containsExactly("started [node1, node2, node3] needed 2");
        assertThat(readGate.refusal("any")).isPresent();
        end("node1", RECORD);
        assertThat(readGate.isClosed()).isTrue();
        end("node3");
        assertThat(readGate.isClosed()).isFalse();
        assertThat(readGate.refusal("any")).isEmpty();
        assertThat(merged).containsExactly(RECORD);
        assertThat(saved).containsExactly(four);
        assertThat(events).endsWith("finished 1");
    }

    @Test
    void transfer_makes_progress_while_digests_are_computed() {
        joining();

        call("node1").promise().complete(TransferPage.of(new TransferOffer("a", State.RECEIVING, 5_000, true)));
        time.advance(1_100);

        assertThat(tasks.all.get(0).progress).hasSizeGreaterThan(1);
    }

    @Test
    void transfer_is_a_task_that_waits_for_the_rate_limit_and_ends_with_its_run() {
        Promise<Void> allowed = Promise.promise();
        tasks.permit = allowed::future;
        RangeTransfer transfer = joining();
        call("node1").promise().complete(new TransferPage(List.of(RECORD), "a/0-1", 0, null));
        assertThat(calls).hasSize(3);
        allowed.complete();
        assertThat(calls).hasSize(4);

        Topology five = four.join(NODE5);
        transfer.changed(five, ring(four), ring(five));
        assertThat(tasks.all).extracting(task -> task.hasEnded).containsExactly(true, false);
        assertThat(tasks.all.get(0).bytes).isEqualTo(RECORD.line().length);
        assertThat(tasks.all.get(0).progress).as("without an offer").containsExactly(Double.NaN);
        call("node1").promise().fail("stopped");
        call("node2").promise().fail("stopped");
        List.of("node1", "node2", "node5").forEach(this::end);

        assertThat(tasks.all).allMatch(task -> task.hasEnded && task.kind == TaskKind.TRANSFER);
        assertThat(tasks.all.get(1).progress).hasSize(3).isSorted().allMatch(share -> share > 0 && share < 1);
    }

    private void endLacking(String source) {
        call(source).promise().complete(new TransferPage(List.of(), null, 0, State.RECEIVING));
    }

    @Test
    void a_source_that_lacks_something_counts_when_it_has_it() {
        joining();
        end("node1");
        endLacking("node2");
        assertThat(readGate.isClosed()).isTrue();
        assertThat(events).endsWith("failed node2");
        time.advance(100);
        end("node2", RECORD);
        assertThat(readGate.isClosed()).isFalse();
        assertThat(merged).containsExactly(RECORD);
    }

    @Test
    void sources_that_lack_something_are_not_waited_for_when_nobody_else_is_silent() {
        joining();
        endLacking("node1");
        end("node2");
        assertThat(readGate.isClosed()).isTrue();
        endLacking("node3");
        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void a_node_that_lost_its_data_is_known_by_it_until_it_has_received_them_anew() {
        RangeTransfer transfer = transferOf(four);
        transfer.start(four, ring(four));
        assertThat(readGate.stateSince(4)).isEqualTo(State.WHOLE);
        transfer.lost();
        assertThat(readGate.stateSince(0)).isEqualTo(State.RECEIVING);
        end("node1");
        end("node2");
        end("node3");
        assertThat(readGate.stateSince(4)).isEqualTo(State.WHOLE);
    }

    @Test
    void a_rebuild_brings_the_writes_of_a_majority_although_w_is_higher() {
        retention = new Retention(100_000, 1_000, 100, 0);
        RangeTransfer transfer = transferOf(four, 3);
        transfer.start(four, ring(four));

        transfer.lost();

        assertThat(events).containsExactly("started [node1, node2, node3] needed 3");
    }

    @Test
    void a_source_counts_only_once_its_purge_horizon_is_on_disk() {
        joining();
        end("node1");
        inheriting = Future.failedFuture("The disk is full");
        end("node2");
        assertThat(readGate.isClosed()).isTrue();

        inheriting = Future.succeededFuture();
        time.advance(100);
        end("node2");

        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void nothing_is_purged_while_a_restart_would_ask_a_node_that_has_left() {
        retention = new Retention(100_000, 1_000, 100, 0);
        RangeTransfer transfer = transferOf(four);
        transfer.start(four, ring(four));
        Topology left = four.leave("node1");
        transfer.changed(left, ring(four), ring(left));
        saving = Future.failedFuture("The disk is full");
        List.of("node1", "node2", "node3").forEach(this::end);
        assertThat(readGate.isClosed()).isFalse();
        assertThat(transfer.allowsPurge()).isFalse();
        assertThat(transfer.isAtRest(source -> true)).isFalse();

        saving = Future.succeededFuture();
        transfer.tick();

        assertThat(transfer.allowsPurge()).isTrue();
    }

    @Test
    void a_node_that_lost_its_data_asks_one_that_has_left_only_if_a_member_lacks_something() {
        retention = new Retention(100_000, 1_000, 100, 0);
        Topology left = four.leave("node1");
        RangeTransfer transfer = transferOf(left);
        transfer.start(left, ring(left));
        transfer.lost();
        Topology later = left.leave("node2").join(NODE5);
        transfer.changed(later, ring(left), ring(later));
        calls.removeIf(call -> call.request().members().contains("node2"));
        end("node3");
        assertThat(transfer.awaited()).containsExactly("node5");
        end("node5");
        end("node3");
        assertThat(transfer.awaited()).containsExactly("node5");
        assertThat(calls).noneMatch(call -> call.source().id().equals("node2"));

        endLacking("node5");

        assertThat(call("node2").cursor()).isNull();
    }

    @Test
    void a_joiner_that_receives_holds_what_it_was_given_before_it_came() {
        joining();
        long before = Topology.initial(List.of(NODE4)).epoch();
        assertThat(readGate.stateSince(before)).isEqualTo(State.WHOLE);
        assertThat(readGate.stateSince(before + 1)).isEqualTo(State.GAINING);
    }

    @Test
    void to_a_joiner_sources_count_that_hold_what_all_changes_before_it_gave_them() {
        joining();
        assertThat(call("node1").request().since()).isEqualTo(four.epoch() - 1);
    }

    @Test
    void to_a_member_sources_count_that_held_all_when_it_last_did() {
        RangeTransfer transfer = transferOf(four);
        transfer.start(four, ring(four));
        Topology left = four.leave("node1");
        transfer.changed(left, ring(four), ring(left));
        assertThat(call("node2").request().since()).isEqualTo(four.epoch());
    }

    @Test
    void what_was_handed_on_before_it_was_received_is_lacking_for_good() {
        RangeTransfer transfer = transferOf(four);
        transfer.start(four, ring(four));
        Topology left = four.leave("node3");
        transfer.changed(left, ring(four), ring(left));
        Topology came = left.join(new Member("node5", "localhost:5"));
        transfer.changed(came, ring(left), ring(came));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.WHOLE);
        assertThat(readGate.stateSince(left.epoch())).isEqualTo(State.GAINING);
        // Those of the run that the second change ended are among them.
        List.copyOf(calls).forEach(call -> call.promise().complete(new TransferPage(List.of(), null, 0, State.WHOLE)));

        assertThat(readGate.isClosed()).isFalse();
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.WHOLE);
        assertThat(readGate.stateSince(left.epoch())).isEqualTo(State.PASSED_OVER);
        assertThat(readGate.stateSince(came.epoch())).isEqualTo(State.WHOLE);
    }

    @Test
    void after_a_restart_all_that_may_have_been_handed_on_is_lacking() {
        Topology left = four.leave("node3");
        Topology came = left.join(new Member("node5", "localhost:5"));
        transferOf(came).start(came, ring(came));

        assertThat(readGate.stateSince(left.epoch())).isEqualTo(State.PASSED_OVER);
        assertThat(readGate.stateSince(came.epoch())).isEqualTo(State.WHOLE);
    }

    @Test
    void a_source_that_handed_something_on_unreceived_counts_for_nothing_and_is_not_asked_again() {
        joining();
        call("node1").promise().complete(new TransferPage(List.of(), null, 0, State.PASSED_OVER));
        end("node2");
        assertThat(readGate.isClosed())
                .as("node3 may be the only one that has it")
                .isTrue();
        time.advance(60_000);
        assertThat(calls).filteredOn(call -> call.source().id().equals("node1")).hasSize(1);

        end("node3");

        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void the_remaining_source_is_asked_on_in_the_background() {
        joining();
        end("node1");
        end("node2");
        call("node3").promise().fail("down");
        time.advance(500);
        end("node3", RECORD);
        assertThat(merged).containsExactly(RECORD);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void the_next_page_is_asked_for_when_the_last_one_is_on_disk() {
        Promise<Void> durable = Promise.promise();
        merging = durable.future();
        joining();
        call("node1").promise().complete(new TransferPage(List.of(RECORD), "0-1", 0, null));
        assertThat(calls).hasSize(3);
        durable.complete();
        assertThat(calls).hasSize(4);
        assertThat(call("node1").cursor()).isEqualTo("0-1");
    }

    @Test
    void a_page_that_was_cut_or_refused_is_asked_for_again_and_counts_once() {
        joining();
        call("node1").promise().complete(new TransferPage(List.of(RECORD), "a/0-1", 0, null));
        call("node1").promise().fail("reset");
        time.advance(10_000);
        merging = Future.failedFuture("disk full");
        call("node1").promise().complete(new TransferPage(List.of(RECORD), "a/0-2", 0, null));
        merging = Future.succeededFuture();
        time.advance(10_000);

        assertThat(call("node1").cursor()).isEqualTo("a/0-1");
        call("node1").promise().complete(new TransferPage(List.of(RECORD), null, 2, State.WHOLE));
        end("node2");
        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void failures_are_forgiven_while_pages_come() {
        joining();
        for (int page = 1; page < 70; page++) {
            call("node1").promise().complete(new TransferPage(List.of(RECORD), "a/0-" + page, 0, null));
            call("node1").promise().fail("reset");
            time.advance(100);
            assertThat(call("node1").promise().future().isComplete())
                    .as("still in the backoff")
                    .isFalse();
        }
    }

    @Test
    void a_source_that_fails_is_asked_for_the_same_page_after_a_backoff() {
        joining();
        call("node1").promise().complete(new TransferPage(List.of(RECORD), "0-1", 0, null));
        call("node1").promise().fail("reset");
        assertThat(calls).hasSize(4);
        time.advance(100);
        assertThat(call("node1").cursor()).isEqualTo("0-1");
    }

    @Test
    void records_that_were_refused_or_got_lost_do_not_count_as_received() {
        joining();
        merging = Future.failedFuture("disk full");
        end("node1", RECORD);
        merging = Future.succeededFuture();
        call("node2").promise().complete(new TransferPage(List.of(RECORD), null, 2, State.WHOLE));
        assertThat(events).endsWith("failed node1", "failed node2");
        assertThat(readGate.isClosed()).isTrue();
    }

    @Test
    void another_change_in_the_middle_starts_again_from_the_same_baseline() {
        RangeTransfer transfer = joining();
        Call late = call("node1");
        end("node2");
        Topology five = four.join(NODE5);
        transfer.changed(five, ring(four), ring(five));
        late.promise().complete(new TransferPage(List.of(RECORD), null, 1, State.WHOLE));
        assertThat(merged).isEmpty();
        assertThat(events).endsWith("started [node1, node2, node3, node5] needed 3");
        end("node1");
        end("node2");
        assertThat(readGate.isClosed()).isTrue();
        end("node5");
        assertThat(readGate.isClosed()).isFalse();
        assertThat(saved).containsExactly(five);
    }

    @Test
    void a_member_that_leaves_while_a_joiner_receives_is_asked_on() {
        RangeTransfer transfer = joining();
        calls.clear();
        Topology left = four.leave("node2");
        transfer.changed(left, ring(four), ring(left));
        assertThat(events).endsWith("started [node1, node2, node3] needed 2");
        end("node1");
        assertThat(readGate.isClosed()).isTrue();
        end("node2", RECORD);
        assertThat(readGate.isClosed()).isFalse();
        assertThat(merged).containsExactly(RECORD);
    }

    @Test
    void a_node_that_lost_its_data_asks_all_and_those_too_that_leave_meanwhile() {
        RangeTransfer transfer = transferOf(four);
        transfer.start(four, ring(four));
        transfer.lost();
        assertThat(events).containsExactly("started [node1, node2, node3] needed 3");
        calls.clear();
        Topology left = four.leave("node2");
        transfer.changed(left, ring(four), ring(left));
        assertThat(events).endsWith("started [node1, node2, node3] needed 3");
        end("node1");
        end("node3");
        assertThat(readGate.isClosed()).isTrue();
        end("node2", RECORD);
        assertThat(readGate.isClosed()).isFalse();
        assertThat(saved).endsWith(left);
    }

    /** A node on a new disk, which knows nothing of the time when the others lost a member. */
    private void startedAnewAfterNode3Left(int w) {
        Topology founded = Topology.initial(List.of(NODE1, NODE2, NODE3, NODE4));
        RangeTransfer transfer = transferOf(founded, w);
        transfer.start(founded, ring(founded));
        transfer.lost();
        calls.clear();
        Topology left = founded.leave("node3");
        transfer.changed(left, ring(founded), ring(left));
        assertThat(events).endsWith("started [node1, node2, node3] needed 3");
    }

    @Test
    void a_node_that_lost_its_data_waits_for_no_silent_leaver_when_the_members_hold_all_that_it_had() {
        startedAnewAfterNode3Left(2);
        call("node3").promise().fail("stopped");
        end("node1");
        end("node2");
        assertThat(readGate.isClosed())
                .as("they may have received it after they were asked")
                .isTrue();
        assertThat(call("node1").request().since()).isEqualTo(2);
        end("node1", RECORD);
        endLacking("node2");
        assertThat(readGate.isClosed())
                .as("node2 may be the one that takes it over")
                .isTrue();
        time.advance(100);
        end("node2");

        assertThat(readGate.isClosed()).isFalse();
        assertThat(merged).containsExactly(RECORD);
        assertThat(events).endsWith("finished 1");
        assertThat(call("node3")).as("is asked on in the background").isNotNull();
    }

    @Test
    void the_members_are_asked_once_while_a_leaver_gives_what_it_has() {
        startedAnewAfterNode3Left(2);
        end("node1");
        end("node2");
        assertThat(calls).hasSize(3);
        end("node3");
        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void only_the_leaver_may_have_what_one_replica_acknowledged() {
        startedAnewAfterNode3Left(1);
        end("node1");
        end("node2");
        call("node3").promise().fail("stopped");
        assertThat(calls).hasSize(3);
        time.advance(100);
        assertThat(readGate.isClosed()).isTrue();
        end("node3", RECORD);
        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void a_node_that_hears_of_its_loss_before_it_hears_of_the_members_asks_all_of_them() {
        Topology alone = Topology.initial(List.of(NODE4));
        RangeTransfer transfer = settledIn(alone);
        transfer.lost();
        assertThat(calls).isEmpty();
        assertThat(readGate.isClosed()).isFalse();

        transfer.changed(four, ring(alone), ring(four));

        assertThat(events).containsExactly("started [node1, node2, node3] needed 3");
    }

    @Test
    void a_loss_that_a_node_alone_heard_of_outlasts_its_restart() {
        Topology alone = Topology.initial(List.of(NODE4));
        RangeTransfer transfer = settledIn(alone);
        transfer.lost();
        transfer.save();
        Topology onDisk = saved.get(saved.size() - 1);

        RangeTransfer restarted = transferOf(onDisk);
        restarted.start(alone, ring(alone));
        restarted.changed(four, ring(alone), ring(four));

        assertThat(events).containsExactly("started [node1, node2, node3] needed 3");
    }

    @Test
    void who_stays_takes_over_all_when_nobody_takes_the_place_of_a_leaver_and_answers_meanwhile() {
        Topology cluster = Topology.initial(List.of(NODE1, NODE2, NODE4));
        RangeTransfer transfer = settledIn(cluster);
        Topology left = cluster.leave("node1");

        transfer.changed(left, ring(cluster), ring(left));

        assertThat(events).containsExactly("started [node1, node2] needed 1");
        assertThat(call("node2").request().held().ids()).isEmpty();
        assertThat(readGate.refusal("any")).isEmpty();
        assertThat(readGate.stateSince(left.epoch())).isEqualTo(State.GAINING);
        assertThat(saved).isEmpty();
        end("node2", RECORD);
        assertThat(merged).containsExactly(RECORD);
        assertThat(readGate.stateSince(left.epoch())).isEqualTo(State.WHOLE);
        assertThat(saved).containsExactly(left);
    }

    @Test
    void a_change_that_moves_no_key_does_not_start_again() {
        RangeTransfer transfer = joining();
        Topology moved = four.move(new Member("node1", "localhost:9"));
        transfer.changed(moved, ring(four), ring(moved));
        assertThat(calls).hasSize(3);
        call("node1").promise().fail("gone");
        time.advance(100);
        assertThat(call("node1").source().address()).isEqualTo("localhost:9");
    }

    @Test
    void a_member_that_gains_nothing_is_settled_at_once() {
        RangeTransfer transfer = transferOf(four);
        Topology five = four.join(NODE5);
        transfer.changed(five, ring(four), ring(five));
        assertThat(readGate.isClosed()).isFalse();
        assertThat(calls).isEmpty();
        assertThat(saved).containsExactly(five);
        assertThat(renewals).isZero();
    }

    /** It may have written some of the keys before, and have removed them since. */
    @Test
    void a_member_that_gains_keys_writes_them_as_another_actor() {
        Topology five = four.join(NODE5);
        RangeTransfer transfer = transferOf(five);
        Topology left = five.leave("node5");
        transfer.changed(left, ring(five), ring(left));
        assertThat(renewals).isOne();
    }

    @Test
    void who_came_and_left_while_a_joiner_was_cut_off_is_asked_too() {
        RangeTransfer transfer = joining();
        Topology later = four.join(NODE5).leave("node5");
        transfer.changed(later, ring(four), ring(later));
        assertThat(events).endsWith("started [node1, node2, node3, node5] needed 3");
    }

    @Test
    void after_a_leave_only_the_gained_keys_are_not_answered_and_the_leaver_is_asked_too() {
        Topology five = four.join(NODE5);
        RangeTransfer transfer = transferOf(five);
        Topology left = five.leave("node5");
        String kept = Keys.withReplicas(ring(five), "node4", "node1", "node2");
        String gained = Keys.withReplicas(ring(five), "node5", "node1", "node2");
        transfer.changed(left, ring(five), ring(left));
        assertThat(events).containsExactly("started [node1, node2, node3, node5] needed 3");
        assertThat(call("node5").request().held().ids()).containsExactly("node1", "node2", "node3", "node4", "node5");
        assertThat(readGate.refusal(kept)).isEmpty();
        assertThat(readGate.refusal(gained)).isPresent();
    }

    @Test
    void a_leaver_that_never_answers_again_is_given_up_in_the_end() {
        Topology five = four.join(NODE5);
        RangeTransfer transfer = transferOf(five);
        Topology left = five.leave("node5").leave("node3");
        transfer.changed(left, ring(five), ring(left));
        end("node1");
        end("node2");
        for (int i = 0; i < 60; i++) {
            call("node5").promise().fail("dead");
            time.advance(400);
        }
        assertThat(events).contains("given up node5");
        assertThat(readGate.isClosed()).isTrue();
        end("node3");
        assertThat(readGate.isClosed()).isFalse();
    }

    @Test
    void a_restart_takes_up_what_was_interrupted() {
        RangeTransfer transfer = transferOf(Topology.initial(List.of(NODE4)));
        transfer.start(four, ring(four));
        assertThat(readGate.isClosed()).isTrue();
        end("node1", RECORD);
        end("node2", RECORD);
        assertThat(readGate.isClosed()).isFalse();
        assertThat(saved).containsExactly(four);
    }

    @Test
    void a_restart_without_a_change_asks_nobody() {
        transferOf(four).start(four, ring(four));
        assertThat(readGate.isClosed()).isFalse();
        assertThat(calls).isEmpty();
        assertThat(saved).isEmpty();
    }

    @Test
    void a_node_that_left_holds_no_range_and_asks_nobody() {
        RangeTransfer transfer = joining();
        calls.clear();
        Topology left = four.leave("node4");
        transfer.changed(left, ring(four), ring(left));
        assertThat(readGate.isClosed()).isFalse();
        assertThat(calls).isEmpty();
    }

    private RangeTransfer settledIn(Topology topology) {
        RangeTransfer transfer = transferOf(topology);
        transfer.start(topology, ring(topology));
        return transfer;
    }

    @Test
    void one_that_left_with_all_its_ranges_says_so_and_remembers_it() {
        Topology left = four.leave("node4");
        settledIn(four).changed(left, ring(four), ring(left));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.WHOLE);
        assertThat(saved).containsExactly(left);
        Topology later = left.leave("node3");
        transferOf(left).start(later, ring(later));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.WHOLE);
    }

    @Test
    void one_that_lost_its_data_and_was_let_go_counts_for_nothing_also_after_a_restart() {
        RangeTransfer transfer = settledIn(four);
        transfer.lost();
        transfer.save();
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.RECEIVING);
        Topology left = four.leave("node4");
        transfer.changed(left, ring(four), ring(left));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.PASSED_OVER);
        Topology onDisk = saved.get(saved.size() - 1);
        assertThat(onDisk.knows("node4")).isFalse();
    }

    @Test
    void one_that_restarts_without_its_data_after_it_was_let_go_counts_for_nothing() {
        Topology left = four.leave("node4");
        transferOf(four.without("node4")).start(left, ring(left));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.PASSED_OVER);
        assertThat(calls).isEmpty();
    }

    @Test
    void one_that_left_before_it_had_received_what_another_left_to_it_counts_for_nothing() {
        RangeTransfer transfer = settledIn(four);
        Topology one = four.leave("node3");
        transfer.changed(one, ring(four), ring(one));
        Topology two = one.leave("node4");
        transfer.changed(two, ring(one), ring(two));
        assertThat(readGate.stateSince(one.epoch())).isEqualTo(State.PASSED_OVER);
        assertThat(readGate.stateSince(four.epoch()))
                .as("of what it had before")
                .isEqualTo(State.WHOLE);
        assertThat(saved).singleElement().matches(onDisk -> !onDisk.knows("node4"));
    }

    @Test
    void one_that_hears_of_two_leaves_at_once_its_own_the_later_counts_for_nothing() {
        Topology two = four.leave("node3").leave("node4");
        settledIn(four).changed(two, ring(four), ring(two));
        assertThat(readGate.stateSince(two.epoch() - 1)).isEqualTo(State.PASSED_OVER);
    }

    @Test
    void one_that_hears_of_two_leaves_at_once_its_own_the_first_holds_all_that_it_was_given() {
        Topology two = four.leave("node4").leave("node3");
        settledIn(four).changed(two, ring(four), ring(two));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.WHOLE);
    }

    @Test
    void one_that_came_and_left_before_it_had_received_anything_counts_for_nothing() {
        RangeTransfer transfer = joining();
        Topology left = four.leave("node4");
        transfer.changed(left, ring(four), ring(left));
        assertThat(readGate.stateSince(four.epoch())).isEqualTo(State.PASSED_OVER);
    }

    @Test
    void one_that_was_let_go_lacking_and_comes_back_asks_for_everything() {
        RangeTransfer transfer = settledIn(four);
        transfer.lost();
        Topology left = four.leave("node4");
        transfer.changed(left, ring(four), ring(left));
        calls.clear();
        Topology back = left.join(NODE4);
        transfer.changed(back, ring(left), ring(back));
        assertThat(calls)
                .hasSize(3)
                .allMatch(call -> call.request().held().ids().isEmpty());
        assertThat(readGate.isClosed()).isTrue();
    }

    @Test
    void a_lone_node_that_lost_records_settles_for_the_nodes_that_join_it() {
        Topology alone = Topology.initial(List.of(NODE4));
        RangeTransfer transfer = transferOf(alone);
        transfer.start(alone, ring(alone));
        transfer.lost();
        assertThat(transfer.isSettled()).isFalse();

        transfer.changed(alone.apply(NODE5), ring(alone), ring(alone));

        assertThat(transfer.isSettled()).isTrue();
    }

    @Test
    void a_next_replica_without_its_settled_list_says_that_it_waits_and_receives_once_the_move_has_ended() {
        Topology moving = Topologies.moving(four, four.ringMembers(), Rings.DEFAULT_QUORUM);
        RangeTransfer transfer = transferOf(moving.leave(NODE4.id()));

        transfer.start(moving, ring(four));
        assertThat(transfer.awaitsEndOfMove()).isTrue();
        assertThat(readGate.holdsNothing()).isTrue();
        assertThat(calls).isEmpty();

        transfer.changed(Topologies.withMoveCancelled(moving), ring(four), ring(four));
        assertThat(transfer.awaitsEndOfMove()).isFalse();
        assertThat(calls).hasSize(3);
    }

    @Test
    void a_source_that_responds_only_after_n_was_lowered_delivers_nothing() {
        RangeTransfer transfer = joining();
        end("node1");
        end("node3");
        Topology moving = Topologies.moving(four, four.ringMembers(), QuorumSpec.majoritiesOf(2));
        transfer.changed(moving, ring(four), ring(four));
        Topology switched = Topologies.switched(moving);
        transfer.changed(switched, ring(four), new Placement(2, VNODES).ring(switched.epoch(), switched.ringMembers()));

        end("node2", RECORD);

        assertThat(merged).isEmpty();
    }

    @Test
    void after_a_switch_a_node_trusts_its_keys_only_if_it_had_the_move_with_its_data() {
        Topology moving = Topologies.moving(four, four.ringMembers(), Rings.DEFAULT_QUORUM);

        transferOf(moving).start(Topologies.switched(moving), ring(four));
        assertThat(readGate.isClosed()).isFalse();

        transferOf(four).start(Topologies.switched(moving), ring(four));
        assertThat(readGate.holdsNothing()).isTrue();
    }
}
