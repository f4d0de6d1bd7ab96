package io.kvorum.replication.quarantine;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Member;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.digest.OccupiedRanges;
import io.kvorum.replication.quarantine.PurgeStatus.State;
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
 * Finds the records of a large store that {@link Quarantine} must ask the other replicas about, and returns their keys in
 * parts. It compares digests with each replica that is known to serve its keys. A record that all of those hold too
 * needs no question: their answers would keep its values, and would add nothing to it. The last part has the ranges for
 * which there was no such replica.
 *
 * <p>A node reports digests even if its own files are old. A step therefore counts only if the replica's status allows it
 * both before and after, and the replica has not restarted in between.
 */
final class QuarantineSearch {
    /** A replica whose searches fail so often without progress is only asked about single records. */
    private static final int ATTEMPTS = 5;

    private static final long RETRY_MILLIS = 1_000;

    /** From this share of the records on, a scan of all records costs less than a lookup of each. */
    private static final double DENSE_SHARE = 1.0 / 16;

    private final String self;
    private final Scope scope;
    private final OldFiles.Host host;
    private final PurgeStatuses statuses;
    private final Ring ring;
    private final Differences.Ports digests;
    /** For each other replica, the occupied ranges that have yet to be compared with it. */
    private final Map<String, KeyRanges> left = new TreeMap<>();

    private final Map<String, Integer> failures = new HashMap<>();
    /** The share of the ring that holds records. */
    private double occupiedShare;
    /** The sum of the shares in {@link #left} at the start. */
    private double totalShare;
    /** The occupied ranges that no replica has been compared for; null until they are known. */
    private KeyRanges uncompared;
    /** Null between two searches. */
    private Turn turn;

    private boolean isAtLastPart;

    /** The search at one start of one replica. */
    private record Turn(Member replica, Incarnation incarnation, Differences search) {}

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
        return isAtLastPart;
    }

    /** Whether a replica has become available that can spare this node some of the last part. */
    boolean canShortenLastPart(Map<String, PurgeStatus> others) {
        return isAtLastPart
                && left.keySet().stream()
                        .anyMatch(node -> isCandidate(node, others)
                                && !left.get(node).within(uncompared).isEmpty());
    }

    /** How much has been compared, from 0 to 1. */
    double share() {
        return totalShare == 0 ? 0 : Math.max(0, 1 - leftShare() / totalShare);
    }

    private double leftShare() {
        return left.values().stream().mapToDouble(KeyRanges::share).sum();
    }

    /** Yields the keys of the next part; empty if a step has found none. Fails only if this node's storage does. */
    Future<Optional<Predicate<String>>> next() {
        if (uncompared == null) {
            return OccupiedRanges.find(scope, digests, KeyRanges.ALL).compose(this::begin);
        }
        return turn == null ? scope.guard(statuses.ofOthers()).compose(this::nextTurn) : step();
    }

    private Future<Optional<Predicate<String>>> begin(KeyRanges occupied) {
        uncompared = occupied;
        occupiedShare = occupied.share();
        ring.nodes().stream()
                .filter(node -> !node.equals(self))
                .forEach(node -> left.put(node, ring.rangesOf(node).within(occupied)));
        totalShare = leftShare();
        return next();
    }

    private Future<Optional<Predicate<String>>> nextTurn(Map<String, PurgeStatus> others) {
        Optional<String> node =
                left.keySet().stream().filter(any -> isCandidate(any, others)).findFirst();
        isAtLastPart = node.isEmpty();
        if (isAtLastPart) {
            boolean isDense = uncompared.share() > DENSE_SHARE * occupiedShare;
            return Future.succeededFuture(isDense ? Optional.of(uncompared::contains) : keysOf(uncompared));
        }
        String id = node.get();
        turn = new Turn(
                host.members().membership().topology().lastKnown(id).orElseThrow(),
                incarnationOf(id).orElseThrow(),
                new Differences(scope, digests, id, left.get(id), Differences.Side.OWN));
        return step();
    }

    private static Optional<Predicate<String>> keysOf(KeyRanges ranges) {
        return ranges.isEmpty() ? Optional.empty() : Optional.of(new RangeKeys(ranges, key -> true));
    }

    private boolean isCandidate(String node, Map<String, PurgeStatus> others) {
        return !left.get(node).isEmpty()
                && failures.getOrDefault(node, 0) < ATTEMPTS
                && others.containsKey(node)
                && servesItsKeys(others.get(node))
                && incarnationOf(node).isPresent();
    }

    /** Whether a node would answer a fetch of any of its keys, in which case its copy of a value disproves a purge. */
    private static boolean servesItsKeys(PurgeStatus status) {
        return status.state() == State.COMPLETE
                || (status.state() == State.UNVERIFIED && status.awaited().isEmpty());
    }

    private Optional<Incarnation> incarnationOf(String node) {
        return host.members().incarnationMonitor().incarnations().knownOf(node);
    }

    private Future<Optional<Predicate<String>>> step() {
        Turn of = turn;
        String node = of.replica().id();
        return of.search()
                .next()
                .compose(found -> statuses.of(of.replica())
                        .compose(status -> servesItsKeys(status) && hasKeptRunning(of)
                                ? Future.succeededFuture(found)
                                : Future.<KeyRanges>failedFuture("Node " + node + " may have compared old files")))
                .transform((found, failure) -> failure == null ? compared(of, found) : failed(of));
    }

    private boolean hasKeptRunning(Turn of) {
        return incarnationOf(of.replica().id())
                .filter(of.incarnation()::isSameStart)
                .isPresent();
    }

    private Future<Optional<Predicate<String>>> compared(Turn of, KeyRanges found) {
        KeyRanges searched = of.search().searched();
        left.compute(of.replica().id(), (node, ranges) -> ranges.minus(searched));
        uncompared = uncompared.minus(searched);
        if (!searched.isEmpty()) {
            failures.remove(of.replica().id());
        }
        turn = of.search().hasNext() ? of : null;
        return Future.succeededFuture(keysOf(found));
    }

    private Future<Optional<Predicate<String>>> failed(Turn of) {
        turn = null;
        failures.merge(of.replica().id(), 1, Integer::sum);
        return scope.delay(RETRY_MILLIS).compose(paused -> next());
    }
}
