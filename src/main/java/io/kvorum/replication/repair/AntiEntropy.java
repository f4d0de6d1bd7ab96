package io.kvorum.replication.repair;

import io.kvorum.cluster.Topology;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Scope;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Anti-entropy, which repairs the replicas of keys that no client reads. When another node may have missed records for
 * which no hint exists, that node becomes <em>due</em>: as soon as it is reachable, this node compares all the records
 * that the two share. These nodes become due:
 *
 * <ul>
 *   <li>a node whose hints {@link HintedHandoff} dropped, and a node that starts, because it may have lost what was not
 *       on disk
 *   <li>all other nodes when this node starts, because it has lost its hints for them; when a member leaves, because
 *       its hints leave with it; and when this node has received key ranges, because a source may have been the only
 *       holder of a record
 *   <li>all other nodes once a day, to cover any other cause
 * </ul>
 *
 * <p>Used on the coordinator's loop, except where a method says otherwise.
 *
 * @see <a href="https://www.allthingsdistributed.com/files/amazon-dynamo-sosp2007.pdf">Dynamo, 4.7</a>, where Merkle
 *     trees find the differences. Here only one level is stored, the {@link io.kvorum.ring.Sections}
 */
public final class AntiEntropy implements TopologyListener {
    /** Long enough for hints to be delivered first, which is cheaper than a comparison. */
    static final long CHECK_MILLIS = 10_000;

    static final long ALL_DUE_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final RecordWalk walk;
    private final Differences.Ports digests;
    private final ComparisonProgress progress;
    private final AtomicLong compared = new AtomicLong();
    private final Supplier<Ring> ring;
    /**
     * The nodes to compare with, and how often each has become due since the start of its last completed comparison.
     */
    private final Map<String, Integer> due = new ConcurrentSkipListMap<>();

    /** The periodic check, and the comparison that it has begun. */
    private Scope checks;

    private boolean isComparing;
    /** When all nodes last became due, on the monotonic clock. */
    private long allDueNanos;
    /**
     * Whether key ranges have arrived that have not made all nodes due yet. {@code receivedNanos} is the last arrival.
     */
    private volatile boolean received;

    private long receivedNanos;
    /**
     * Whether a move is making this node a member. Its records are then copies of the members', and a partial copy
     * differs from them everywhere.
     */
    private boolean isCopying;

    /**
     * Creates the service, which does nothing before {@link #start}.
     *
     * @param walk scans this node's records
     * @param ring the ring of the current topology
     */
    public AntiEntropy(BackgroundContext context, RecordWalk walk, Differences.Ports digests, Supplier<Ring> ring) {

        this.context = context;
        this.settings = context.settings();
        this.ports = context.ports();
        this.walk = walk;
        this.digests = digests;
        this.progress = new ComparisonProgress(context.tasks());
        this.checks = context.scope().child();
        this.ring = ring;
    }

    /** Makes all other nodes due, and starts the periodic check. Called once. */
    public void start() {
        missedByAll();
        restartChecks();
    }

    /** Makes a node due because it missed records for which no hint exists. */
    public void missed(String node) {
        if (!node.equals(settings.self()) && ring.get().nodes().contains(node)) {
            due.merge(node, 1, Integer::sum);
        }
    }

    /**
     * Notes that records of a key range transfer have arrived. Their source may have been the only holder, so all nodes
     * become due once no more records arrive.
     */
    public void received() {
        received = true;
        receivedNanos = ports.clock().nanoTime();
    }

    /** Makes all other nodes due, because any of them may lack records that this node holds. */
    public void missedByAll() {
        allDueNanos = ports.clock().nanoTime();
        ring.get().nodes().forEach(this::missed);
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        if (!now.nodes().containsAll(before.nodes())) {
            missedByAll();
        }
        due.keySet().retainAll(now.nodes());
        follow(after);
        boolean keysMoved =
                !before.members().equals(now.members()) || !before.placement().equals(now.placement());
        if (isComparing && (isCopying || keysMoved)) {
            // The comparison would take the records that former replicas remove for missing ones. And if this node has
            // left, the next one must follow the stricter rule for such a node.
            restartChecks();
        }
    }

    /** Notes the member list with which this node starts, or which it has now. */
    void follow(Topology topology) {
        isCopying = topology.layout().leadsTo(settings.self()) && !topology.isMember(settings.self());
    }

    /** Whether this node still has to compare its records with the given node's. Callable from any thread. */
    public boolean isDue(String node) {
        return due.containsKey(node) || (received && !node.equals(settings.self()));
    }

    /** The number of records that finished comparisons have read and compared one by one. Callable from any thread. */
    public long comparedRecords() {
        return compared.get();
    }

    private void restartChecks() {
        checks = checks.renew();
        isComparing = false;
        checks.onClose(progress::end);
        checks.every(CHECK_MILLIS, this::check);
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - nanos);
    }

    private Future<?> check() {
        if (millisSince(allDueNanos) >= ALL_DUE_MILLIS || (received && millisSince(receivedNanos) >= CHECK_MILLIS)) {
            missedByAll();
            received = false;
        }
        Map<String, Integer> now = new TreeMap<>(due);
        now.keySet().removeIf(node -> !ports.replicas().isUp(node));
        if (now.isEmpty() || isCopying) {
            progress.end();
            return Future.succeededFuture();
        }
        return checks.inChild(scope -> compare(scope, now));
    }

    private Future<Set<String>> compare(Scope scope, Map<String, Integer> now) {
        isComparing = true;
        Comparison comparison =
                new Comparison(context.in(scope), now.keySet(), ring.get(), walk, digests, progress, this::missed);
        return comparison.run().andThen(ended -> {
            compared.addAndGet(comparison.compared());
            isComparing = false;
            // A node that became due again meanwhile stays due, because the scan may already have passed the record
            // that it missed.
            ended.result().forEach(node -> due.remove(node, now.get(node)));
        });
    }
}
