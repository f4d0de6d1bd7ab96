package io.kvorum.replication.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.replication.trust.CheckPolicy;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.testing.SeededEntropy;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IncarnationMonitorTest {
    private static final String OTHER = "1-4-00000000000000aa";
    private static final Placement PLACEMENT = new Placement(3, 8);

    private final SeededEntropy entropy = new SeededEntropy(1);
    private final Incarnations earlier = Incarnations.of(Incarnation.first(entropy));
    private final Incarnations started = earlier.startedAgain(entropy);
    private final ReadGate readGate = new ReadGate("node1");
    private final List<Incarnations> published = new ArrayList<>();
    private final List<Promise<Void>> saves = new ArrayList<>();
    private final List<String> heardOf = new ArrayList<>();
    private final List<Incarnation> behind = new ArrayList<>();
    private final List<Promise<Void>> lossSaves = new ArrayList<>();
    private Incarnations onDisk;
    private Ring ring;

    private final class Disk implements IncarnationMonitor.Store {
        @Override
        public Future<Void> save(Incarnations incarnations) {
            saves.add(Promise.promise());
            return saves.get(saves.size() - 1).future().onSuccess(saved -> onDisk = incarnations);
        }

        @Override
        public Future<Void> saveLoss() {
            lossSaves.add(Promise.promise());
            return lossSaves.get(lossSaves.size() - 1).future();
        }

        @Override
        public void publish(Incarnations incarnations) {
            published.add(incarnations);
        }

        @Override
        public void heardOfStart(String node) {
            heardOf.add(node);
        }
    }

    private static Topology members(int count) {
        return Topology.initial(IntStream.rangeClosed(1, count)
                .mapToObj(i -> new Member("node" + i, "localhost:" + (8080 + i)))
                .toList());
    }

    private IncarnationMonitor watch(int members, Incarnations incarnations, boolean lostRecords) {
        return watch(members, 2, incarnations, lostRecords);
    }

    private IncarnationMonitor watch(int members, int w, Incarnations incarnations, boolean lostRecords) {
        onDisk = incarnations;
        IncarnationMonitor watch = new IncarnationMonitor(
                "node1",
                members(members),
                incarnations,
                new QuorumSpec(Math.max(3, w), w, 2),
                new Disk(),
                entropy,
                readGate,
                behind::add);
        watch.start(lostRecords);
        return watch;
    }

    private boolean answersReads() {
        return readGate.refusal("key").isEmpty();
    }

    @Test
    void lone_node_answers_reads_at_once() {
        watch(1, started, false);
        assertThat(answersReads()).isTrue();
    }

    @Test
    void node_answers_no_reads_before_a_member_that_knew_it_finds_nothing_wrong() {
        IncarnationMonitor watch = watch(7, started, false);
        assertThat(answersReads()).isFalse();

        watch.hear("node2", OTHER, earlier.ownText());

        assertThat(answersReads()).isTrue();
        assertThat(behind).isEmpty();
    }

    @Test
    void new_node_answers_reads_once_so_many_members_never_knew_it() {
        IncarnationMonitor watch = watch(5, earlier, false);

        watch.hear("node2", OTHER, null);
        watch.hear("node3", OTHER, null);
        watch.hear("node3", OTHER, null);
        watch.hear("stranger", OTHER, null);
        assertThat(answersReads()).isFalse();
        watch.hear("node4", OTHER, null);

        assertThat(answersReads()).isTrue();
    }

    @Test
    void disks_that_may_be_lost_together_are_not_enough_witnesses() {
        IncarnationMonitor watch = watch(3, 3, earlier, false);

        watch.hear("node2", OTHER, null);
        assertThat(answersReads()).as("node2 may have lost its disk too").isFalse();
        watch.hear("node3", OTHER, null);

        assertThat(answersReads()).isTrue();
    }

    @Test
    void files_are_checked_for_a_newer_member_until_an_older_one_vouches_for_them() {
        List<String> checks = new ArrayList<>();
        IncarnationMonitor watch = needingMajority(3, checks);

        watch.hear("node4", OTHER, null);
        saves.get(0).complete();
        assertThat(checks).containsExactly("begun");
        assertThat(published).last().matches(Incarnations::isQuarantined);

        vouch(watch, "node2", members(3));
        assertThat(answersReads()).isTrue();
        assertThat(behind).isEmpty();
    }

    private IncarnationMonitor needingMajority(int members, List<String> checks) {
        IncarnationMonitor watch = watch(members, started, false);
        ring = PLACEMENT.ring(1, members(members).ringMembers());
        watch.checkFiles(new CheckPolicy.EnoughVouchers(() -> ring), () -> checks.add("begun"));
        return watch;
    }

    private void vouch(IncarnationMonitor watch, String node, Topology itsList) {
        watch.hear(node, OTHER, earlier.ownText());
        watch.hearList(node, itsList.digest());
    }

    private void change(IncarnationMonitor watch, Topology list) {
        ring = PLACEMENT.ring(1, list.ringMembers());
        watch.changed(list, null, ring);
    }

    private static Topology joined(Topology list, int... numbers) {
        Topology grown = list;
        for (int number : numbers) {
            grown = grown.join(new Member("node" + number, "localhost:" + (8080 + number)));
        }
        return grown;
    }

    @Test
    void one_member_vouches_for_all_keys_if_every_member_is_a_replica() {
        IncarnationMonitor watch = needingMajority(5, new ArrayList<>());
        ring = new Placement(5, 8).ring(1, members(5).ringMembers());

        vouch(watch, "node2", members(5));

        assertThat(watch.isConfirmed()).isTrue();
    }

    @Test
    void replica_vouches_for_the_shared_ranges_until_the_files_turn_out_to_be_old() {
        IncarnationMonitor watch = needingMajority(8, new ArrayList<>());

        vouch(watch, "node2", members(8));

        assertThat(watch.isConfirmed()).isFalse();
        assertThat(readGate.held().ranges()).isEqualTo(ring.rangesOf("node1").within(ring.rangesOf("node2")));
        watch.hear("node3", OTHER, earlier.advanced().ownText());
        assertThatThrownBy(readGate::held).hasMessageContaining("cannot serve reads");
    }

    @Test
    void majority_is_counted_among_all_nodes_that_were_members_since_the_files() {
        List<String> checks = new ArrayList<>();
        IncarnationMonitor watch = needingMajority(4, checks);
        Topology later = joined(members(4), 5, 6).leave("node5").leave("node6");
        change(watch, later);

        vouch(watch, "node2", later);
        vouch(watch, "node3", later);

        assertThat(checks).containsExactly("begun");
        assertThatThrownBy(readGate::held).hasMessageContaining("cannot serve reads");
        vouch(watch, "node4", later);
        assertThat(watch.isConfirmed()).isTrue();
    }

    @Test
    void replica_cannot_vouch_for_any_range_after_a_departure_and_the_doubt_is_saved() {
        IncarnationMonitor watch = needingMajority(8, new ArrayList<>());
        Topology later = members(8).leave("node8");
        change(watch, later);

        vouch(watch, "node2", later);
        saves.get(0).complete();

        assertThatThrownBy(readGate::held).hasMessageContaining("cannot serve reads");
        assertThat(published).last().matches(Incarnations::isQuarantined);
    }

    @Test
    void last_of_the_old_members_cannot_vouch_alone_although_all_have_responded() {
        IncarnationMonitor watch = needingMajority(4, new ArrayList<>());
        Topology later = joined(members(4), 5, 6).leave("node3").leave("node4");
        change(watch, later);
        for (String newcomer : List.of("node5", "node6")) {
            watch.hear(newcomer, OTHER, null);
            watch.hearList(newcomer, later.digest());
        }

        vouch(watch, "node2", later);

        assertThat(watch.isConfirmed()).isFalse();
    }

    @Test
    void all_members_of_the_old_list_are_not_all_members() {
        IncarnationMonitor watch = needingMajority(3, new ArrayList<>());
        vouch(watch, "node2", members(12));
        vouch(watch, "node3", members(12));

        change(watch, members(12));

        assertThat(watch.isConfirmed()).isFalse();
    }

    @Test
    void member_that_never_knew_the_node_confirms_it_only_once_the_others_had_time_to_respond() {
        IncarnationMonitor watch = watch(3, started, false);
        Promise<Void> timeIsUp = Promise.promise();
        watch.awaitFirstResponses(timeIsUp.future());

        watch.hear("node2", OTHER, null);
        assertThat(answersReads()).isFalse();
        timeIsUp.complete();

        assertThat(answersReads()).isTrue();
    }

    @Test
    void voucher_counts_only_once_this_node_has_its_member_list() {
        List<String> checks = new ArrayList<>();
        IncarnationMonitor watch = needingMajority(3, checks);

        vouch(watch, "node2", members(5));
        watch.hear("node2", OTHER, started.ownText());
        assertThat(answersReads()).isFalse();
        change(watch, members(5));
        assertThat(watch.isConfirmed()).as("two of five").isFalse();
        vouch(watch, "node3", members(5));

        assertThat(answersReads()).isTrue();
        assertThat(checks).isEmpty();
    }

    @Test
    void files_are_checked_if_a_majority_responds_but_cannot_vouch() {
        List<String> checks = new ArrayList<>();
        IncarnationMonitor watch = needingMajority(4, checks);

        vouch(watch, "node2", members(4));
        watch.hear("node3", OTHER, null);
        assertThat(checks).containsExactly("begun");
        assertThat(watch.isConfirmed()).isFalse();
        watch.endQuarantine();

        assertThat(answersReads()).isTrue();
    }

    @Test
    void node_has_heard_all_only_once_the_last_member_has_spoken() {
        IncarnationMonitor watch = watch(3, started, false);

        watch.hear("node2", OTHER, earlier.ownText());
        assertThat(watch.hasHeardAll()).isFalse();
        watch.hear("node3", OTHER, null);

        assertThat(watch.hasHeardAll()).isTrue();
    }

    @Test
    void member_that_has_only_just_heard_of_this_start_is_no_witness() {
        IncarnationMonitor watch = watch(5, started, false);

        watch.hear("node2", OTHER, started.ownText());

        assertThat(answersReads()).isFalse();
    }

    @Test
    void node_that_is_behind_takes_a_new_life_and_forgets_that_it_held_anything() {
        IncarnationMonitor watch = watch(3, earlier, false);

        Future<Void> heard = watch.hear("node2", OTHER, started.ownText());

        assertThat(behind).containsExactly(started.own());
        assertThat(watch.incarnations().own().follows(started.own())).isTrue();
        assertThat(published.get(published.size() - 1)).isEqualTo(watch.incarnations());
        assertThat(heard.isComplete()).isFalse();
    }

    @Test
    void new_life_is_written_only_after_the_loss_is_so_that_no_crash_hides_it() {
        IncarnationMonitor watch = watch(3, earlier, false);
        Future<Void> heard = watch.hear("node2", null, started.ownText());
        assertThat(saves).isEmpty();

        lossSaves.get(0).complete();
        assertThat(saves).hasSize(1);
        saves.get(0).complete();

        assertThat(heard.succeeded()).isTrue();
    }

    @Test
    void no_life_is_written_while_the_disk_does_not_take_the_loss() {
        IncarnationMonitor watch = watch(3, earlier, false);
        Future<Void> heard = watch.hear("node2", null, started.ownText());
        lossSaves.get(0).fail("disk full");
        assertThat(saves).isEmpty();
        assertThat(heard.succeeded()).as("nobody waits for the disk").isTrue();

        watch.hear("node3", OTHER, null);
        lossSaves.get(1).fail("disk full");
        assertThat(saves).isEmpty();
        watch.saveLossAgain();
        lossSaves.get(2).complete();
        saves.get(0).complete();

        assertThat(onDisk).isEqualTo(watch.incarnations());
        watch.saveLossAgain();
        assertThat(lossSaves).as("it is on disk").hasSize(3);
    }

    @Test
    void node_that_stops_before_its_loss_is_on_disk_hears_of_it_again() {
        IncarnationMonitor watch = watch(3, earlier, false);
        watch.hear("node2", null, started.ownText());
        lossSaves.get(0).fail("disk full");
        watch.hear("node3", OTHER, null);
        List.copyOf(saves).forEach(Promise::tryComplete);
        behind.clear();

        IncarnationMonitor restarted = watch(3, onDisk.startedAgain(entropy), false);
        restarted.hear("node2", OTHER, watch.incarnations().ownText());

        assertThat(behind).containsExactly(watch.incarnations().own());
    }

    @Test
    void second_loss_is_written_before_the_life_that_follows_from_it() {
        IncarnationMonitor watch = watch(3, earlier, false);
        watch.hear("node2", null, started.ownText());
        Incarnations first = watch.incarnations();
        watch.hear("node3", null, first.startedAgain(entropy).ownText());

        lossSaves.get(0).complete();
        saves.get(0).complete();

        assertThat(onDisk).isEqualTo(first);
        assertThat(lossSaves).hasSize(2);
        assertThat(saves).hasSize(1);
    }

    @Test
    void node_whose_recovery_left_records_out_is_behind_from_the_start() {
        IncarnationMonitor watch = watch(3, started, true);

        assertThat(behind).containsExactly(started.own());
        assertThat(watch.incarnations().own().generation()).isEqualTo(2);
    }

    @Test
    void life_of_another_node_is_on_disk_before_its_call_counts() {
        IncarnationMonitor watch = watch(3, started, false);

        Future<Void> first = watch.hear("node2", OTHER, earlier.ownText());
        Future<Void> second = watch.hear("node3", OTHER, earlier.ownText());
        assertThat(watch.incarnations().knownText("node3")).isEqualTo(OTHER);
        assertThat(saves).hasSize(1);
        saves.get(0).complete();
        assertThat(first.succeeded()).isTrue();
        assertThat(second.isComplete()).isFalse();
        saves.get(1).complete();

        assertThat(second.succeeded()).isTrue();
    }

    @Test
    void each_start_of_another_node_is_told_once() {
        IncarnationMonitor watch = watch(3, started, false);
        Incarnation first = Incarnation.first(entropy);
        Incarnation second = Incarnations.of(first).startedAgain(entropy).own();

        for (Incarnation incarnation : List.of(first, first, second, first, second)) {
            watch.hear("node2", incarnation.toString(), null);
        }

        assertThat(heardOf).containsExactly("node2", "node2");
    }

    @Test
    void full_disk_keeps_nobody_waiting() {
        IncarnationMonitor watch = watch(3, started, false);

        Future<Void> heard = watch.hear("node2", OTHER, earlier.ownText());
        saves.get(0).fail("disk full");

        assertThat(heard.succeeded()).isTrue();
    }

    @Test
    void unreadable_lives_are_as_good_as_none() {
        IncarnationMonitor watch = watch(3, started, false);

        watch.hear("node2", "?", "?");

        assertThat(watch.incarnations().knownText("node2")).isNull();
        assertThat(behind).isEmpty();
        assertThat(answersReads()).as("one of two others never knew it").isTrue();
    }

    @Test
    void members_that_leave_are_waited_for_no_longer() {
        IncarnationMonitor watch = watch(3, started, false);
        assertThat(answersReads()).isFalse();

        watch.changed(members(1), null, null);

        assertThat(answersReads()).isTrue();
    }

    @Test
    void actor_is_kept_once_every_member_has_told_what_it_knew_and_knows_this_start() {
        IncarnationMonitor watch = watch(3, started, false);

        watch.hear("node2", OTHER, earlier.ownText());
        watch.hear("node2", OTHER, started.ownText());
        watch.hear("node3", OTHER, null);
        assertThat(answersReads()).as("one witness is enough for reads").isTrue();
        assertThat(watch.actor().isSettled())
                .as("node3 may not hear of this start before it is forgotten")
                .isFalse();
        watch.hear("node3", OTHER, started.ownText());

        assertThat(watch.actor().isSettled()).isTrue();
    }

    @Test
    void member_that_knows_this_start_and_never_told_what_it_knew_before_keeps_no_actor() {
        IncarnationMonitor watch = watch(2, started, false);

        watch.hear("node2", OTHER, started.ownText());

        assertThat(watch.actor().isSettled()).isFalse();
    }

    @Test
    void member_that_tells_what_cannot_be_read_keeps_no_actor() {
        IncarnationMonitor watch = watch(2, started, false);

        watch.hear("node2", OTHER, "?");
        watch.hear("node2", OTHER, started.ownText());

        assertThat(watch.actor().isSettled()).isFalse();
    }

    @Test
    void actor_waits_for_nobody_who_has_left() {
        IncarnationMonitor watch = watch(3, started, false);
        watch.hear("node2", OTHER, earlier.ownText());
        watch.hear("node2", OTHER, started.ownText());

        watch.changed(members(2), null, null);

        assertThat(watch.actor().isSettled()).isTrue();
    }

    @Test
    void actor_that_is_kept_or_new_stays_so_when_members_come() {
        IncarnationMonitor alone = watch(1, started, false);
        IncarnationMonitor renewed = watch(3, started, false);
        assertThat(alone.actor().isSettled()).isTrue();
        renewed.actor().renewed();

        alone.changed(members(3), null, null);
        renewed.changed(members(4), null, null);

        assertThat(alone.actor().isSettled()).isTrue();
        assertThat(renewed.actor().isSettled()).isTrue();
    }

    @Test
    void node_that_is_behind_has_a_new_actor_already() {
        IncarnationMonitor watch = watch(3, earlier, false);

        watch.hear("node2", OTHER, started.ownText());

        assertThat(watch.actor().isSettled()).isTrue();
    }

    @Test
    void new_node_is_acquainted_once_it_has_heard_from_anybody() {
        IncarnationMonitor watch = watch(5, earlier, false);
        assertThat(watch.hasCheckedMemberList()).isFalse();

        watch.hear("node2", OTHER, null);

        assertThat(watch.hasCheckedMemberList()).isTrue();
        assertThat(answersReads()).isFalse();
    }

    @Test
    void node_that_has_heard_from_others_before_it_was_restarted_is_acquainted() {
        Incarnations known = earlier.heard("node2", Incarnation.parse(OTHER)).startedAgain(entropy);
        assertThat(watch(5, known, false).hasCheckedMemberList()).isTrue();
    }

    @Test
    void node_that_heard_from_nobody_before_it_was_restarted_is_not_acquainted() {
        assertThat(watch(5, started, false).hasCheckedMemberList()).isFalse();
    }

    @Test
    void lone_node_needs_to_be_acquainted_with_nobody() {
        assertThat(watch(1, earlier, false).hasCheckedMemberList()).isTrue();
    }
}
