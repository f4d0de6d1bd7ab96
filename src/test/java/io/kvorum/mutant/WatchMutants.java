package io.kvorum.mutant;

import java.util.List;

/** Watches, in the order of the rules in {@code internals/watches.md}. */
final class WatchMutants {
    private static final String STORE = "storage/table/MemoryStore.java";
    private static final String READ_PATH = "replication/ReadPath.java";
    private static final String MEMBER = "replication/watch/MemberJournal.java";
    private static final String SUBSCRIPTION = "replication/watch/Subscription.java";
    private static final String VIEW = "replication/watch/View.java";
    private static final String DIRTY = "replication/watch/DirtyKey.java";
    private static final String RULES = "replication/watch/NoticeRules.java";
    private static final String LOAD = "replication/watch/InitialLoad.java";
    private static final String FOLLOWER = "replication/watch/Follower.java";
    private static final String RESUMPTION = "replication/watch/Resumption.java";
    private static final String SCHEDULES = "sim.watch.WatchSchedulesTest#";
    private static final String RESERVED = "sim.watch.ReservedKeySchedulesTest#";
    private static final String LOADS = "sim.watch.LoadSchedulesTest#";
    private static final String EVENTS = "sim.watch.WatchEventsTest#";
    private static final String SCOPE = "replication/watch/WatchScope.java";
    private static final String KEY_MEMBERS = "filter.exact() ? layout.replicas(filter.prefix()) : layout.nodes()";
    private static final String KEYS = "sim.watch.KeyWatchSchedulesTest#";
    private static final String OVERFLOW =
            SCHEDULES + "put_and_delete_that_a_full_journal_dropped_are_found_by_a_sweep";
    private static final String RESUMED = EVENTS + "resumed_follower_receives_only_what_it_missed";
    private static final String LAGS = SCHEDULES + "node_that_lags_sends_a_new_follower_nothing_until_it_has_caught_up";
    private static final String NEEDS_FOLLOWER = "it takes a follower";

    static final List<Mutant> ALL = List.of(
            Mutant.of("removal-is-not-journaled", "The journal does not note that a value was removed.")
                    .in(STORE, "? Packed.hasValue(before.facts())", "? false")
                    .caughtByTest(
                            "storage.table.StoreJournalTest",
                            "a follower must be away while an ended value is removed"),
            Mutant.of("journal-outlives-transfer", "A member keeps its journal when it comes to answer more keys.")
                    .in(MEMBER, "current == null || ofGeneration > current.generation()", "current == null")
                    .caughtByTest(
                            SCHEDULES
                                    + "write_at_a_member_that_is_still_receiving_keys_is_delivered_after_the_transfer",
                            "only the new member may have the write"),
            Mutant.of("only-own-journal-is-heard", "The serving node ignores the notices of the other members.")
                    .in(
                            "replication/watch/Watches.java",
                            "for (Notice notice : polled.notices()) {",
                            "for (Notice notice : node.equals(context.settings().self()) ? polled.notices() : List.<Notice>of()) {")
                    .caughtByTest(
                            SCHEDULES + "write_on_one_replica_is_delivered", "the write must miss the serving node"),
            Mutant.of("unused-view-polls", "A node without followers goes on polling for its views.")
                    .in("replication/watch/Watches.java", "return !followers.isEmpty();", "return true;")
                    .caughtByTest(
                            EVENTS
                                    + "view_without_followers_costs_no_calls_and_catches_up_for_the_next_follower_without_a_sweep",
                            "the calls must be counted"),
            Mutant.of("polls-stay-paused", "A new follower does not resume the polls of an unused view.")
                    .in("replication/watch/JournalFeed.java", "answer));\n        resume();", "answer));")
                    .caughtByTest(
                            EVENTS + "next_follower_of_a_view_that_missed_nothing_receives_a_write_immediately",
                            "the view must have missed nothing"),
            Mutant.of("key-subscribes-everywhere", "A watch of one key subscribes at all members.")
                    .in(SCOPE, KEY_MEMBERS, "layout.nodes()")
                    .caughtByTest(KEYS + "long_poll_costs_the_same_at_9_nodes_as_at_6", "the calls must be counted"),
            Mutant.of("key-stays-at-former-replicas", "A view keeps its members when the layout changes.")
                    .in(
                            VIEW,
                            "barriers.cancel();\n        subscribeTo(scope().members());",
                            "barriers.cancel(); subscribeTo(members);")
                    .caughtByTest(
                            KEYS + "follower_receives_writes_from_a_replica_added_by_an_immediate_join",
                            "only the new replica may have the write"),
            Mutant.of("overflow-brings-no-sweep", "Nothing replaces the notices that a full journal dropped.")
                    .in(SUBSCRIPTION, "follows(ofJournal) && sweptFrom < upTo", "false")
                    .caughtByTest(OVERFLOW, "only the full journal may have the write"),
            Mutant.of("sweep-misses-deletes", "A sweep ignores the keys of the view that the member does not list.")
                    .in(SUBSCRIPTION, "for (ViewKey key : unlisted) {", "for (ViewKey key : List.<ViewKey>of()) {")
                    .caughtByTest(OVERFLOW, "only the swept member may have the delete"),
            Mutant.of("sweep-by-members-clock", "A sweep leaves out what has ended by the member's clock.")
                    .in(MEMBER, "sweep.after(), sweep.nowMillis())", "sweep.after(), ports.clock().wallMillis())")
                    .caughtByTest(
                            SCHEDULES + "sweep_finds_a_value_that_has_expired_only_by_the_members_clock",
                            "only a member whose clock is ahead may have the value"),
            Mutant.of("event-before-repair", "A view shows a value that its read has not brought to W replicas.")
                    .in("replication/ReadCoordination.java", " || observer != null)", ")")
                    .caughtByTest(
                            SCHEDULES + "delivered_value_survives_the_only_replica_that_it_was_written_to",
                            "two nodes must die right after the event"),
            Mutant.of("watch-reads-reserved-key-plainly", "A view shows a half-written round without completing it.")
                    .in(READ_PATH, "true, observer);", "false, observer);")
                    .caughtByTest(SCHEDULES + "partly_accepted_write_is_not_delivered", "a round must stop half way"),
            Mutant.of("local-read-before-w", "A view shows its node's record before W replicas have announced it.")
                    .in(RULES, "Math.max(spec.w(), spec.monotonicR())", "spec.monotonicR()")
                    .caughtByTest(
                            SCHEDULES + "own_record_is_sent_only_when_w_replicas_have_announced_it",
                            "a copy must be late"),
            Mutant.of("local-read-behind-view", "A view trusts notices that a read has overtaken.")
                    .in(DIRTY, "isHeldHere() ? 0 : view.step()", "0")
                    .caughtByTest(
                            SCHEDULES + "notices_that_a_read_has_overtaken_do_not_roll_the_view_back",
                            "a poll and the own disk must be slower than a read"),
            Mutant.of("local-read-by-old-notice", "A view trusts the notices of a member that missed the last barrier.")
                    .in(VIEW, ".filter(barrier.holding()::containsKey)", "")
                    .caughtByTest(
                            SCHEDULES + "notice_from_a_member_that_missed_the_last_barrier_still_requires_a_read",
                            "a member must be polled but miss a barrier"),
            Mutant.of("local-read-of-reserved-key", "A view takes copies of a reserved record for votes.")
                    .in(MEMBER, "heldOrNull.isReserved()", "false")
                    .caughtByTest(
                            RESERVED + "copies_at_replicas_without_a_vote_are_not_delivered",
                            "the voters must lag behind the members"),
            Mutant.of("local-read-of-unchosen-write", "A view takes its own node's vote for that of a majority.")
                    .in(
                            DIRTY,
                            "own.equals(announcedBy(node))",
                            "own.equals(announcedBy(node)) || dirtyFor.get(context.settings().self()).voterList() != null")
                    .caughtByTest(
                            RESERVED + "write_of_a_slow_round_is_delivered_once_it_is_chosen_without_a_read",
                            "the other votes must be late"),
            Mutant.of("local-read-below-promise", "A view shows a reserved record that is older than its promise.")
                    .in(RULES, "state.promised().compareTo(state.maxTimestamp()) > 0", "false")
                    .caughtByTest(
                            RESERVED + "copies_below_a_promise_are_not_delivered_without_a_round",
                            "a transfer must cross a round"),
            Mutant.of("local-read-expires-reserved-key", "A view reports a reserved key's expiry without a round.")
                    .in(RULES, "ReservedKeys.holdsExpiredValue(state, nowMillis)", "false")
                    .caughtByTest(
                            RESERVED + "value_that_arrives_expired_is_not_reported_gone_without_a_round",
                            "the value must end before its notices arrive"),
            Mutant.of("load-ignores-digests", "A new view counts replicas that list different records as agreeing.")
                    .in(LOAD, "!tally.digest().equals(notice.digest()) || ", "")
                    .caughtByTest(
                            LOADS + "own_record_is_not_sent_if_another_replica_lists_a_later_one",
                            "the serving node must be stale"),
            Mutant.of("load-keeps-unproven-keys", "A new view sends records that fewer than W replicas have listed.")
                    .in("replication/watch/SyncBarrier.java", "view.load().end();", "")
                    .caughtByTest(
                            LOADS + "record_that_fewer_than_w_replicas_have_listed_is_repaired_before_it_is_sent",
                            "a barrier must need fewer replicas than a write"),
            Mutant.of("load-ignores-earlier-sweeps", "A new view takes a key that a replica's sweep has passed over.")
                    .in(LOAD, "if (hasAnySwept(replicas, key)) {", "if (false) {")
                    .caughtByTest(
                            LOADS + "tombstone_is_found_on_a_replica_whose_sweep_was_the_first",
                            "only one replica may have the delete"),
            Mutant.of("load-ignores-absence", "A missing key is no news to a new view that still awaits its record.")
                    .in(VIEW, "load.isUnproven(key) || ", "")
                    .caughtByTest(
                            LOADS + "tombstone_is_found_on_a_replica_that_is_swept_before_the_record_has_arrived",
                            "the own disk must be slower than two sweeps"),
            Mutant.of("load-trusts-overtaken-page", "A new view takes a key from a page that a delete has overtaken.")
                    .in(SUBSCRIPTION, "if (overtaking.contains(notice.key())) {", "if (false) {")
                    .caughtByTest(
                            LOADS + "delete_whose_notice_overtakes_the_pages_that_list_the_key_is_found",
                            "a page must be slower than a poll"),
            Mutant.of(
                            "values-of-any-own-record",
                            "A view takes missing values from its node's record without comparing it.")
                    .in("replication/watch/ViewKeys.java", "Fingerprint.of(state) == key.fingerprint", "true")
                    .in(
                            "replication/watch/ViewKeys.java",
                            "ListEntry.of(key.key, state, false).equals(key.put.entry())",
                            "true")
                    .caughtByTest(
                            LOADS + "values_are_not_taken_from_an_own_record_that_is_ahead_of_the_view",
                            "a round must stop half way while a follower pauses"),
            Mutant.of("reads-of-a-key-overlap", "A view begins a read of a key while another one runs.")
                    .in(DIRTY, "if (isRunning() || isQueued) {", "if (isQueued) {")
                    .caughtByTest(
                            SCHEDULES + "slow_read_is_not_overtaken_by_the_next_one",
                            "a read must outlast the next write"),
            Mutant.of(
                            "any-answer-settles",
                            "A replica's answer settles a key although it holds more than the read showed.")
                    .in(DIRTY, "if (!addsNothing(state)) {", "if (false) {")
                    .caughtByTest(
                            SCHEDULES + "read_that_excludes_the_announcing_replica_is_retried",
                            "read repair must fail too"),
            Mutant.of(
                            "late-answer-is-ignored",
                            "A key stays dirty for the replica that answers last, and is read for ever.")
                    .in(DIRTY, "judge(node, state);", "")
                    .caughtByTest(
                            EVENTS + "quiet_keys_are_not_read_and_a_node_without_followers_stops_polling",
                            NEEDS_FOLLOWER),
            Mutant.of("no-timer-for-ends", "A view does not read a key when its value ends.")
                    .in(VIEW, "setEndAlarm(END_RETRY_MILLIS);", "")
                    .caughtByTest(
                            EVENTS + "follower_receives_the_state_and_then_puts_deletes_and_expiries", NEEDS_FOLLOWER),
            Mutant.of(
                            "barrier-needs-only-r",
                            "A barrier succeeds on R replicas, also where these need not meet a write.")
                    .in("quorum/QuorumSpec.java", "Math.max(r, n - w + 1)", "r")
                    .caughtByTest(
                            SCHEDULES + "isolated_node_sends_stale_and_ends_the_stream_even_with_a_read_quorum_of_one",
                            NEEDS_FOLLOWER),
            Mutant.of("barrier-ignores-dirty-keys", "A barrier succeeds while keys are still being read.")
                    .in("replication/watch/SyncBarrier.java", "unsettledKeys.get(node).add(key.held().key);", "")
                    .caughtByTest(
                            SCHEDULES + "replica_that_announced_nothing_does_not_count_before_it_responds_to_the_read",
                            NEEDS_FOLLOWER),
            Mutant.of("barrier-ignores-positions", "A barrier succeeds before the members' notices have been heard.")
                    .in(SUBSCRIPTION, " && feed.hasHeard(journal, renewal.lastChange())", "")
                    .caughtByTest(LAGS, "polls must be slower than a barrier"),
            Mutant.of("receiving-member-counts", "A member counts for keys that it has not received yet.")
                    .in(SUBSCRIPTION, "return held;", "return KeyRanges.ALL;")
                    .caughtByTest(
                            SCHEDULES + "member_that_still_receives_its_keys_does_not_count",
                            "a member must be down during a join"),
            Mutant.of("key-needs-every-range", "A watch of one key needs replicas of all keys.")
                    .in(SCOPE, KEY_MEMBERS, "layout.nodes()")
                    .in(SCOPE, "if (!filter.exact()) {", "if (true) {")
                    .caughtByTest(
                            "sim.WatchSimulationTest#key_watch_works_in_a_large_zoned_cluster_with_most_nodes_down",
                            "two nodes that are not its replicas must be dead"),
            Mutant.of("isolation-ends-every-watch", "An isolated node also ends the watches whose replicas it reaches.")
                    .in("replication/watch/Watches.java", "!view.scope().isCoveredBy(reached)", "true")
                    .caughtByTest(
                            KEYS + "key_is_followed_at_an_isolated_node_that_reaches_two_of_its_replicas",
                            "half of the members must be dead"),
            Mutant.of(
                            "follower-begins-at-old-barrier",
                            "A follower begins behind a barrier that was made before it came.")
                    .in(
                            "replication/watch/Followers.java",
                            "view.barriers().request();",
                            "if (view.barriers().fresh() != null) { arriving.remove(follower); follower.begin(view.barriers().fresh()); } else { view.barriers().request(); }")
                    .caughtByTest(LAGS, "the node must lag and have a view"),
            Mutant.of(
                            "change-before-first-id",
                            "A follower without state gets a change before it has an id to resume with.")
                    .in(FOLLOWER, "start = view.barriers().synced();", "")
                    .caughtByTest(
                            EVENTS + "follower_without_state_has_an_id_before_its_first_change",
                            "a key must change before the first pull"),
            Mutant.of("synced-overtakes-events", "A follower gets `synced` before it has been sent everything.")
                    .in(FOLLOWER, "hasBegun && addChanges(batch)", "hasBegun && (addChanges(batch) || true)")
                    .caughtByTest(
                            EVENTS + "values_are_read_for_a_follower_that_joins_a_view_without_them", NEEDS_FOLLOWER),
            Mutant.of(
                            "dropped-delete-is-unnoticed",
                            "A slow follower gets no `resync` for a delete that the view has dropped.")
                    .in(FOLLOWER, "needsResync || needsGoneAfter() < keys.floor()", "needsResync")
                    .caughtByTest(
                            SCHEDULES
                                    + "paused_follower_that_missed_a_dropped_delete_gets_resync_and_again_after_reconnecting",
                            "the view must overflow while a follower pauses"),
            Mutant.of("resync-has-positions", "The id of `resync` lets a follower resume without the keys that follow.")
                    .in(FOLLOWER, "new WatchId(List.of(), 0, context.clock().wallMillis())", "view.barriers().id()")
                    .caughtByTest(
                            SCHEDULES + "follower_that_disconnects_during_a_resync_starts_it_again",
                            "the stream must break inside a resync"),
            Mutant.of(
                            "resume-skips-newest-changes",
                            "A resumed follower misses what changed after the journals answered.")
                    .in(FOLLOWER, "position = barrier.changes();", "position = view.keys().changes();")
                    .caughtByTest(
                            SCHEDULES + "delete_after_the_journals_have_answered_reaches_the_resumed_follower",
                            "a key must change inside a resume"),
            Mutant.of(
                            "resume-misses-ends",
                            "A resumed follower is not told of the values that ended while it was away.")
                    .in("replication/watch/WatchScans.java", "value.expiresMillis() <= request.nowMillis()", "false")
                    .caughtByTest(RESUMED, NEEDS_FOLLOWER),
            Mutant.of(
                            "resume-forgets-later-clock",
                            "After the clock was set back, a resumed follower keeps a value that the view saw end.")
                    .in(RESUMPTION, "context.clock().latestMillis()", "context.clock().wallMillis()")
                    .caughtByTest(
                            SCHEDULES + "follower_receives_an_expiry_that_the_view_saw_before_its_clock_was_set_back",
                            "the clock must be set back between an end and a resume"),
            Mutant.of(
                            "resume-sends-unread-deletes",
                            "A resumed follower is told that a key has no value without a read.")
                    .in(RESUMPTION, "held != null && held.hasValue()", "true")
                    .caughtByTest(RESUMED, NEEDS_FOLLOWER),
            Mutant.of("journal-with-gap-counts", "A follower resumes on journals that do not reach back to its id.")
                    .in(RESUMPTION, "if (replayed.whole()) {", "if (true) {")
                    .caughtByTest(
                            SCHEDULES + "follower_that_was_disconnected_while_the_journals_were_lost_gets_resync",
                            "two members must restart while a follower is away"),
            Mutant.of(
                            "resume-ignores-clock",
                            "A node serves a follower before its clock has passed the time in the id.")
                    .in("replication/watch/Followers.java", "if (behindMillis > 0) {", "if (false) {")
                    .caughtByTest(
                            SCHEDULES + "expired_value_does_not_return_at_a_node_whose_clock_is_behind",
                            "the follower must change nodes right after an end"),
            Mutant.of(
                            "returned-value-keeps-id",
                            "A follower is sent a value although its id says that it has heard of the end.")
                    .in(FOLLOWER, "keyOrNull.expiresMillis <= id.endsMillis()", "false")
                    .caughtByTest(
                            SCHEDULES
                                    + "value_that_returned_when_the_clock_was_set_back_expires_again_at_the_next_node",
                            "the stream must break right after an ended value has returned"));

    private WatchMutants() {}
}
