package io.kvorum.mutant;

import java.util.List;

/** How inserts wait for their key, which is how locks are handed over. */
final class QueueMutants {
    private static final String QUEUE = "replication/paxos/WaitQueue.java";
    private static final String SEEDS = "sim.LockSimulationTest#healthy_clusters_hand_the_lock_over_in_order";
    private static final String SCHEDULES = "sim.locks.QueueSchedulesTest";
    private static final String NO_LOCKS = "only the simulation of locks has waiting inserts";

    static final List<Mutant> ALL = List.of(
            Mutant.of("waiter-ignores-holder", "A waiting insert is written even though the key has a value.")
                    .in(
                            "replication/paxos/Effects.java",
                            ": request.wouldModify(found);",
                            ": request.place() != null || request.wouldModify(found);")
                    .caughtByTest(SEEDS, NO_LOCKS),
            Mutant.of("token-from-arrival", "A waiter's fencing token is the time at which it was sent.")
                    .in(
                            "replication/paxos/ReceiptAnswers.java",
                            "state, receipt.timestamp(), chosen.quorumResult());",
                            "state, request.attempt().id().birth(), chosen.quorumResult());")
                    .caughtByTest(SEEDS, NO_LOCKS),
            Mutant.of("waiter-loses-place", "A waiter that asks again goes to the back of the queue.")
                    .in(QUEUE, "bySince != 0 ? bySince : Long", "Long")
                    .caughtByTest(SEEDS, NO_LOCKS),
            Mutant.of("hang-up-not-forwarded", "A node that forwards a waiter does not pass its hang-up on.")
                    .in("peer/PeerLink.java", "remainingMillis(request), hangUp)", "remainingMillis(request), null)")
                    .caughtByTest(SEEDS, NO_LOCKS),
            Mutant.of("queue-not-announced", "A replica runs the writes of a key whose waiters are at the home.")
                    .in("replication/paxos/WaitQueues.java", "host.announce(key);", "")
                    .caughtByTest(SCHEDULES, NO_LOCKS),
            Mutant.of("dead-attempt-heads-queue", "An attempt that a receipt refuses stays first in the queue.")
                    .in(QUEUE, "isRefused && !wasChosenFree &&", "isRefused &&")
                    .caughtByTest(SCHEDULES, NO_LOCKS));

    private QueueMutants() {}
}
