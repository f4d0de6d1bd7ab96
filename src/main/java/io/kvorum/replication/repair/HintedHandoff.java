package io.kvorum.replication.repair;

import io.kvorum.cluster.Backoff;
import io.kvorum.replication.Hints;
import io.kvorum.replication.RecentKeys;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Hinted handoff: keeps in memory the records that a replica missed (hints), and delivers them with exponential backoff
 * until the replica accepts them or they are too old ({@code Retention.holdsOldValue}). This node gets hints too, when
 * its full disk made it drop a write that other replicas have.
 *
 * <p>Delivery is best effort: the number of hints is bounded ({@code limits.hintRecords}), and a restart loses them.
 * {@link AntiEntropy} repairs what was dropped.
 */
public final class HintedHandoff implements Hints {
    /**
     * The maximum size of the hints for one peer. This limits large records, while the maximum count limits small ones.
     */
    static final long MAX_BYTES = 64L << 20;

    /** The size of the hints that are kept for one peer even when the heap is full. */
    private static final long MIN_BYTES = 8L << 20;

    /**
     * The number of hints that this node keeps for itself even if the setting is lower, because no other node knows
     * that it lacks these records.
     */
    private static final int OWN_RECORDS = 10_000;

    private static final int ROUND = 128;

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
    /** The hint queue of each node. Modified on the coordinator's loop, and read by metrics scrapes. */
    private final Map<String, Missed> missed = new ConcurrentSkipListMap<>();

    /**
     * Creates the service without any hints.
     *
     * @param isMember whether a node belongs to the cluster now. No hint is kept for a node that has left, even if a
     *     write that was in progress at the time adds one later
     * @param backoff how long to wait before each further attempt at a peer
     * @param whenDropped told of each node for which a hint was dropped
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
    }

    /** Adds a hint. Two hints for the same node and key are merged. */
    @Override
    public void add(String node, Record record) {
        if (isMember.test(node)) {
            missed.computeIfAbsent(node, Missed::new).add(record);
        }
    }

    private Record joined(Record earlier, Record later) {
        Versioned both = earlier.versioned().merge(later.versioned(), settings.policy());
        return both.equals(later.versioned()) ? later : Record.of(later.key(), both);
    }

    /** The number of hints that wait for the node. Callable from any thread. */
    public int waiting(String node) {
        Missed queue = missed.get(node);
        return queue == null ? 0 : queue.shownWaiting;
    }

    /** The timestamp of each waiting hint for a key, by the node that the hint is for. */
    public Map<String, HybridTimestamp> hintsOf(String key) {
        Map<String, HybridTimestamp> hints = new TreeMap<>();
        missed.forEach((node, queue) -> {
            Record record = queue.records.get(key);
            if (record != null) {
                hints.put(node, record.versioned().maxTimestamp());
            }
        });
        return hints;
    }

    /** Whether a hint may still bring a value of this key to a replica. */
    public boolean mayDeliverValue(String key) {
        return sent.wasNotedWithin(key, settings.retention().underWayMillis())
                || missed.values().stream()
                        .anyMatch(queue -> hasValue(queue.records.get(key)) || hasValue(queue.inFlight.get(key)));
    }

    private static boolean hasValue(Record recordOrNull) {
        return recordOrNull != null && !recordOrNull.versioned().values().isEmpty();
    }

    /** Discards the hints for a node that has left. */
    public void forget(String node) {
        Missed queue = missed.remove(node);
        if (queue != null) {
            queue.clear();
        }
    }

    private final class Missed {
        private final String node;
        private final LinkedHashMap<String, Record> records = new LinkedHashMap<>();
        private final Map<String, Record> inFlight = new HashMap<>();
        private long bytes;
        private int failedRounds;
        private boolean scheduled;
        /** The number of waiting hints, published for metrics scrapes. */
        private volatile int shownWaiting;

        Missed(String node) {
            this.node = node;
        }

        void add(Record record) {
            Record earlier = records.get(record.key());
            put(earlier == null ? record : joined(earlier, record));
            while (records.size() > maxRecords() || bytes > maxBytes()) {
                drop(eldest());
            }
            shownWaiting = records.size();
            schedule();
        }

        /**
         * The current size limit. A hint takes memory twice, as an encoded line and as values, and the space for both
         * shrinks as the node's own records fill the heap.
         */
        private long maxBytes() {
            return Math.max(MIN_BYTES, Math.min(MAX_BYTES, settings.readBytes().getAsLong() / 2));
        }

        private int maxRecords() {
            int max = settings.maxHints();
            return node.equals(settings.self()) ? Math.max(OWN_RECORDS, max) : max;
        }

        private void put(Record record) {
            Record earlier = records.remove(record.key());
            records.put(record.key(), record);
            bytes += record.line().length - (earlier == null ? 0 : earlier.line().length);
        }

        /** Removes the hint unless another hint for its key has replaced it. */
        private boolean remove(Record record) {
            boolean removed = records.remove(record.key(), record);
            bytes -= removed ? record.line().length : 0;
            shownWaiting = records.size();
            return removed;
        }

        private void drop(Record record) {
            remove(record);
            // Dropping a record that has expired, and that no replica needs, is no loss.
            if (!isPurgeable(record)) {
                ports.listener().hintDropped(node);
                whenDropped.accept(node);
            }
        }

        private boolean isPurgeable(Record record) {
            return ports.clock().isConfirmed()
                    && settings.retention().isPurgeable(record, ports.clock().wallMillis());
        }

        /**
         * Removes the oldest hints if they have expired while the node was away, so that they do not displace other
         * hints.
         */
        private void removeExpired() {
            while (!records.isEmpty() && isPurgeable(eldest())) {
                remove(eldest());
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
            List<Record> expired = records.values().stream()
                    .filter(record -> ReservedKeys.holdsExpiredValue(record.versioned(), until))
                    .toList();
            expired.forEach(this::remove);
            if (!expired.isEmpty()) {
                whenDropped.accept(node);
            }
        }

        private Record eldest() {
            return records.values().iterator().next();
        }

        void clear() {
            records.clear();
            bytes = 0;
            shownWaiting = 0;
        }

        private void schedule() {
            if (!scheduled && !records.isEmpty()) {
                scheduled = true;
                ports.scheduler().after(backoff.delayMillis(failedRounds + 1), this::deliver);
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
                roundEnded(false);
                return;
            }
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            long now = ports.clock().wallMillis();
            List<Future<Void>> calls = new ArrayList<>();
            for (Record record : round()) {
                if (isPurgeable(record)) {
                    remove(record);
                    continue;
                }
                if (settings.retention().holdsOldValue(record, now)) {
                    // The key may have been deleted since, and the tombstone may be purged before this hint arrives.
                    if (ports.clock().isConfirmed()) {
                        drop(record);
                    }
                    continue;
                }
                inFlight.put(record.key(), record);
                calls.add(ports.replicas().copy(node, record, until).transform(done -> settled(record, done.cause())));
            }
            Future.join(calls).onComplete(done -> roundEnded(done.succeeded()));
        }

        private List<Record> round() {
            List<Record> round = new ArrayList<>(Math.min(ROUND, records.size()));
            Iterator<Record> eldest = records.values().iterator();
            while (round.size() < ROUND && eldest.hasNext()) {
                round.add(eldest.next());
            }
            return round;
        }

        /**
         * Handles the outcome of one delivery. Succeeds if the hint needs no retry, which includes a permanent refusal.
         */
        private Future<Void> settled(Record record, Throwable failure) {
            inFlight.remove(record.key());
            if (hasValue(record) && !ReplicaFailures.isFull(failure)) {
                sent.note(record.key());
            }
            // If a Paxos promise made the replica refuse the hint, a Paxos round repairs the key instead; see
            // OpenPromises.
            if (failure == null || ReplicaFailures.isReserved(failure)) {
                if (remove(record)) {
                    ports.listener().hintsDelivered(node);
                }
                return Future.succeededFuture();
            }
            if (!ReplicaFailures.isForLater(failure)) {
                if (remove(record)) {
                    ports.listener().hintDropped(node);
                }
                return Future.succeededFuture();
            }
            if (records.remove(record.key(), record)) {
                // Move the hint to the end of the queue, so that hints that keep failing do not starve the others.
                records.put(record.key(), record);
            }
            return Future.failedFuture(failure);
        }

        private void roundEnded(boolean allSettled) {
            scheduled = false;
            failedRounds = allSettled ? 0 : failedRounds + 1;
            schedule();
        }
    }
}
