package io.kvorum.mutant;

import java.util.List;

/** Who votes in rounds while the members change. */
final class VoterMutants {
    private static final String CENSUS = "replication/paxos/voters/StatusTally.java";
    private static final String GATE = "replication/paxos/voters/VoteGate.java";
    private static final String SCHEDULES = "sim.members.MemberSchedulesTest";

    static final List<Mutant> ALL = List.of(
            Mutant.of("vote-by-any-list", "A replica votes in a round that names another voter list.")
                    .in(GATE, "!now.list().equals(list)", "false")
                    .caughtByTest(SCHEDULES, "a step must be under way for a whole election"),
            Mutant.of("vote-after-one-source", "A new replica votes once one former replica has given it the key.")
                    .in(CENSUS, "return VoterList.majorityOf(n);", "return 1;")
                    .caughtByTest(
                            SCHEDULES + "#node_on_an_old_copy_of_its_disk_is_a_new_voter",
                            "the other sources must be late"),
            Mutant.of("source-still-votes", "A new replica counts a source that still goes by the former voter list.")
                    .in(CENSUS, "id.equals(theirs.id(number))", "true")
                    .caughtByTest(
                            "replication.paxos.voters.StatusTallyTest",
                            "a source learns the list when it is asked, unless its disk is full"),
            Mutant.of("key-received-without-promise", "A new replica receives a reserved key without its promise.")
                    .in(
                            "node/coordinator/ClusterVoters.java",
                            "storage.receive(records)",
                            "storage.receive(records.stream().filter(one -> one.versioned().wasWritten())"
                                    + ".map(one -> Record.of(one.key(), io.kvorum.version.Versioned.of(one.versioned().context(),"
                                    + " one.versioned().siblings(), io.kvorum.version.Attributes.NONE))).toList())")
                    .caughtByTest(SCHEDULES, "the range transfer mostly brings the promise too"),
            Mutant.of(
                            "vote-kept-that-never-was",
                            "A replica that still receives a key has a vote on it by the next voter list.")
                    .in(
                            "cluster/VotingRights.java",
                            "kept.votes(number, placement)",
                            "lists.get(number).rangesOf(voter, placement)")
                    .caughtByTest(
                            SCHEDULES + "#second_replacement_grants_no_vote_until_the_first_transfer_completes",
                            "a second change must come before the keys of the first"),
            Mutant.of(
                            "voter-list-below-a-majority",
                            "A voter list may have fewer voters than a majority, and they alone hand keys on.")
                    .in(CENSUS, "hasEnoughMembers(n)\n                && awaitedNewcomers()", "awaitedNewcomers()")
                    .in(
                            CENSUS,
                            "return VoterList.majorityOf(n);",
                            "return Math.min(sources(number).size(), VoterList.majorityOf(n));")
                    .caughtByTest(
                            SCHEDULES + "#departed_voter_of_two_helps_to_elect_its_successor",
                            "the cluster must shrink to one member"),
            Mutant.of("empty-disk-is-the-same-voter", "A node on an empty disk has the vote of the one before.")
                    .in("cluster/VotingRights.java", "Voter.freshMark(entropy)", "Voter.freshMark(() -> 0)")
                    .caughtByTest(
                            SCHEDULES + "#node_on_an_old_copy_of_its_disk_is_a_new_voter",
                            "the range transfer mostly brings what was lost"),
            Mutant.of("old-disk-is-the-same-voter", "A node that learns that it lost data keeps its vote.")
                    .in("node/coordinator/CoordinatorService.java", "paxos.voters().lost();", "")
                    .caughtByTest(SCHEDULES, "the range transfer mostly brings what was lost"),
            Mutant.of(
                            "confirmed-after-one-source",
                            "Under a confirmed list a node votes once one other has given it the key.")
                    .in(CENSUS, "return sources(number).size();", "return Math.min(1, sources(number).size());")
                    .caughtByTest(SCHEDULES, "the other sources must be late"),
            Mutant.of(
                            "reserved-key-given-away",
                            "A former replica removes a reserved key that a voter has yet to receive.")
                    .in(GATE, "!now.state().lists().isSettled()", "false")
                    .caughtByTest(
                            SCHEDULES + "#former_replica_keeps_a_reserved_key_until_all_voters_finish_their_transfers",
                            "the keys must be ten seconds late"),
            Mutant.of(
                            "accepted-list-overlooked",
                            "A proposer goes on with its own voter list although another was accepted.")
                    .in("replication/paxos/voters/Election.java", "acceptorState.accepted() != null", "false")
                    .caughtByTest("replication.paxos.voters.ElectionTest", "proposers seldom have different wishes"));

    private VoterMutants() {}
}
