package io.kvorum.replication.quarantine;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Member;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.digest.OccupiedRanges;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the records of a large store that {@link Quarantine} must ask the other replicas about.
 *
 * <p>A node on old files may hold values that the others have deleted and purged, but asking about every record is slow. A record that the
 * other replicas hold too needs no question: their answers would keep its values, and would add nothing to it. So the search compares
 * digests with one replica after another, and each {@link #next} returns a <i>part</i>: the keys for which one step of a comparison has
 * found a difference. The <i>last part</i> has all keys that no replica could be compared for.
 *
 * <p>A node reports digests even if its own files are old, and two such nodes must not confirm each other. A step therefore counts only if
 * the replica serves its keys both before and after it, and has not restarted in between.
 */
final class QuarantineSearch {
    /** A replica whose comparisons fail so often without progress is only asked about single records. */
    private static final int MAX_FAILURES = 5;

    /** The pause after a failed step. */
    private static final long RETRY_MILLIS = 1_000;

    /** From this share of the records on, a scan of all records costs less than a lookup of each. */
    private static final double DENSE_SHARE = 1.0 / 16;

    private final String self;
    /** Open until this attempt at the check ends. */
    private final Scope scope;
    /** Supplies the members' addresses and incarnations. */
    private final OldFiles.Host host;
    /** Asks the other members whether they serve their keys. */
    private final PurgeStatuses statuses;
    /** The ring when the search began. The check starts over if the members change. */
    private final Ring ring;

    private final Differences.Ports digests;

    private Phase phase = Phase.FINDING_RECORDS;
    /** The running comparison; null unless the phase is {@link Phase#COMPARING}. */
    private ReplicaComparison comparison;

    /** For each other replica, the ranges that hold records here, and have yet to be compared with it. They only shrink. */
    private final Map<String, KeyRanges> remaining = new TreeMap<>();
    /** The ranges that hold records here, and have not been compared with any replica. They only shrink. */
    private KeyRanges uncompared;
    /** For each replica, how many steps have failed since the last one that made progress. */
    private final Map<String, Integer> failures = new HashMap<>();

    /** The share of the ring that holds records here. */
    private double occupiedShare;
    /** The sum of the shares in {@link #remaining} at the start, against which progress is measured. */
    private double totalShare;

    private enum Phase {
        /** The ranges in which this node has records are not known yet, so the ranges and shares above are not set. */
        FINDING_RECORDS,
        /** The next step chooses a replica to compare with. */
        CHOOSING_REPLICA,
        /** The next step continues the running comparison. */
        COMPARING,
        /** No replica could be chosen, so the last part has been returned. The search can go on if one becomes available. */
        AT_LAST_PART
    }

    /** The comparison with one replica. It is valid only while the replica keeps the incarnation that it had at the beginning. */
    private record ReplicaComparison(Member replica, Incarnation incarnation, Differences differences) {}

    /** @param advanced called while a step makes progress, until the scope closes */
    QuarantineSearch(
            Scope scope, String self, OldFiles.Host host, PurgeStatuses statuses, Ring ring, Runnable advanced) {
        this.self = self;
        this.scope = scope;
        this.host = host;
        this.statuses = statuses;
        this.ring = ring;
        this.digests = host.digests().reportingPolls(scope, advanced);
    }

    /** Whether the part that was returned last ends the search. */
    boolean isAtLastPart() {
        return phase == Phase.AT_LAST_PART;
    }

    /** Whether a replica has become available that can spare this node some of the last part. */
    boolean canShortenLastPart(Map<String, PurgeStatus> others) {
        return isAtLastPart()
                && remaining.keySet().stream()
                        .anyMatch(node -> canCompareWith(node, others)
                                && !remaining.get(node).within(uncompared).isEmpty());
    }

    /** How much has been compared, from 0 to 1. */
    double share() {
        return totalShare == 0 ? 0 : Math.max(0, 1 - remainingShare() / totalShare);
    }

    private double remainingShare() {
        return remaining.values().stream().mapToDouble(KeyRanges::share).sum();
    }

    /** Yields the keys of the next part; empty if a step has found none. Fails only if this node's storage does. */
    Future<Optional<Predicate<String>>> next() {
        return switch (phase) {
            case FINDING_RECORDS ->
                OccupiedRanges.find(scope, digests, KeyRanges.ALL).compose(this::begin);
            case CHOOSING_REPLICA, AT_LAST_PART ->
                scope.guard(statuses.ofOthers()).compose(this::chooseReplica);
            case COMPARING -> step(comparison);
        };
    }

    private Future<Optional<Predicate<String>>> begin(KeyRanges occupied) {
        phase = Phase.CHOOSING_REPLICA;
        uncompared = occupied;
        occupiedShare = occupied.share();
        ring.nodes().stream()
                .filter(node -> !node.equals(self))
                .forEach(node -> remaining.put(node, ring.rangesOf(node).within(occupied)));
        totalShare = remainingShare();
        return next();
    }

    /** Begins a comparison with the first replica that qualifies, or yields the last part if none does. */
    private Future<Optional<Predicate<String>>> chooseReplica(Map<String, PurgeStatus> others) {
        Optional<String> chosen = remaining.keySet().stream()
                .filter(node -> canCompareWith(node, others))
                .findFirst();
        if (chosen.isEmpty()) {
            phase = Phase.AT_LAST_PART;
            return Future.succeededFuture(lastPart());
        }
        String id = chosen.get();
        comparison = new ReplicaComparison(
                host.members().membership().topology().lastKnown(id).orElseThrow(),
                incarnationOf(id).orElseThrow(),
                new Differences(scope, digests, id, remaining.get(id), Differences.Side.OWN));
        phase = Phase.COMPARING;
        return step(comparison);
    }

    /** A plain predicate makes the store scan all its records, whereas {@link RangeKeys} lets it look the ranges up. */
    private Optional<Predicate<String>> lastPart() {
        boolean isDense = uncompared.share() > DENSE_SHARE * occupiedShare;
        return isDense ? Optional.of(uncompared::contains) : keysOf(uncompared);
    }

    private static Optional<Predicate<String>> keysOf(KeyRanges ranges) {
        return ranges.isEmpty() ? Optional.empty() : Optional.of(new RangeKeys(ranges, key -> true));
    }

    private boolean canCompareWith(String node, Map<String, PurgeStatus> others) {
        return !remaining.get(node).isEmpty()
                && failures.getOrDefault(node, 0) < MAX_FAILURES
                && others.containsKey(node)
                && others.get(node).servesItsKeys()
                && incarnationOf(node).isPresent();
    }

    private Optional<Incarnation> incarnationOf(String node) {
        return host.members().incarnationMonitor().incarnations().knownOf(node);
    }

    /** Takes one step of the comparison, and yields the keys that differ. */
    private Future<Optional<Predicate<String>>> step(ReplicaComparison running) {
        return running.differences()
                .next()
                .compose(found -> requireStillServing(running, found))
                .transform((found, failure) -> failure == null ? stepSucceeded(running, found) : stepFailed(running));
    }

    /** Yields the ranges that a step has found, provided that the replica still serves its keys and has not restarted. */
    private Future<KeyRanges> requireStillServing(ReplicaComparison running, KeyRanges found) {
        return statuses.of(running.replica())
                .compose(status -> status.servesItsKeys() && hasKeptRunning(running)
                        ? Future.succeededFuture(found)
                        : Future.failedFuture("Node " + running.replica().id() + " may have compared old files"));
    }

    private boolean hasKeptRunning(ReplicaComparison running) {
        return incarnationOf(running.replica().id())
                .filter(running.incarnation()::isSameStart)
                .isPresent();
    }

    private Future<Optional<Predicate<String>>> stepSucceeded(ReplicaComparison running, KeyRanges found) {
        KeyRanges searched = running.differences().searched();
        remaining.compute(running.replica().id(), (node, ranges) -> ranges.minus(searched));
        uncompared = uncompared.minus(searched);
        if (!searched.isEmpty()) {
            failures.remove(running.replica().id());
        }
        if (!running.differences().hasNext()) {
            endComparison();
        }
        return Future.succeededFuture(keysOf(found));
    }

    private Future<Optional<Predicate<String>>> stepFailed(ReplicaComparison running) {
        endComparison();
        failures.merge(running.replica().id(), 1, Integer::sum);
        return scope.delay(RETRY_MILLIS).compose(paused -> next());
    }

    private void endComparison() {
        phase = Phase.CHOOSING_REPLICA;
        comparison = null;
    }
}
