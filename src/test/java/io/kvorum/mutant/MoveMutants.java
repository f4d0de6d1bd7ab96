package io.kvorum.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Moves and zones: elections, quorums in both layouts, the copy, the switch, newcomers, and nodes that receive keys. */
final class MoveMutants {
    private static final String MOVES = "replication/moves/Moves.java";
    private static final String PLANNER = "replication/moves/MovePlanner.java";
    private static final String READ_PATH = "replication/ReadPath.java";
    private static final String WRITE_PATH = "replication/WritePath.java";
    private static final String LAYOUT = "replication/Layout.java";
    private static final String ROUND = "replication/paxos/AcceptorCalls.java";
    private static final String COPY = "replication/transfer/MoveCopy.java";
    private static final String TRANSFER = "replication/transfer/RangeTransfer.java";
    private static final String CALM = "sim.moves.MoveSchedulesTest#";
    private static final String FAULTS = "sim.moves.MoveFaultSchedulesTest#";
    private static final String REQUESTS = "sim.moves.MoveRequestSchedulesTest#";
    private static final String RECORDS = "sim.moves.MoveRecordSchedulesTest#";
    private static final String ZONES = "sim.moves.MoveZoneSchedulesTest#";
    private static final String WATCHES = "sim.moves.MoveWatchSchedulesTest#";
    private static final String ABSENT = "sim.moves.AbsentMemberSchedulesTest#";
    private static final String REBOOTS = "sim.moves.MoveRebootSchedulesTest#";
    private static final String OUTAGES = "replication/moves/Outages.java";
    private static final String QUORUMS_WITHOUT =
            "replication.moves.MovePlannerTest#no_move_begins_without_members_that_a_quorum_of_either_layout_needs";
    private static final String MISSED_TWO =
            ABSENT + "member_that_missed_two_moves_serves_and_votes_while_another_one_is_dead";
    private static final String DEAD_SUCCESSOR =
            ABSENT + "write_that_a_leaver_acknowledged_is_on_w_replicas_although_its_successor_is_dead";
    private static final String DEAD_ZONE = ABSENT + "dead_zone_is_replaced_as_in_the_runbook_and_no_call_fails";
    private static final String ONE_TO_THREE =
            CALM + "single_node_grows_to_three_members_only_when_all_three_have_started";
    private static final String ONLY_PRESENT =
            REQUESTS + "read_and_list_during_the_copy_see_what_only_current_replicas_hold";
    private static final String EVERY_SOURCE = RECORDS + "newcomer_copies_from_every_current_replica";
    private static final String RANGE_BY_RANGE =
            ZONES + "node_on_a_new_disk_serves_each_range_once_all_its_other_replicas_have_transferred_it";
    private static final String ZONE_LOST = ZONES + "cluster_founded_with_zones_survives_the_loss_of_one";
    private static final String WRITE_QUORUM = "new WriteCoordination(request, quorum, asOf.spec()";
    private static final String READ_QUORUM = "request, order, quorum,";
    private static final String LIST_QUORUM = "return layout.isCoveredBy(holding, required);";
    private static final String STEP_QUORUM = "runPhase(message, quorum, node -> send(node, message)";
    private static final String UNHEARD = "the coordinator must have missed the switch";
    private static final String SLEPT = "the coordinator must sleep through a move";
    private static final String ONE_STEP = "the next replicas must miss just this step";

    private static final List<Mutant> ELECTIONS = List.of(
            Mutant.of("switch-without-election", "A node switches as soon as it hears that all have copied.")
                    .in(MOVES, "return elect.successor();", "membership.adopt(elect.successor());")
                    .caughtByTest(
                            FAULTS + "minority_of_the_voters_does_not_switch_while_the_majority_cancels",
                            "a cancel must compete with the switch"),
            Mutant.of("leaver-distrusted-at-once", "A leaver's last writes are refused for their old siblings.")
                    .in("http/internal/InternalRoutes.java", "readGate.trustsLeavers()", "false")
                    .caughtByTest(
                            RECORDS + "write_of_a_leaver_arrives_after_the_switch_with_an_old_sibling",
                            "the write must be in transit at the switch"),
            Mutant.of("joiner-repairs-nothing-old", "A joining node's read repair of an old value is refused.")
                    .in("http/internal/InternalRoutes.java", "members.isNode(sender)", "members.isReplica(sender)")
                    .caughtByTest(
                            RECORDS + "read_at_a_joining_node_repairs_an_old_value",
                            "a replica must lack an old value"),
            Mutant.of("overtaken-list-fails", "A list fails when a round overtakes its blocking repair.")
                    .in(READ_PATH, "read.isOvertakenByRound()", "usesPaxosIfReserved && read.isOvertakenByRound()")
                    .caughtByTest(
                            REQUESTS + "list_survives_a_first_round_that_overtakes_its_blocking_repair",
                            "it must be the key's first round"),
            Mutant.of("lost-newcomer-hurries-leave", "A newcomer that turns unreachable makes a leave immediate.")
                    .in(
                            "replication/moves/OperatorRequests.java",
                            "reported.size() < newcomers.size()",
                            "reported.size() < newcomers.stream().filter(ports::reachable).count()")
                    .caughtByTest(
                            ABSENT
                                    + "dead_member_leaves_by_a_move_although_a_newcomer_turns_unreachable_during_the_plan",
                            "it must fail during the plan"),
            Mutant.of("cancel-without-election", "The node that an operator asks calls the move off by itself.")
                    .in(
                            "replication/moves/OperatorRequests.java",
                            "return isOver ? null : cancelled;",
                            "if (!isOver) { membership.adopt(cancelled); } return null;")
                    .caughtByTest(
                            FAULTS + "minority_of_the_voters_does_not_cancel_while_the_majority_switches",
                            "a cancel must compete with the switch"));

    private static final List<Mutant> QUORUMS = List.of(
            Mutant.of(
                            "write-counts-present-replicas-only",
                            "During a move a write needs no quorum of the next replicas.")
                    .in(
                            WRITE_PATH,
                            WRITE_QUORUM,
                            "new WriteCoordination(request, new Quorum(quorum.replicas(), quorum.required()), asOf.spec()")
                    .caughtByTest(
                            REQUESTS + "write_needs_its_quorum_of_the_next_replicas",
                            "the write must come between copy and switch"),
            Mutant.of(
                            "write-counts-next-replicas-only",
                            "During a move a write needs no quorum of the present replicas.")
                    .in(
                            WRITE_PATH,
                            WRITE_QUORUM,
                            "new WriteCoordination(request, quorum.isJoint() ? quorum.next() : quorum, asOf.spec()")
                    .caughtByTest(
                            REQUESTS + "write_needs_its_quorum_of_the_current_replicas",
                            "the write must miss the replicas that leave"),
            Mutant.of("read-counts-present-replicas-only", "During a move a read needs no quorum of the next replicas.")
                    .in(READ_PATH, READ_QUORUM, readingFrom("new Quorum(quorum.replicas(), quorum.required())"))
                    .caughtByTest(REQUESTS + "node_that_missed_the_switch_serves_no_stale_read", UNHEARD),
            Mutant.of("read-counts-next-replicas-only", "During a move a read needs no quorum of the present replicas.")
                    .in(READ_PATH, READ_QUORUM, readingFrom("(quorum.isJoint() ? quorum.next() : quorum)"))
                    .caughtByTest(ONLY_PRESENT, "the read must come before the copy"),
            Mutant.of("list-counts-present-replicas-only", "During a move a list needs no quorum of the next replicas.")
                    .in(LAYOUT, "(next == null || next.isCoveredBy(holding, required))", "true")
                    .caughtByTest(REQUESTS + "node_that_missed_the_switch_serves_no_stale_list", UNHEARD),
            Mutant.of("list-counts-next-replicas-only", "During a move a list needs no quorum of the present replicas.")
                    .in(
                            LAYOUT,
                            "return Coverage.isWhole(ring, required.applyAsInt(spec), holding)",
                            "return (next != null || Coverage.isWhole(ring, required.applyAsInt(spec), holding))")
                    .caughtByTest(ONLY_PRESENT, "the list must come before the copy"),
            Mutant.of(
                            "look-counts-present-replicas-only",
                            "During a move a look needs no majority of the next replicas.")
                    .in(
                            "replication/paxos/ReadPhase.java",
                            "collect(majority,",
                            "collect(new Quorum(majority.replicas(), majority.required()),")
                    .caughtByTest(REQUESTS + "linearizable_read_needs_a_majority_of_the_next_replicas", ONE_STEP),
            Mutant.of(
                            "reservation-counts-present-replicas-only",
                            "During a move a round needs no promises of the next replicas.")
                    .in(ROUND, STEP_QUORUM, presentOnlyIf("message instanceof Prepare"))
                    .caughtByTest(REQUESTS + "prepare_needs_a_majority_of_the_next_replicas", ONE_STEP),
            Mutant.of(
                            "round-writes-present-replicas-only",
                            "During a move a round's write needs no majority of the next replicas.")
                    .in(ROUND, STEP_QUORUM, presentOnlyIf("message instanceof Accept"))
                    .caughtByTest(REQUESTS + "accept_needs_a_majority_of_the_next_replicas", ONE_STEP));

    private static final List<Mutant> NEWS = List.of(
            Mutant.of(
                            "answer-tells-an-old-member-list",
                            "A replica's answer to a write tells the member list of when the call arrived.")
                    .in("http/internal/InternalRoutes.java", "gate.addTopologyHeaders(exchange);", "")
                    .caughtByTest(
                            REQUESTS + "write_that_a_replica_stores_just_after_the_move_needs_the_next_replicas",
                            "a replica must learn of the move while a write waits for its disk"),
            Mutant.of(
                            "read-ignores-another-layout",
                            "A read that hears of another layout answers by the one with which it began.")
                    .in(
                            READ_PATH,
                            "return layout.get().hasMoved(request.key(), asOf)",
                            "return layout.get().version() == asOf.version() && layout.get().hasMoved(request.key(), asOf)")
                    .caughtByTest(REQUESTS + "coordinator_that_was_paused_through_a_move_retries_its_read", SLEPT),
            Mutant.of(
                            "list-ignores-another-layout",
                            "A list that hears of another layout answers by the one with which it began.")
                    .in(
                            "replication/list/ListCoordination.java",
                            "cluster.layout().get().ring() == asOf.ring()",
                            "true")
                    .caughtByTest(REQUESTS + "coordinator_that_was_paused_through_a_move_retries_its_list", SLEPT),
            Mutant.of(
                            "only-replicas-are-compared",
                            "A request takes a layout for its own when the key has the same replicas there.")
                    .in(LAYOUT, "version != earlier.version || ", "")
                    .caughtByTest(
                            REQUESTS + "write_that_outlasts_a_change_of_w_needs_the_new_w",
                            "a write must outlast a change of W"));

    private static final List<Mutant> COPIES = List.of(
            Mutant.of("copy-from-one-source", "A next replica has its keys when one present replica has given them.")
                    .in(COPY, "pulls.stream().allMatch(pull ->", "pulls.isEmpty() || pulls.stream().anyMatch(pull ->")
                    .caughtByTest(EVERY_SOURCE, "the first source must lack the write"),
            Mutant.of("replicas-that-stay-copy-nothing", "A replica that stays copies nothing although N or W change.")
                    .in(COPY, "present.n() == next.n() && present.w() == next.w()", "true")
                    .caughtByTest(
                            CALM + "five_members_change_their_replication_factor", "nobody may read the key meanwhile"),
            Mutant.of(
                            "source-is-not-told-of-the-move",
                            "The keys of a source count although it has not heard of the move.")
                    .in(
                            "http/internal/TransferRoutes.java",
                            "gate.syncWithCaller(exchange, deadline)",
                            "gate.observeCaller(exchange, deadline)")
                    .in("peer/Peers.java", "response -> reportsTopology(asOf, response)", "response -> true")
                    .caughtByTest(
                            RECORDS + "source_transfers_no_keys_before_it_knows_of_the_move",
                            "a quorum of sources must miss the beginning"),
            Mutant.of("switch-before-the-last-copy", "The switch does not wait for the last node that copies.")
                    .in(PLANNER, "if (!copying.isEmpty()) {", "if (copying.size() > 1) {")
                    .caughtByTest(EVERY_SOURCE, "one copy must be late"),
            Mutant.of("cleanup-during-a-move", "A member gives away what it has copied for the next layout.")
                    .in("replication/purge/Cleanup.java", "!layout.isMoving()", "true")
                    .caughtByTest(
                            RECORDS + "member_keeps_its_copies_while_the_switch_takes_long",
                            "the switch must be ten seconds late"),
            Mutant.of("departed-node-repairs-alone", "A node that has left gives up when its read repair is refused.")
                    .in(READ_PATH, "read.needsRepairByMember()", "false")
                    .caughtByTest(
                            RECORDS + "departed_node_reads_an_old_value_that_the_next_replicas_lack",
                            "a departed node must read an old value during the copy"),
            Mutant.of("journal-outlives-a-switch", "A member keeps its journal when a switch gives it more keys.")
                    .in(TRANSFER, "readGate.gained();", "")
                    .caughtByTest(
                            WATCHES
                                    + "follower_that_was_disconnected_during_a_move_resyncs_if_the_former_replica_removed_an_expired_key",
                            "a key must be forgotten before the move, while its follower is away"));

    private static final List<Mutant> CALL_OFFS = List.of(
            Mutant.of("move-begins-without-a-member", "A move begins although a member neither answers nor is absent.")
                    .in(PLANNER, "if (!awaited.isEmpty()) {", "if (false) {")
                    .in(MOVES, "if (objection == null) {", "if (true) {")
                    .caughtByTest(
                            FAULTS + "move_does_not_begin_while_a_member_may_be_restarting",
                            "a member must die between wish and move"),
            Mutant.of("lost-disk-calls-no-move-off", "A move goes on although a newcomer has lost its data.")
                    .in(PLANNER, "|| reports.hasNewMark()", "")
                    .in(PLANNER, "reported.copy() == Readiness.Copy.LOST", "false")
                    .caughtByTest(
                            "replication.moves.MovePlannerTest#a_move_that_cannot_end_is_called_off",
                            "the newcomer's new mark also outdates the voter list, which calls the move off first"),
            Mutant.of("outage-calls-no-move-off", "A move goes on although its next layout has no quorum.")
                    .in(MOVES, "&& outages.failsRequests()", "&& false")
                    .caughtByTest(
                            FAULTS + "move_whose_next_layout_lacks_a_quorum_is_aborted_and_begins_again",
                            "two newcomers must die"));

    private static final List<Mutant> WAITS = List.of(
            Mutant.of("rebooting-member-is-absent", "A move goes on without a member after a minute.")
                    .in(PLANNER, "? SHORT_WAIT : UNTIL_ABSENT", "? SHORT_WAIT : SHORT_WAIT")
                    .caughtByTest(
                            REBOOTS + "move_waits_through_the_reboot_of_any_node_that_it_keeps",
                            "it only causes copying"),
            Mutant.of("reboot-calls-a-move-off", "A move is called off after a minute without a node that it needs.")
                    .in(PLANNER, "? SHORT_WAIT : UNTIL_CALLED_OFF", "? SHORT_WAIT : SHORT_WAIT")
                    .caughtByTest(
                            REBOOTS + "move_waits_through_the_reboot_of_any_node_that_it_keeps",
                            "it only discards the copy"),
            Mutant.of("move-waits-for-ever", "A move is not called off although its newcomer never returns.")
                    .in(PLANNER, "isDownFor(id, untilCalledOff(id))", "false")
                    .caughtByTest(
                            REBOOTS + "move_warns_and_is_aborted_after_an_hour_without_its_newcomer",
                            "a newcomer must be dead for an hour"),
            Mutant.of("any-outage-calls-a-move-off", "A move is called off although that restores no quorum.")
                    .in(
                            OUTAGES,
                            "!MoveQuorums.failsRequests(layout, down)",
                            "MoveQuorums.servesAll(layout.next(), down)")
                    .caughtByTest(
                            REBOOTS + "move_waits_for_members_without_which_the_current_layout_lacks_quorums_too",
                            "two of five members must reboot together"),
            Mutant.of(
                            "first-nodes-back-call-a-move-off",
                            "After a power loss, a move waits only three seconds for its quorums.")
                    .in(OUTAGES, "followsOutage = moving;", "")
                    .caughtByTest(
                            REBOOTS + "move_outlasts_a_power_loss_of_all_nodes_that_return_at_different_times",
                            "all nodes must stop at once"),
            Mutant.of("crash-loop-holds-a-move", "One response makes a move forget a node's downtime.")
                    .in(
                            OUTAGES,
                            "nowNanos - node.lastNanos() >= UNTIL_RECOVERED.toNanos()",
                            "node.lastNanos() < nowNanos")
                    .caughtByTest("replication.moves.OutagesTest", "a node must crash again and again for 15 minutes"),
            Mutant.of(
                            "new-address-counts-as-join",
                            "After a change of address, a source says that it never received a move's keys.")
                    .in("replication/transfer/SkippedEpochs.java", "MemberEntry::joinedAt", "MemberEntry::changedAt")
                    .caughtByTest(
                            REBOOTS + "source_that_restarts_after_a_leave_and_a_change_of_address_still_delivers",
                            "a member must have left while another was dead"),
            Mutant.of("join-calls-a-move-off", "A node that asks to join during a move becomes a member at once.")
                    .in(MOVES, "return membership.layout().isMoving();", "return false;")
                    .caughtByTest(
                            REBOOTS + "node_that_asks_to_join_while_no_move_could_begin_waits_for_the_running_one",
                            "a member that the move needs must be down"),
            Mutant.of("leave-calls-a-join-off", "One of N members leaves immediately although a move is adding a node.")
                    .in("replication/moves/OperatorRequests.java", "!hasSpare && replacements.isEmpty()", "!hasSpare")
                    .caughtByTest(
                            REBOOTS + "removing_a_dead_one_of_three_members_keeps_the_move_that_adds_a_fourth",
                            "it only discards the copy"),
            Mutant.of(
                            "newcomer-is-not-repaired",
                            "After N has risen, a newcomer lacks the writes that it missed for a day.")
                    .in("replication/repair/Repair.java", "copies(now) > copies(before)", "false")
                    .caughtByTest(
                            REBOOTS + "newcomer_gets_the_writes_that_it_missed_after_its_copy",
                            "nobody may read the key meanwhile"),
            Mutant.of("no-sweep-during-a-move", "Expired values keep their bytes until the move ends.")
                    .in(
                            "replication/purge/Purges.java",
                            "-> ports.clock().isConfirmed();",
                            "-> ports.clock().isConfirmed() && !host.members().membership().layout().isMoving();")
                    .caughtByTest(
                            "sim.moves.MoveExpirySchedulesTest#sessions_do_not_fill_the_memory",
                            "the move must outlast many values"));

    private static final List<Mutant> NEWCOMERS = List.of(
            Mutant.of(
                            "purge-during-a-move",
                            "Tombstones are purged during a move, without a question to the newcomers.")
                    .in("replication/purge/TombstonePurge.java", " && !layout.get().isMoving()", "")
                    .in(TRANSFER, " && !current.layout().isMoving()", "")
                    .caughtByTest(
                            RECORDS + "tombstone_that_a_newcomer_missed_is_not_purged_during_the_move",
                            "the move must outlast a tombstone"),
            Mutant.of(
                            "forgetting-during-a-move",
                            "Ended values are forgotten during a move, without a question to the newcomers.")
                    .in("replication/purge/ExpiredRecordPurge.java", " || layout.get().isMoving()", "")
                    .caughtByTest(
                            RECORDS + "expired_value_is_removed_only_after_the_move", "the move must outlast a value"),
            Mutant.of(
                            "joining-node-keeps-old-records",
                            "A joining node keeps the copies of a move that was called off.")
                    .in(
                            "replication/moves/JoinerReset.java",
                            "? remove(page.records()).map(page)",
                            "? Future.succeededFuture(page)")
                    .caughtByTest(
                            RECORDS + "newcomer_of_an_aborted_move_resurrects_no_purged_key",
                            "a purge must come between two moves"),
            Mutant.of(
                            "reset-removes-from-a-member",
                            "A removal that has waited for the disk lands after the node has become a member.")
                    .in(
                            "replication/moves/JoinerReset.java",
                            "storage.remove(held, isOutsider)",
                            "storage.remove(held, () -> true)")
                    .caughtByTest("replication.moves.JoinerResetTest", "the list must change during one read"),
            Mutant.of("reset-is-not-durable", "A crash brings back the records that a joining node has dropped.")
                    .in("replication/moves/JoinerReset.java", "storage.persistRemovals()", "Future.succeededFuture()")
                    .caughtByTest(
                            "sim.moves.JoinerResetSchedulesTest#reset_continues_after_a_restart_and_a_power_loss_resurrects_no_records",
                            "the power must fail just after the next move has begun"),
            Mutant.of(
                            "newcomer-is-a-member-at-once",
                            "An empty node becomes a member without a move, although all members answer.")
                    .in("cluster/Applicant.java", "if (canMove && ", "if (raisesN && canMove && ")
                    .caughtByTest(CALM + "three_members_become_six_at_once", "several nodes must join at once"),
            Mutant.of(
                            "lone-node-keeps-one-copy",
                            "A lone node that was never given its N spreads its only copies over the newcomers.")
                    .in(PLANNER, "null && takesNewcomersQuorum", "null && false")
                    .caughtByTest(ONE_TO_THREE, "the first node must have no N of its own"));

    private static final List<Mutant> ZONES_AND_RANGES = List.of(
            Mutant.of("ring-ignores-zones", "The replicas of a key are the next nodes, whatever their zones.")
                    .in("ring/Ring.java", "sizes.merge(members.zoneOf(node)", "sizes.merge(\"\"")
                    .in("ring/Ring.java", "metInZone.merge(members.zoneOf(node)", "metInZone.merge(\"\"")
                    .caughtByTest(ZONE_LOST, "a whole zone must be down"),
            Mutant.of("any-move-takes-named-zones", "Each move gives the members the zones that they name just then.")
                    .in(PLANNER, "asked == null ? newcomers : ids", "ids")
                    .caughtByTest(
                            ZONES + "member_that_restarts_with_another_zone_keeps_the_old_one_through_unrelated_moves",
                            "a member must restart with another zone"),
            Mutant.of(
                            "filled-cluster-turns-zones-on",
                            "A cluster moves to zones by itself as soon as its members name some.")
                    .in(PLANNER, "topology.attributesOf(id).containsKey(MemberEntry.FOUNDER)", "true")
                    .caughtByTest(
                            ZONES + "existing_cluster_that_is_given_zones_moves_nothing_until_they_are_enabled",
                            "the zones must be named after the founding"),
            Mutant.of("read-gate-opens-all-or-nothing", "A receiving node answers no key until it has all.")
                    .in(TRANSFER, "readGate.open(received);", "")
                    .caughtByTest(RANGE_BY_RANGE, "it only makes reads fail"),
            Mutant.of("receiver-waits-for-strangers", "A receiving node waits for nodes that hold none of its keys.")
                    .in(TRANSFER, "return received.equals(wanted);", "return false;")
                    .caughtByTest(
                            ZONES + "node_on_a_new_disk_does_not_wait_for_a_dead_one_that_shares_no_keys_with_it",
                            "it only makes requests fail"),
            Mutant.of(
                            "one-holder-too-few",
                            "A receiving node answers a key when one possible holder too few has given it.")
                    .in("replication/transfer/PossibleHolders.java", "mayMiss + 1", "mayMiss + 2")
                    .caughtByTest(RANGE_BY_RANGE, "only the silent holder may have the write"),
            Mutant.of(
                            "lost-disk-is-refilled-by-one-layout",
                            "A node that lost its data during a move answers once the present replicas have given.")
                    .in(TRANSFER, "&& !hasAllSinceMoveBegan(base)", "&& false")
                    .caughtByTest(
                            REQUESTS
                                    + "node_that_lost_a_write_from_after_the_switch_does_not_rely_on_the_former_replicas",
                            "its sources must have missed the switch"),
            Mutant.of(
                            "list-counts-nodes-not-keys",
                            "A list fails when more than N - R members are down, whichever they are.")
                    .in(
                            "replication/list/ListTally.java",
                            LIST_QUORUM,
                            "return layout.isMoving() ? layout.isCoveredBy(holding, required) : isMet();")
                    .caughtByTest(ZONE_LOST, "a whole zone must be down"));

    private static final List<Mutant> ABSENT_MEMBERS = List.of(
            Mutant.of(
                            "keys-of-absent-member-not-copied",
                            "A replica that stays ignores that another next replica is absent.")
                    .in(COPY, ".minus(ofAbsent)", "")
                    .caughtByTest(DEAD_SUCCESSOR, "the write must miss the replica that stays"),
            Mutant.of("copy-waits-for-absent-member", "A next replica waits for the keys of an absent member.")
                    .in(COPY, " && !absent.contains(source.id())", "")
                    .caughtByTest(DEAD_ZONE, "a member must stay dead"),
            Mutant.of(
                            "copy-ignores-later-absence",
                            "A copy does not follow when a member becomes absent during the move.")
                    .in(COPY, "topology.layout().absent().equals(absent)", "absent != null")
                    .caughtByTest(
                            ABSENT + "move_keeps_its_copied_data_and_continues_when_a_member_dies",
                            "a member must be dead for a quarter of an hour"),
            Mutant.of(
                            "absent-member-has-only-copy",
                            "A move does without a member that may have the only copy of a write.")
                    .in("replication/moves/MoveQuorums.java", "spec.n() - spec.w() + 1", "0")
                    .caughtByTest(QUORUMS_WITHOUT, "W + R must be at most N"),
            Mutant.of(
                            "next-layout-needs-absent-member",
                            "A move begins although the next layout has no quorum without the absent.")
                    .in(PLANNER, "MoveQuorums.canMoveTo(present.after(move), absent)", "true")
                    .caughtByTest(QUORUMS_WITHOUT, "W must rise to N"),
            Mutant.of(
                            "absent-member-takes-itself-for-lost",
                            "A member that was absent from a move waits for all other replicas of its keys.")
                    .in(
                            "replication/transfer/Holdings.java",
                            "return wasAbsent(self, settled, current)",
                            "return false")
                    .caughtByTest(MISSED_TWO, "another member must be dead when it returns"),
            Mutant.of("absent-member-pulls-nothing", "A member serves the ranges that it gained while it was absent.")
                    .in(
                            "replication/transfer/RangeTransfer.java",
                            "gained = gainedInAbsence()",
                            "gained = KeyRanges.NONE")
                    .caughtByTest(
                            ABSENT + "member_that_gained_keys_while_it_was_dead_serves_them_only_once_it_has_them",
                            "one replica must be read before anti-entropy has run"),
            Mutant.of("absent-member-overlooks-a-switch", "An absent member trusts keys that it lost and regained.")
                    .in("replication/transfer/Holdings.java", "return missedOneSwitch && ", "return ")
                    .caughtByTest(
                            ABSENT + "member_that_was_dead_while_n_fell_and_rose_again_has_the_writes_in_between",
                            "a member must be dead through two moves"),
            Mutant.of(
                            "absent-voter-loses-its-mark",
                            "A voter without which a list has settled takes its files for an old copy.")
                    .in("cluster/VotingRights.java", "!merged.get(settled).absent().contains(voter.id())", "true")
                    .caughtByTest(MISSED_TWO, "another voter must be dead when it returns"),
            Mutant.of("voter-lists-wait-for-absent-voter", "No voter list settles while a voter is dead.")
                    .in(
                            "replication/paxos/voters/StatusTally.java",
                            "lists().inForce().absent().contains(voter.id())",
                            "false")
                    .caughtByTest(
                            ABSENT + "cancelled_change_leaves_no_voter_lists_behind_for_a_dead_member",
                            "it only keeps lists and reserved keys"));

    private static final List<Mutant> CHANGES_BESIDE_THE_DEAD = List.of(
            Mutant.of(
                            "joining-node-waits-for-dead-zone",
                            "A joining node starts only once all members but W - 1 have answered.")
                    .in("replication/trust/MemberEvidence.java", " || topology.hasApplied(self)", "")
                    .caughtByTest(DEAD_ZONE, "two members must be dead"),
            Mutant.of("leave-is-always-immediate", "A member leaves without a move although another one is dead.")
                    .in(
                            "replication/moves/OperatorRequests.java",
                            "Departure.isOnlyOneOutOfService(id, topology, alone)",
                            "true")
                    .caughtByTest(DEAD_SUCCESSOR, "a member must stay dead"),
            Mutant.of(
                            "newcomers-wait-for-each-other",
                            "A source that is receiving never counts, although it has lost nothing.")
                    .in("replication/transfer/PossibleHolders.java", " && state != TransferPage.State.GAINING", "")
                    .caughtByTest(
                            ABSENT + "two_immediate_joins_with_one_member_dead_do_not_wait_for_each_other",
                            "two nodes must join immediately beside a dead one"));

    static final List<Mutant> ALL = Stream.of(
                    ELECTIONS,
                    QUORUMS,
                    NEWS,
                    COPIES,
                    CALL_OFFS,
                    WAITS,
                    NEWCOMERS,
                    ZONES_AND_RANGES,
                    ABSENT_MEMBERS,
                    CHANGES_BESIDE_THE_DEAD)
            .flatMap(List::stream)
            .toList();

    private MoveMutants() {}

    private static String readingFrom(String quorum) {
        return "request, contactOrder(" + quorum + ".nodes(), reads.hedgeDelay()), " + quorum + ",";
    }

    private static String presentOnlyIf(String step) {
        return "runPhase(message, " + step
                + " ? new Quorum(quorum.replicas(), quorum.required()) : quorum, node -> send(node, message)";
    }
}
