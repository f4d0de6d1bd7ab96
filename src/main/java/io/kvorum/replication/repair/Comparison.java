package io.kvorum.replication.repair;

import io.kvorum.quorum.ReadTally;
import io.kvorum.quorum.RepairPlan;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.PreferenceList;
import io.kvorum.ring.RangeKeys;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One run of anti-entropy between this node and some others. It finds key ranges that may differ
 * ({@link Differences}), then scans this node's records in those ranges, and repeats that until all are compared. A record that
 * differs is repaired on all its replicas.
 */
final class Comparison implements PacedWalk.Visitor {
    /** The pause between the searches for differing sections at two nodes. */
    private static final long REST_MILLIS = 1;

    private final Set<String> others;
    /** Replicas that failed and are left out; the next comparison asks them again. */
    private final Set<String> absent = new TreeSet<>();
    /** Replicas that had no free space for a record. They stay due for the next comparison. */
    private final Set<String> full = new TreeSet<>();

    private final Ring ring;
    private final boolean isMember;
    /**
     * The ranges that this node compares. A node that has left compares all ranges: it is no longer a replica, but may
     * be the only holder of a write that it accepted before it learned that.
     */
    private final KeyRanges ownRanges;

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Consumer<String> whenMissed;
    private final ReadRepair repair;
    private final Promise<Set<String>> end = Promise.promise();
    /** For each other node, the ranges in which its records may differ. Not modified during a scan. */
    private Map<String, KeyRanges> differing = new TreeMap<>();

    /** The other nodes whose differing ranges have not been searched yet. */
    private final Iterator<String> left;

    private final RecordWalk records;
    private final Differences.Ports digests;
    private final ComparisonProgress progress;
    /** The latest search; null before the first, and once only the last scan remains. */
    private Differences search;
    /** The node of the latest search. */
    private String searched;
    /** The latest scan; null before the first. */
    private PacedWalk walk;

    private long compared;
    private long repaired;

    /**
     * Prepares a comparison.
     *
     * @param others the nodes to compare with, at least one
     * @param whenMissed told of further replicas that may lack a record that the comparison found
     */
    Comparison(
            BackgroundContext context,
            Set<String> others,
            Ring ring,
            RecordWalk records,
            Differences.Ports digests,
            ComparisonProgress progress,
            Consumer<String> whenMissed) {
        this.context = context;
        this.settings = context.settings();
        this.ports = context.ports();
        this.others = new TreeSet<>(others);
        this.left = List.copyOf(others).iterator();
        this.ring = ring;
        this.isMember = ring.nodes().contains(settings.self());
        this.ownRanges = isMember ? ring.rangesOf(settings.self()) : KeyRanges.ALL;
        this.records = records;
        this.digests = digests.reportingPolls(context.scope(), progress::polled);
        this.progress = progress;
        this.whenMissed = whenMissed;
        this.repair = new ReadRepair(settings, ports);
    }

    /** Yields the nodes with which all records were compared and repaired. Never fails. */
    Future<Set<String>> run() {
        ports.listener().comparing(Set.copyOf(others));
        Map<String, KeyRanges> shared = new TreeMap<>();
        others.forEach(other -> shared.put(other, sharedWith(other)));
        progress.begin(shared);
        searchNext();
        return end.future();
    }

    private KeyRanges sharedWith(String other) {
        return ring.rangesOf(other).within(ownRanges);
    }

    /**
     * Searches one node at a time, because in a large cluster searching all at once would stall the event loop. The
     * findings of short searches share one scan, while a long search alternates with scans.
     */
    private void searchNext() {
        if (search != null && search.hasNext() && others.contains(searched)) {
            continueSearch();
        } else if (left.hasNext()) {
            searched = left.next();
            search = new Differences(context.scope(), digests, searched, sharedWith(searched), Differences.Side.OWN);
            continueSearch();
        } else {
            search = null;
            scan();
        }
    }

    private void continueSearch() {
        search.next().onComplete((found, failure) -> {
            if (failure != null) {
                others.remove(searched);
            } else {
                differing.merge(searched, found, KeyRanges::plus);
                progress.searched(searched, search.searched(), Math.max(found.count(), search.foundRecords()));
            }
            boolean scansNow = failure == null && search.hasNext() && !found.isEmpty();
            context.scope().after(REST_MILLIS, scansNow ? this::scan : this::searchNext);
        });
    }

    private void scan() {
        walk = new PacedWalk(context, records, this);
        walk.run().onSuccess(this::scanned);
    }

    /** The number of records that have been compared one by one. */
    long compared() {
        return compared;
    }

    @Override
    public boolean wants(String key) {
        return ring.replicas(key).nodes().stream().anyMatch(node -> mayDiffer(node, key));
    }

    @Override
    public Predicate<String> wanted() {
        return new RangeKeys(differing.values().stream().reduce(KeyRanges::plus).orElse(KeyRanges.NONE), this::wants);
    }

    private boolean mayDiffer(String node, String key) {
        return differing.getOrDefault(node, KeyRanges.NONE).contains(key);
    }

    /** Whether no node remains whose records may differ. */
    @Override
    public boolean isDone() {
        return others.stream()
                .allMatch(node -> differing.getOrDefault(node, KeyRanges.NONE).isEmpty());
    }

    @Override
    public Future<Void> advanced(long bytes) {
        return progress.visited(walk.visited(), bytes);
    }

    /** Leaves these nodes to a later comparison. */
    @Override
    public void giveUp(Set<String> nodes) {
        others.removeAll(nodes);
        absent.addAll(nodes);
    }

    private void scanned(boolean whole) {
        compared += walk.visited();
        progress.scanned();
        boolean canGoOn = whole && !full.contains(settings.self());
        if (canGoOn && search != null) {
            differing = new TreeMap<>();
            searchNext();
            return;
        }
        others.removeAll(full);
        if (!canGoOn) {
            others.clear();
        }
        ports.listener().compared(Set.copyOf(others), compared, repaired);
        progress.compared(others, repaired);
        end.complete(others);
    }

    @Override
    public Future<?> visit(List<Replicas.DigestedRecord> held, PacedWalk.Part part) {
        long now = ports.clock().wallMillis();
        return PacedWalk.each(
                held, own -> isMember || mayHandOver(own.record(), now) ? visit(own, part) : Future.succeededFuture());
    }

    /**
     * Whether a node that has left may send this record. It sends no old value, because the key may have been deleted
     * and the tombstone purged since. Old tombstones would do no harm, but every comparison would bring all of them
     * back.
     */
    private boolean mayHandOver(Record record, long now) {
        return !settings.retention().isOld(record, now) && !settings.retention().holdsOldValue(record, now);
    }

    private Future<Void> visit(Replicas.DigestedRecord own, PacedWalk.Part part) {
        String key = own.record().key();
        PreferenceList replicas = ring.replicas(key);
        long until = ports.nanosIn(settings.peerTimeoutMillis());
        List<Future<Record>> answers = new ArrayList<>(replicas.size());
        for (String node : replicas.nodes()) {
            if (others.contains(node) && mayDiffer(node, key)) {
                answers.add(ports.replicas()
                        .fetch(node, key, own, until)
                        .onSuccess(record -> {
                            if (record != null && !record.equals(own.record())) {
                                part.answered(record.line().length);
                            }
                        })
                        .onFailure(failure -> part.failed(node)));
            }
        }
        return Future.join(answers)
                .transform(ended -> answers.stream()
                                .allMatch(answer ->
                                        answer.failed() || own.record().equals(answer.result()))
                        ? Future.succeededFuture()
                        : bringTogether(key, replicas, part));
    }

    private Future<Void> bringTogether(String key, PreferenceList replicas, PacedWalk.Part part) {
        long until = ports.nanosIn(settings.peerTimeoutMillis());
        // Read the record again, because it may have changed since the scan returned it.
        return ports.replicas().lookup(key, Long.MAX_VALUE, true, until).transform((own, failure) -> {
            if (failure != null || !own.known()) {
                others.forEach(part::failed);
                return Future.succeededFuture();
            }
            return bringTogether(key, replicas, own, until, part);
        });
    }

    private Future<Void> bringTogether(
            String key, PreferenceList replicas, Replicas.Lookup own, long until, PacedWalk.Part part) {
        // Ask all replicas, because a write whose coordinator was lost may be on any one of them.
        List<String> nodes = replicas.nodes().stream()
                .filter(node -> !node.equals(settings.self()) && !absent.contains(node))
                .toList();
        List<String> all = new ArrayList<>(nodes);
        all.add(settings.self());
        ReadTally tally = new ReadTally(key, all, all.size(), settings.policy());
        tally.responded(settings.self(), own.record());
        List<Future<Record>> answers = new ArrayList<>(nodes.size());
        for (String node : nodes) {
            answers.add(ports.replicas()
                    .fetch(node, key, own.held(), until)
                    .onSuccess(record -> tally.responded(node, record))
                    .onFailure(failure -> failed(node, part)));
        }
        return Future.join(answers).transform(ended -> repair(tally, part));
    }

    private void failed(String node, PacedWalk.Part part) {
        if (node.equals(settings.self())) {
            others.forEach(part::failed);
        } else if (others.contains(node)) {
            part.failed(node);
        } else if (absent.add(node)) {
            whenMissed.accept(node);
        }
    }

    private Future<Void> repair(ReadTally tally, PacedWalk.Part part) {
        if (!tally.hasStale() || !repair.shouldRepair(tally.mergedRecord())) {
            return Future.succeededFuture();
        }
        RepairPlan plan = tally.repairPlan();
        List<Future<Void>> sent = new ArrayList<>(plan.stale().size());
        for (String node : plan.stale()) {
            if (!isMember && node.equals(settings.self())) {
                continue;
            }
            sent.add(repair.send(node, plan.merged())
                    .onSuccess(stored -> repaired++)
                    .onFailure(failure -> {
                        if (ReplicaFailures.isFull(failure)) {
                            full.add(node);
                        } else if (ReplicaFailures.isTransient(failure)) {
                            failed(node, part);
                        }
                    }));
        }
        return Future.join(sent).transform(ended -> Future.succeededFuture());
    }
}
