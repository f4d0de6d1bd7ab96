package io.kvorum.mutant;

import java.util.List;

/** The failover and hedging of the Java client, and the leases of locks and leaders. */
final class ClientMutants {
    private static final String CALL = "client/transport/RetryingCall.java";
    private static final String LEASE = "recipe/Lease.java";
    private static final String ACQUISITION = "recipe/Acquisition.java";
    private static final String PLAN = "recipe/AcquisitionPlan.java";
    private static final String WAITING = "recipe.LockWaitingTest";
    private static final String DELAY = "client.failover.CallDelayTest";
    private static final String LEASES = "recipe.LeaseTest";
    private static final String DETACHING = "recipe.DetachingTest";
    private static final String NO_CLIENT = "random clusters do not run the Java client";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "overdue-call-is-not-hedged",
                            "A call waits at a hung node as long as that passes its health checks.")
                    .in(CALL, "isBetter || (routing.mayHedge() && routing.isOverdue(attempt, target))", "isBetter")
                    .caughtByTest(DELAY, NO_CLIENT),
            Mutant.of("call-is-reviewed-late", "A call waits a second before it considers another node.")
                    .in(CALL, "FIRST_REVIEW_MILLIS = 100;", "FIRST_REVIEW_MILLIS = 1000;")
                    .caughtByTest(DELAY, NO_CLIENT),
            Mutant.of("frozen-node-is-not-probed", "A waiting call starts no health check.")
                    .in(CALL, "transport.healthChecks().suspect(attempt.endpoint);", "")
                    .caughtByTest(DELAY, NO_CLIENT),
            Mutant.of("sick-node-stays-first", "Calls keep going to a node that has just failed.")
                    .in("client/failover/Endpoints.java", "asOfNow.isEmpty() && distant.isEmpty()", "distant.isEmpty()")
                    .caughtByTest(DELAY, NO_CLIENT),
            Mutant.of(
                            "unknown-write-fails-over",
                            "A write without an id is sent again although it may have been applied.")
                    .in(
                            CALL,
                            "payload.failed(failure, repeatable);",
                            "payload.failed(failure, repeatable);\nnext = failure instanceof UnknownOutcomeException ? Next.RESEND : next;")
                    .caughtByTest(
                            "client.failover.HttpFailoverTest#a_connection_lost_after_sending_leaves_a_write_unknown_and_moves_a_read_on",
                            NO_CLIENT),
            Mutant.of("retries-cost-nothing", "Retries multiply an overload.")
                    .in("client/failover/RetryBudget.java", "left - RETRY_COST", "left")
                    .caughtByTest("client.failover.RetryBudgetTest", NO_CLIENT),
            Mutant.of("lease-counts-from-the-response", "A slow renewal lets the holder outlast its key.")
                    .in(LEASE, " age = sent;", " age = loop.startStopwatch();")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("paused-holder-keeps-its-lease", "A lease lasts until its timer fires, however late that is.")
                    .in(LEASE, "return state != State.ENDED && hasTimeLeft();", "return state != State.ENDED;")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("holder-renews-a-foreign-lock", "A holder takes any value of the key for its own renewal.")
                    .in(LEASE, "key.isOurRenewal(read)", "read.found()")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("shortened-lease-keeps-its-end", "A lease is shortened only when the response arrives.")
                    .in(LEASE, "lengthNanos = Math.min(lengthNanos, age.elapsedNanos() + length.toNanos());", "")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("release-hides-a-loss", "A release that finds another's key succeeds.")
                    .in(LEASE, "released.succeeded() && !released.result()", "false")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("failed-release-is-dropped", "A release that has met an outage is not retried.")
                    .in(LEASE, "this::tryRelease, terms.ttl()", "this::tryRelease, Duration.ZERO")
                    .caughtByTest(WAITING, NO_CLIENT),
            Mutant.of("former-holder-releases", "Closing a lock undoes its detaching.")
                    .in(LEASE, "isDetached = true;", "")
                    .caughtByTest(DETACHING, NO_CLIENT),
            Mutant.of("any-secret-attaches", "A caller with a wrong or used secret replaces the holder.")
                    .in("recipe/AttachingKey.java", "!hasId(read, secretHash)", "!read.found()")
                    .caughtByTest(DETACHING, NO_CLIENT),
            Mutant.of("work-under-reservation", "A reservation counts as the lock.")
                    .in(ACQUISITION, "insert(step).map(this::reserved)", "beginLease(() -> insert(step))")
                    .in(PLAN, "action == Action.RESERVE ? State.OURS : State.ACQUIRED", "State.ACQUIRED")
                    .caughtByTest(WAITING, NO_CLIENT),
            Mutant.of(
                            "confirmation-takes-any-value",
                            "A waiter confirms a reservation that another holder has replaced.")
                    .in(
                            ACQUISITION,
                            "key.claim(etag, step.ttl())",
                            "key.read().compose(any -> key.claim(any.etag(), step.ttl()))")
                    .caughtByTest(
                            WAITING + "#a_waiter_whose_reservation_has_expired_waits_for_the_next_holder", NO_CLIENT),
            Mutant.of("waiter-reserves-whole-lease", "A waiter that has vanished blocks the lock for its lease.")
                    .in(PLAN, "longestMillis), reservation)", "longestMillis), options.ttl())")
                    .caughtByTest("sim.locks.QueueSchedulesTest", "only the simulation of locks has waiters"),
            Mutant.of("waiters-take-all-connections", "A client opens a connection for each of its locks.")
                    .in("recipe/LockQueues.java", "waitingInserts++;", "")
                    .caughtByTest(WAITING, NO_CLIENT));

    private ClientMutants() {}
}
