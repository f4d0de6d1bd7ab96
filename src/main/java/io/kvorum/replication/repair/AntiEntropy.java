package io.kvorum.replication.repair;

import io.kvorum.cluster.Topology;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Ring;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Brings the replicas of keys together that nobody reads. When another node may have missed records that nobody keeps for
 * it, this node compares with it all records that they share, as soon as it can be reached. That is so
 *
 * <ul>
 *   <li>for a node whose records {@link HintedHandoff} dropped, and for one that starts: it may have lost what was not on disk
 *   <li>for all others when this node starts, for it has forgotten what it kept for them; when a member leaves, with what it
 *       kept; and when this node received key ranges, for a source may have given what it alone had
 *   <li>for all others once a day, whatever the reason may be
 * </ul>
 *
 * <p>Used on the coordinator's loop, but for {@link #isDue}.
 *
 * @see <a href="https://www.allthingsdistributed.com/files/amazon-dynamo-sosp2007.pdf">Dynamo, 4.7</a>, where trees of
 *     hashes tell what differs; here only one level is kept, the {@link io.kvorum.ring.Sections}
 */
public final class AntiEntropy implements TopologyListener {
    /** Long enough for what was kept to be delivered first, which is cheaper. */
    static final long CHECK_MILLIS = 10_000;

    static final long ALL_DUE_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final RecordWalk walk;
    private final BucketDigests.Source buckets;
    private final AtomicLong compared = new AtomicLong();
    private final Supplier<Ring> ring;
    /** Nodes to compare with, and how often each has become due since the last comparison began that came to its end. */
    private final Map<String, Integer> due = new ConcurrentSkipListMap<>();

    private Scheduler.Cancellable check = () -> {};
    private Comparison comparison;
    /** When all nodes became due, on the monotonic clock. */
    private long allDueNanos;
    /** Whether key ranges have been received since, and when the last of them was. */
    private volatile boolean received;

    private long receivedNanos;

    /**
     * @param walk leads over this node's records
     * @param ring the ring of the topology in force
     */
    public AntiEntropy(
            ReplicationSettings settings,
            ReplicationPorts ports,
            RecordWalk walk,
            BucketDigests.Source buckets,
            Supplier<Ring> ring) {
        this.settings = settings;
        this.ports = ports;
        this.walk = walk;
        this.buckets = buckets;
        this.ring = ring;
    }

    /** Begins to look after what is due; to be called once. */
    public void start() {
        missedByAll();
        checkLater();
    }

    /** Begins nothing new. */
    public void stop() {
        check.cancel();
        if (comparison != null) {
            comparison.stop();
        }
    }

    /** The node missed records that nobody keeps for it. */
    public void missed(String node) {
        if (!node.equals(settings.self()) && ring.get().nodes().contains(node)) {
            due.merge(node, 1, Integer::sum);
        }
    }

    /** Records of key ranges have come, and more may follow; their source may have given what it alone took. */
    public void received() {
        received = true;
        receivedNanos = ports.clock().nanoTime();
    }

    /** Any node may have missed what this one has come to hold. */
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
        boolean left = before.nodes().contains(settings.self()) && !now.nodes().contains(settings.self());
        if (left && comparison != null) {
            // It goes by what a member may give; the next one will not.
            comparison.stop();
            comparison = null;
            checkLater();
        }
    }

    /** Whether this node still has to compare its records with those of the other one. Callable from any thread. */
    public boolean isDue(String node) {
        return due.containsKey(node) || (received && !node.equals(settings.self()));
    }

    /** Records that finished comparisons have read and compared one by one. Callable from any thread. */
    public long comparedRecords() {
        return compared.get();
    }

    private void checkLater() {
        check = ports.scheduler().after(CHECK_MILLIS, this::check);
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - nanos);
    }

    private void check() {
        if (millisSince(allDueNanos) >= ALL_DUE_MILLIS || (received && millisSince(receivedNanos) >= CHECK_MILLIS)) {
            missedByAll();
            received = false;
        }
        Map<String, Integer> now = new TreeMap<>(due);
        now.keySet().removeIf(node -> !ports.replicas().isUp(node));
        if (now.isEmpty()) {
            checkLater();
            return;
        }
        comparison = new Comparison(now.keySet(), ring.get(), settings, ports, walk, buckets, this::missed);
        comparison.start().onComplete(ended -> {
            compared.addAndGet(comparison.compared());
            comparison = null;
            // What was missed meanwhile may lie behind the walk.
            ended.result().forEach(node -> due.remove(node, now.get(node)));
            checkLater();
        });
    }
}
