package io.kvorum.mutant;

import java.util.List;

/** The failover and hedging of the Java client, and the leases of locks and leaders. */
final class ClientMutants {
    private static final String CALL = "client/transport/RetryingCall.java";
    private static final String LEASE = "recipe/Lease.java";
    private static final String DELAY = "client.failover.CallDelayTest";
    private static final String LEASES = "recipe.LeaseTest";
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
                    .in(LEASE, "endNanos = sentNanos + terms", "endNanos = loop.clock().nanoTime() + terms")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("paused-holder-keeps-its-lease", "A lease lasts until its timer fires, however late that is.")
                    .in(LEASE, "!over && loop.clock().nanoTime() - endNanos < 0", "!over")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("holder-renews-a-foreign-lock", "A holder takes any value of the key for its own renewal.")
                    .in(LEASE, "key.isOurRenewal(read)", "read.found()")
                    .caughtByTest(LEASES, NO_CLIENT),
            Mutant.of("shortened-lease-keeps-its-end", "A lease is shortened only when the response arrives.")
                    .in(LEASE, "endNanos = nowNanos + Math.min(endNanos - nowNanos, length.toNanos());", "")
                    .caughtByTest(LEASES, NO_CLIENT));

    private ClientMutants() {}
}
