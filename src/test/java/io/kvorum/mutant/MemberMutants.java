package io.kvorum.mutant;

import io.kvorum.check.Violation.Promise;
import java.util.List;

/** Who belongs to the cluster, and who holds what. */
final class MemberMutants {
    private static final String TRANSFER = "replication/transfer/RangeTransfer.java";
    private static final String COORDINATOR = "node/coordinator/CoordinatorService.java";
    private static final String RENEWAL = "ports.renewActor().run();\n            departedBefore";
    private static final String BEHIND = "transfer.lost();\n                    storage.renewActor();\n";

    private static final String FOUNDING = "sim.members.FoundingTest";
    private static final String EMPTY_MAJORITY = "sim.members.EmptyMajoritySchedulesTest";
    private static final String START_TOGETHER = "the founders of a random cluster all start together";

    static final List<Mutant> ALL = List.of(
            Mutant.of("founders-wait-for-all", "A new cluster stays at the oldest level until every member has run.")
                    .in(
                            "cluster/BootstrapDecision.java",
                            "founders, founders, foundingLevel(others)",
                            "founders, founders")
                    .caughtByTest(FOUNDING, START_TOGETHER),
            Mutant.of(
                            "lone-node-counts-as-founder",
                            "New nodes found a cluster with a peer that is about to start alone.")
                    .in("peer/SeedProbe.java", "if (foundsSmallerCluster(reply))", "if (false)")
                    .caughtByTest(EMPTY_MAJORITY, "the founders of a random cluster all name each other"),
            Mutant.of(
                            "founded-beside-a-busy-peer",
                            "New nodes found a cluster without a peer that runs and does not answer.")
                    .in("peer/SeedProbe.java", "isAbsent ? State.NOBODY : State.UNKNOWN", "State.NOBODY")
                    .caughtByTest(EMPTY_MAJORITY, START_TOGETHER),
            Mutant.of("founded-above-a-founder", "A cluster starts at a level that one of its founders does not speak.")
                    .in("cluster/BootstrapDecision.java", ".reduce(speaks, Math::min)", ".reduce(speaks, Math::max)")
                    .caughtByTest(
                            "cluster.BootstrapDecisionTest",
                            "a simulated founder is mostly heard before the level is used"),
            Mutant.of(
                            "founded-above-a-latecomer",
                            "A founder goes on rising although a member has come that speaks less.")
                    .in("cluster/Levels.java", ".reduce(agreed, Math::min)", ".reduce(agreed, Math::max)")
                    .caughtByTest(
                            "replication.members.LevelMonitorTest",
                            "the member must come within two writes to the disk"),
            Mutant.of("older-member-counts", "The answers of a member count that speaks less than the cluster uses.")
                    .in("peer/PeerHttp.java", "!own.isTooLittle(peerLevels)", "true")
                    .caughtByTest(
                            "peer.PeersTest", "a member that missed the founding is first refused for its cluster id"),
            Mutant.of("older-change-of-members-wins", "Of two entries for one node a merge keeps the older.")
                    .in(
                            "cluster/MemberEntry.java",
                            "PRECEDENCE.compare(this, other) >= 0",
                            "PRECEDENCE.compare(this, other) <= 0")
                    .caughtBySeed(9, Promise.SERVES_AGAIN),
            Mutant.of("merge-undoes-departure", "A merge keeps a member that one of the two lists has let go.")
                    .in(
                            "cluster/MemberEntry.java",
                            "PRECEDENCE.compare(this, other) >= 0",
                            "(status == other.status ? PRECEDENCE.compare(this, other) >= 0 : isMember())")
                    .caughtBySeed(9, Promise.CHANGES_OF_MEMBERS_STAY),
            Mutant.of("gate-open-before-the-ranges", "A node answers reads of ranges that it has not received.")
                    .in(TRANSFER, "            readGate.close(held, settledEpoch);\n", "")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest", "one simulated cluster in some hundred shows it"),
            Mutant.of("empty-disk-answers-at-once", "A node answers reads before it knows that it lost nothing.")
                    .in(
                            "replication/members/IncarnationMonitor.java",
                            "readGate.trust(trust, evidence.vouchedRanges());",
                            "")
                    .caughtByTest(
                            "replication.members.IncarnationMonitorTest",
                            "a member's first call tells the node; no simulated read was sooner before seed 616"),
            Mutant.of("lost-ranges-not-received", "A node that learns that it lost data receives nothing anew.")
                    .in(COORDINATOR, BEHIND, "        storage.renewActor();\n")
                    .caughtByTest("sim.repair.OldFilesTest", "a comparison soon brings the same records"),
            Mutant.of("actor-kept-after-a-loss", "A node that learns that it lost data keeps its actor.")
                    .in(COORDINATOR, BEHIND, "        transfer.lost();\n")
                    .in(TRANSFER, RENEWAL, "departedBefore")
                    .caughtByTest(
                            "node.OldDiskTest",
                            "in a simulated cluster a write or a dot of its own that comes back gives it another actor anyway"),
            Mutant.of(
                            "actor-kept-for-keys-given-back",
                            "A node writes keys that it once removed as the actor of before.")
                    .in(TRANSFER, RENEWAL, "departedBefore")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest",
                            "a write must come between the loss of a replica and its keys, without a context"),
            Mutant.of("actor-kept-on-one-witness", "A node keeps its actor once one member finds nothing wrong.")
                    .in(
                            "replication/trust/ActorCheck.java",
                            ".allMatch(id -> id.equals(self) || (reported.contains(id) && informed.contains(id)))",
                            ".anyMatch(id -> id.equals(self) ? topology.members().size() == 1 : reported.contains(id))")
                    .caughtByTest(
                            "replication.members.IncarnationMonitorTest",
                            "no simulated node on old files met only one that was away before seed 400"),
            Mutant.of("passed-over-range-counts-as-held", "A node that never received a range says that it holds it.")
                    .in("replication/transfer/ReadGate.java", "now.passedOver.contains(epoch)", "false")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest",
                            "no simulated read missed what was so lost before seed 9004867"),
            Mutant.of("leaver-that-lost-all-counts-as-whole", "A node let go with a new disk says that it holds all.")
                    .in(
                            "replication/transfer/SkippedEpochs.java",
                            "settled.isMember(self) ? settled.epoch() + 1 : 0",
                            "current.epoch()")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest",
                            "a disk must be lost, its node let go, and the other replica away; the first seed that broke"
                                    + " a promise so was 14000965"),
            Mutant.of("received-range-not-stored", "A page of a range is counted and dropped.")
                    .in(
                            "replication/transfer/TransferRun.java",
                            "ports.merge().apply(page.records())",
                            "Future.succeededFuture()")
                    .caughtBySeed(48, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of(
                            "exchange-turn-not-awaited",
                            "An answer fails because other exchanges of member lists came first.")
                    .in("peer/Peers.java", "isOwnTurn || turns == 1", "true")
                    .caughtByTest("peer.PeersTest", "three changes must follow each other closely"),
            Mutant.of("serves-before-joining", "A new node starts alone instead of asking to join.")
                    .in(
                            "cluster/BootstrapDecision.java",
                            "new Ask(member.address())",
                            "new Start(founders(), founders())")
                    .caughtByTest("cluster.BootstrapDecisionTest", "a write must come before the join"),
            Mutant.of("departed-seed-is-a-dead-end", "A new node whose seed has left asks no member.")
                    .in(
                            "cluster/BootstrapDecision.java",
                            "seen.stream().noneMatch(BootstrapDecision::isMember)",
                            "false")
                    .caughtByTest("cluster.BootstrapDecisionTest", "its only seed must have left"),
            Mutant.of("transfer-content-with-one-source", "One source is enough to hold a range.")
                    .in(TRANSFER, "Math.max(1, sources.size() - mayMiss)", "1")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest",
                            "the others give the rest within milliseconds; no simulated read was sooner before seed 473"));

    private MemberMutants() {}
}
