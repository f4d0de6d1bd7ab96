package io.kvorum.replication.repair;

import io.kvorum.cluster.Backoff;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.Hints;
import io.kvorum.replication.RecentKeys;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.repair.HintQueue.Hint;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Hinted handoff: keeps in memory the records that a replica missed (hints), and delivers them with exponential backoff
 * until the replica accepts them or they are too old ({@code Retention.holdsOldValue}). This node gets hints too, when
 * its full disk made it drop a write that other replicas have.
 *
 * <p>Delivery is best effort. A restart loses the hints, each peer has a maximum number ({@code limits.hintRecords}),
 * and all hints share one memory limit, however many peers are down. At that limit the largest queue loses its oldest
 * hint, so that a long outage of one peer does not displace the hints for a peer that only restarts.
 * {@link AntiEntropy} repairs what was dropped.
 */
public final class HintedHandoff implements Hints {
    /**
     * The number of hints that this node keeps for itself even if the setting is lower, because no other node knows
     * that it lacks these records.
     */
    private static final int MIN_OWN_HINTS = 10_000;

    /** The maximum number of hints that are sent to one node at a time. */
    private static final int MAX_BATCH_HINTS = 128;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Predicate<String> isMember;
    private final Backoff backoff;
    private final Consumer<String> whenDropped;

    /**
     * The keys of values that were recently sent, and that no full replica refused. Such a value may still be in
     * transit.
     */
    private final RecentKeys sent;
    /** The reserved keys whose hint for a former replica was dropped while a delivery could still be in transit. */
    private final RecentKeys withdrawn;
    /** The hint queue of each node. Modified on the coordinator's loop, and read by metrics scrapes. */
    private final Map<String, Target> targets = new ConcurrentSkipListMap<>();

    /**
     * Creates the service without any hints.
     *
     * @param isMember whether a node belongs to the cluster now. No hint is kept for a node that has left, even if a
     *     write that was in progress at the time adds one later
     * @param backoff how long to wait before each further attempt at a peer
     * @param whenDropped receives each node for which a hint was dropped
     */
    public HintedHandoff(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Predicate<String> isMember,
            Backoff backoff,
            Consumer<String> whenDropped) {
        this.settings = settings;
        this.ports = ports;
        this.isMember = isMember;
        this.backoff = backoff;
        this.whenDropped = whenDropped;
        this.sent = new RecentKeys(ports.clock());
        this.withdrawn = new RecentKeys(ports.clock());
    }

    /** Adds a hint. Two hints for the same node and key are merged. */
    @Override
    public void add(String node, Record record) {
        if (isMember.test(node)) {
            targets.computeIfAbsent(node, Target::new).add(record);
            enforceMemoryLimit();
        }
    }

    /** Drops hints for peers until all hints fit. This node's own hints stay, because nothing would repair their loss. */
    private void enforceMemoryLimit() {
        long excess = -settings.backlogBytes();
        for (Target target : targets.values()) {
            excess += target.queue.bytes();
        }
        while (excess > 0) {
            Optional<Target> largest = targets.values().stream()
                    .filter(target -> !target.isOwn() && !target.queue.isEmpty())
                    .max(Comparator.comparingLong(target -> target.queue.bytes()));
            if (largest.isEmpty()) {
                return;
            }
            Hint oldest = largest.get().queue.oldest();
            largest.get().drop(oldest);
            excess -= oldest.bytes();
        }
    }

    private Record merge(Hint earlier, Record later) {
        Versioned both = earlier.versioned().merge(later.versioned(), settings.policy());
        return both.equals(later.versioned()) ? later : Record.of(later.key(), both);
    }

    /** The number of hints that wait for the node. Callable from any thread. */
    public int waiting(String node) {
        Target target = targets.get(node);
        return target == null ? 0 : target.queue.size();
    }

    /** An estimate of the heap that the hints for the node take. */
    public long bytes(String node) {
        Target target = targets.get(node);
        return target == null ? 0 : target.queue.bytes();
    }

    /**
     * The timestamp of each undelivered write of a key, by the node that the hint is for. A retry's barrier is left
     * out, or an operator would expect a write that was refused.
     */
    public Map<String, HybridTimestamp> hintsOf(String key) {
        Map<String, HybridTimestamp> hints = new TreeMap<>();
        targets.forEach((node, target) -> {
            Hint hint = target.queue.find(key);
            if (hint != null && hint.versioned().wasWritten()) {
                hints.put(node, hint.versioned().maxTimestamp());
            }
        });
        return hints;
    }

    /** Whether a hint may still bring a value of this key to a replica. */
    public boolean mayDeliverValue(String key) {
        return sent.wasNotedWithin(key, settings.retention().underWayMillis())
                || targets.values().stream()
                        .anyMatch(target -> hasValue(target.queue.find(key)) || hasValue(target.inFlight.get(key)));
    }

    /** Whether a hint for any of these keys is waiting or being delivered. */
    public boolean hasHintFor(Predicate<String> keys) {
        return targets.values().stream()
                .anyMatch(target -> target.queue.hasKey(keys)
                        || target.inFlight.keySet().stream().anyMatch(keys));
    }

    private static boolean hasValue(Hint hintOrNull) {
        return hintOrNull != null && hintOrNull.versioned().hasValue();
    }

    /** Discards the hints for a node that has left. */
    public void forget(String node) {
        Target target = targets.remove(node);
        if (target != null) {
            target.queue.clear();
        }
    }

    /**
     * Drops the hints of reserved keys for peers that were not replicas on the ring that has just been replaced.
     * Purges may have left such a peer out, so if it becomes a replica again, it has no promise floor at first that
     * would refuse a purged value.
     *
     * @param copied the nodes that have just joined by a move, and so have copied the floor of their new ranges
     */
    public void dropReservedOfFormerReplicas(Ring before, Ring now, List<String> copied) {
        for (Target target : targets.values()) {
            if (!target.isOwn() && !target.queue.isEmpty()) {
                KeyRanges replicated = (copied.contains(target.node) ? now : before).rangesOf(target.node);
                target.queue.all().stream()
                        .filter(hint -> !replicated.contains(hint.key())
                                && hint.versioned().isReserved())
                        .toList()
                        .forEach(target::withdraw);
            }
        }
    }

    /**
     * Drops the hints of a reserved key for the peers that do not replicate it, because its purge may not raise their
     * promise floors. Such a peer can regain the key before this node learns of that.
     *
     * @return whether no delivery to such a peer can be in transit any more
     */
    public boolean withdrawFromFormerReplicas(String key, Ring ring) {
        for (Target target : targets.values()) {
            Hint hint = target.queue.find(key);
            if (hint != null && !target.isOwn() && !ring.replicas(key).nodes().contains(target.node)) {
                target.withdraw(hint);
            }
        }
        return !withdrawn.wasNotedWithin(key, settings.retention().underWayMillis());
    }

    /** The hints for one node, and their delivery. */
    private final class Target {
        private final String node;
        private final HintQueue queue = new HintQueue();

        /** The hints that are being delivered, by key. Sending a hint does not remove it from the queue. */
        private final Map<String, Hint> inFlight = new HashMap<>();

        /** The number of consecutive batches that need a retry, which determines the backoff. */
        private int failedBatches;

        /** True from scheduling a batch until it has ended, so that batches never overlap. */
        private boolean scheduled;

        Target(String node) {
            this.node = node;
        }

        void add(Record record) {
            Hint earlier = queue.find(record.key());
            queue.put(Hint.of(earlier == null ? record : merge(earlier, record)));
            while (isOverfull()) {
                drop(queue.oldest());
            }
            schedule();
        }

        boolean isOwn() {
            return node.equals(settings.self());
        }

        private boolean isOverfull() {
            return isOwn()
                    ? queue.size() > Math.max(MIN_OWN_HINTS, settings.maxHints())
                            || queue.bytes() > Math.max(BusyThresholds.MIN_BACKLOG_BYTES, settings.backlogBytes())
                    : queue.size() > settings.maxHints();
        }

        void drop(Hint hint) {
            queue.remove(hint);
            // Dropping a record that has expired, and that no replica needs, is no loss.
            if (!isPurgeable(hint)) {
                ports.listener().hintDropped(node);
                whenDropped.accept(node);
            }
        }

        void withdraw(Hint hint) {
            if (hasValue(inFlight.get(hint.key()))
                    || sent.wasNotedWithin(hint.key(), settings.retention().underWayMillis())) {
                withdrawn.note(hint.key());
            }
            drop(hint);
        }

        private boolean isPurgeable(Hint hint) {
            return ports.clock().isConfirmed()
                    && settings.retention()
                            .isPurgeable(hint.record(), ports.clock().wallMillis());
        }

        /**
         * Removes the oldest hints if they have expired while the node was away, so that they do not displace other
         * hints.
         */
        private void removeExpired() {
            while (!queue.isEmpty() && isPurgeable(queue.oldest())) {
                queue.remove(queue.oldest());
            }
        }

        /**
         * Removes hints that hold an expired value of a reserved key, which must not wait here for days. The node may
         * hold an older value, so anti-entropy takes over.
         */
        private void removeExpiredReserved() {
            if (!ports.clock().isConfirmed()) {
                return;
            }
            long until = settings.retention().purgeableMillis(ports.clock().wallMillis());
            List<Hint> expired = queue.all().stream()
                    .filter(hint -> ReservedKeys.holdsExpiredValue(hint.versioned(), until))
                    .toList();
            expired.forEach(queue::remove);
            if (!expired.isEmpty()) {
                whenDropped.accept(node);
            }
        }

        private void schedule() {
            if (!scheduled && !queue.isEmpty()) {
                scheduled = true;
                ports.scheduler().after(backoff.delayMillis(failedBatches + 1), this::deliver);
            }
        }

        private void deliver() {
            if (!isMember.test(node)) {
                forget(node);
                return;
            }
            removeExpired();
            if (!ports.replicas().isUp(node)) {
                removeExpiredReserved();
                batchEnded(false);
                return;
            }
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            long now = ports.clock().wallMillis();
            List<Future<Void>> calls = new ArrayList<>();
            for (Hint hint : nextBatch()) {
                if (isPurgeable(hint)) {
                    queue.remove(hint);
                    continue;
                }
                Record record = hint.record();
                if (settings.retention().holdsOldValue(record, now)) {
                    // The key may have been deleted since, and the tombstone may be purged before this hint arrives.
                    if (ports.clock().isConfirmed()) {
                        drop(hint);
                    }
                    continue;
                }
                inFlight.put(hint.key(), hint);
                calls.add(ports.replicas()
                        .copy(node, record, until)
                        .compose(stored -> onDelivered(hint), failure -> onDeliveryFailed(hint, failure)));
            }
            Future.join(calls).onComplete(done -> batchEnded(done.succeeded()));
        }

        /**
         * The hints to send next. Sending encodes them, so the batches of all nodes together take only half of the memory
         * limit, in case a whole zone returns at once.
         */
        private List<Hint> nextBatch() {
            List<Hint> batch = new ArrayList<>();
            long room = settings.backlogBytes() / 2 / Math.max(1, targets.size());
            Iterator<Hint> oldest = queue.all().iterator();
            while (batch.size() < MAX_BATCH_HINTS && room >= 0 && oldest.hasNext()) {
                Hint hint = oldest.next();
                batch.add(hint);
                room -= hint.bytes();
            }
            return batch;
        }

        private Future<Void> onDelivered(Hint hint) {
            inFlight.remove(hint.key());
            if (hasValue(hint)) {
                sent.note(hint.key());
            }
            if (queue.remove(hint)) {
                ports.listener().hintsDelivered(node);
            }
            return Future.succeededFuture();
        }

        /** Handles a failed delivery. The result fails only if the hint needs a retry. */
        private Future<Void> onDeliveryFailed(Hint hint, Throwable failure) {
            if (ReplicaFailures.isReserved(failure)) {
                // A Paxos round repairs the key instead; see OpenPromises.
                return onDelivered(hint);
            }
            inFlight.remove(hint.key());
            if (hasValue(hint) && !ReplicaFailures.isFull(failure)) {
                sent.note(hint.key());
            }
            if (!ReplicaFailures.needsHint(failure)) {
                if (queue.remove(hint)) {
                    ports.listener().hintDropped(node);
                }
                return Future.succeededFuture();
            }
            if (queue.remove(hint)) {
                // Move the hint to the end of the queue, so that hints that keep failing do not starve the others.
                queue.put(hint);
            }
            return Future.failedFuture(failure);
        }

        private void batchEnded(boolean succeeded) {
            scheduled = false;
            failedBatches = succeeded ? 0 : failedBatches + 1;
            schedule();
        }
    }
}
