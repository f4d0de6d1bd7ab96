package io.kvorum.sim.clients;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.vertx.core.Future;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.function.Function;

/** A proxy with the defaults of nginx. When it loses a response, it sends the same attempt to another node, and tells nobody. */
public final class SimProxy {
    public static final String REPEATED = "proxy repeated an applied attempt";

    /** The time between an attempt and the end of its copy. */
    private static final long MARGIN_MILLIS = 300;

    private final SimCluster cluster;
    private final Random random;

    public SimProxy(SimCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new Random(seed);
    }

    /** Passes on one attempt of a write with an id. An attempt of unknown outcome is repeated only if its node has died. */
    public Future<WriteAnswer> send(SimNode node, Function<SimNode, Future<WriteAnswer>> attempt) {
        return attempt.apply(node).transform((written, failure) -> {
            boolean isLost = ReplicaFailures.is(failure, FailureCode.OUTCOME_UNKNOWN)
                    ? !node.isRunning()
                    : random.nextInt(3) == 0;
            if (!isLost || doClocksOutlastReceipts()) {
                return failure == null ? Future.succeededFuture(written) : Future.failedFuture(failure);
            }
            if (failure == null) {
                cluster.coverage().count(REPEATED);
            }
            cluster.log(() -> "the proxy repeats an attempt that " + node.id() + " has had");
            return attempt.apply(cluster.randomTarget(random));
        });
    }

    /** A node whose clock is ahead by a receipt's whole life drops it at once. By default that takes three times the tolerated skew. */
    private boolean doClocksOutlastReceipts() {
        LongSummaryStatistics clocks = cluster.nodes().stream()
                .mapToLong(node -> node.clock().wallMillis())
                .summaryStatistics();
        return clocks.getMax() - clocks.getMin()
                >= cluster.nodes().get(0).config().quorum().maxTimeoutMs() - MARGIN_MILLIS;
    }

    /** What the checkers may conclude when a client gives up. The nodes may have refused only the copies of an applied attempt. */
    public static Future<WriteAnswer> afterLastAttempt(Future<WriteAnswer> response) {
        return ReplicaFailures.allowsFailover(response.cause())
                ? Future.failedFuture(
                        new KvorumException(FailureCode.OUTCOME_UNKNOWN, "Only refusals passed the proxy"))
                : response;
    }
}
