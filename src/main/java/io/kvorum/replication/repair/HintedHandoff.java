package io.kvorum.replication.repair;

import io.kvorum.cluster.Backoff;
import io.kvorum.replication.Hints;
import io.kvorum.replication.RecentKeys;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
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
 * Hinted handoff: keeps, in memory, the records that a replica missed, and delivers them with exponential backoff until it took
 * them or they are too old ({@link Retention#holdsOldValue}). This node is such a replica too when its full disk took back a
 * write that others have. It is a help, not a promise: its room is bounded ({@code
 * limits.hintRecords}), and a restart forgets it. {@link AntiEntropy} finds what it dropped.
 */
public final class HintedHandoff implements Hints {
    /** Bytes of records kept for each peer: what counts for small records is their number, for large ones this. */
    static final long MAX_BYTES = 64L << 20;

    /** So many are kept also when the heap is full. */
    private static final long MIN_BYTES = 8L << 20;

    /** Records kept for this node itself, whatever the setting: nobody else knows that it lacks them. */
    private static final int OWN_RECORDS = 10_000;

    private static final int ROUND = 128;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Predicate<String> isMember;
    private final Backoff backoff;
    private final Consumer<String> whenDropped;

    /** Keys of values that were sent and not refused. */
    private final RecentKeys sent;
    /** Changed on the coordinator's loop, read by scrapes of the metrics. */
    private final Map<String, Missed> missed = new ConcurrentSkipListMap<>();

    /**
     * @param isMember whether the node belongs to the cluster now; nothing is kept for one that left, not even what a
     *     write that was under way then adds later
     * @param backoff how long to wait before each further attempt at a peer
     * @param whenDropped told of the node for which there was no room for a record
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

    /** Two records of one key become their merge. */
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

    /** Records that wait for the node. Callable from any thread. */
    public int waiting(String node) {
        Missed queue = missed.get(node);
        return queue == null ? 0 : queue.shownWaiting;
    }

    /** The timestamps of the records of a key that wait, by the node that each waits for. */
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

    /** Forgets what waits for a node that left. */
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
        /** How many records wait, as scrapes of the metrics see it. */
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

        /** A hint is held as a line and as values, and the room for both shrinks as the node's own records fill the heap. */
        private long maxBytes() {
            return Math.max(MIN_BYTES, Math.min(MAX_BYTES, settings.readBytes().getAsLong() / 2));
        }

        private int maxRecords() {
            int most = settings.maxHints();
            return node.equals(settings.self()) ? Math.max(OWN_RECORDS, most) : most;
        }

        private void put(Record record) {
            Record earlier = records.remove(record.key());
            records.put(record.key(), record);
            bytes += record.line().length - (earlier == null ? 0 : earlier.line().length);
        }

        /** Removes the record unless another of its key has taken its place. */
        private boolean remove(Record record) {
            boolean removed = records.remove(record.key(), record);
            bytes -= removed ? record.line().length : 0;
            shownWaiting = records.size();
            return removed;
        }

        private void drop(Record record) {
            remove(record);
            // What has ended nobody misses.
            if (!isForgettable(record)) {
                ports.listener().hintDropped(node);
                whenDropped.accept(node);
            }
        }

        private boolean isForgettable(Record record) {
            return ports.clock().isConfirmed()
                    && settings.retention().isForgettable(record, ports.clock().wallMillis());
        }

        /** While the node is away the eldest may have ended, and would take the room of others. */
        private void removeExpired() {
            while (!records.isEmpty() && isForgettable(eldest())) {
                remove(eldest());
            }
        }

        /** An expired value of a reserved key must not wait here for days. The node may hold an older one, which a comparison finds. */
        private void removeExpiredReserved() {
            if (!ports.clock().isConfirmed()) {
                return;
            }
            long until = settings.retention().forgettableMillis(ports.clock().wallMillis());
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
                if (isForgettable(record)) {
                    remove(record);
                    continue;
                }
                if (settings.retention().holdsOldValue(record, now)) {
                    // The key may have been deleted since, and the tombstone be gone before this arrives.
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

        /** Succeeds when the replica is done with the record, be it that it refused it for good. */
        private Future<Void> settled(Record record, Throwable failure) {
            inFlight.remove(record.key());
            if (hasValue(record) && !ReplicaFailures.isFull(failure)) {
                sent.note(record.key());
            }
            // A round takes over what a promise keeps out, see OpenPromises.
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
                // To the end: records that fail again and again must not keep the others from their turn.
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
