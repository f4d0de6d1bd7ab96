package io.kvorum.replication.purge;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Compares the digests of the records that this node no longer replicates with each of their replicas in turn. It leaves
 * out the ranges of a replica that is down, or that refuses because it is still receiving them.
 */
final class CleanupComparison {
    private static final int BITS_PER_KEY = 16;
    private static final int MIN_BITS = 4_096;

    /** A busy replica may miss a call, and leaving out its ranges would cost another scan of the table. */
    private static final int ATTEMPTS = 5;

    private static final long RETRY_MILLIS = 1_000;
    private static final long REST_MILLIS = 1;

    private final ReplicationPorts ports;
    private final Scope scope;
    private final Cleanup.Host host;
    private final Ring ring;
    private final PositionSet differing;
    private final Supplier<Future<Void>> advanced;
    private final Queue<String> replicas = new ArrayDeque<>();
    private final Set<String> unavailable = new TreeSet<>();
    /** The generation of each replica before it was compared. */
    private final Map<String, Long> generations = new HashMap<>();

    private final Promise<Void> ended = Promise.promise();
    /** The ranges for which no replica has been unavailable. */
    private KeyRanges compared;
    /** Null before the first search. */
    private Differences search;

    /** Whether a node has computed digests for the latest search. */
    private boolean hasPolled;

    private boolean wasInterrupted;

    /**
     * Prepares a comparison of these ranges.
     *
     * @param keys about how many keys this node has in all
     * @param advanced called during and after each step, and completes when the next may follow
     */
    CleanupComparison(
            BackgroundContext context,
            Cleanup.Host host,
            Ring ring,
            KeyRanges ranges,
            long keys,
            Supplier<Future<Void>> advanced) {
        this.ports = context.ports();
        this.scope = context.scope().child();
        this.host = host;
        this.ring = ring;
        this.compared = ranges;
        this.differing = new PositionSet(ranges, MIN_BITS + BITS_PER_KEY * keys);
        this.advanced = advanced;
    }

    /**
     * Completes when all replicas have had their turn. Never fails.
     *
     * @param doubtful the replicas that were unavailable last time. They go first, so that the others do not scan in vain
     */
    Future<Void> run(Set<String> doubtful) {
        ring.nodes().stream()
                .sorted(Comparator.comparing(node -> ports.replicas().isUp(node) && !doubtful.contains(node)))
                .forEach(replicas::add);
        scope.after(0, this::nextReplica);
        return ended.future();
    }

    /** The ranges that were compared with all their replicas. */
    KeyRanges compared() {
        return compared;
    }

    /** The replicas whose ranges were left out. */
    Set<String> unavailable() {
        return unavailable;
    }

    /** Whether a replica was left out because it failed in the middle of a search, instead of refusing it. */
    boolean wasInterrupted() {
        return wasInterrupted;
    }

    /** Whether every replica held this node's records at the position. Callable from any thread after the end. */
    boolean isConfirmed(long position) {
        return compared.contains(position) && !differing.mayContain(position);
    }

    /** Whether no replica is known to have lost data since it was compared. */
    boolean isValid() {
        return generations.entrySet().stream()
                .allMatch(replica -> host.generation().applyAsLong(replica.getKey()) == replica.getValue());
    }

    private void nextReplica() {
        for (String node = replicas.poll(); node != null; node = replicas.poll()) {
            KeyRanges shared = ring.rangesOf(node).within(compared);
            if (!shared.isEmpty()) {
                generations.put(node, host.generation().applyAsLong(node));
                search(node, shared, 1);
                return;
            }
        }
        scope.close();
        ended.complete();
    }

    private void search(String node, KeyRanges ranges, int attempt) {
        hasPolled = false;
        if (ports.replicas().isUp(node)) {
            search = new Differences(
                    scope,
                    host.digests().reportingPolls(scope, this::polled),
                    node,
                    ranges,
                    Differences.Side.OWN_SUBSET);
            step(node, ranges, attempt);
        } else {
            failed(node, ranges, attempt);
        }
    }

    private void polled() {

        hasPolled = true;
        // A poll moves no records, so nothing waits for the rate limit.
        Future<Void> unused = advanced.get();
    }

    private void step(String node, KeyRanges ranges, int attempt) {
        search.next().onComplete((found, failure) -> {
            if (failure == null) {
                differing.add(found);
                Runnable next = search.hasNext() ? () -> step(node, ranges, attempt) : this::nextReplica;
                advanced.get().onSuccess(allowed -> scope.after(REST_MILLIS, next));
                return;
            }
            KeyRanges left = ranges.minus(search.searched());
            failed(node, left, left.equals(ranges) ? attempt : 1);
        });
    }

    private void failed(String node, KeyRanges ranges, int attempt) {
        if (attempt < ATTEMPTS) {
            scope.after(RETRY_MILLIS, () -> search(node, ranges, attempt + 1));
            return;
        }
        unavailable.add(node);
        wasInterrupted |= hasPolled;
        compared = compared.minus(ranges);
        scope.after(REST_MILLIS, this::nextReplica);
    }
}
