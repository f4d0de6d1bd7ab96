package io.kvorum.sim.cluster;

import io.kvorum.bus.StorageMessages.Merge;
import io.kvorum.bus.StorageMessages.MergeResults;
import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Topology;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Tests forward compatibility by acting as a member that runs a future build. It writes records with an unknown attribute on both the value
 * and the key, and checks that nodes preserve it and never send it to a build without attributes.
 *
 * <p>Writes start once the cluster's level allows attributes. Each is retried until all replicas have it, or a real node would drop its
 * hint.
 */
public final class FutureBuildWriter {
    private static final String ATTRIBUTE = "unheardOf";
    private static final String ACTOR = "later@";
    private static final int MEAN_INTERVAL_MILLIS = 500;
    private static final long RETRY_DELAY_NANOS = 700_000_000L;

    private final SimCluster cluster;
    private final Random random;
    /** For each key, the time of the latest tombstone that a node has asked to purge. */
    private final Map<String, Long> purgedMillis = new HashMap<>();

    /** The number of writes so far. Each write puts its number into its value, actor and attribute. */
    private int writes;

    private boolean stopped;

    /** A write in flight. The history records it as acknowledged once W replicas have stored it. */
    private final class Write {
        private final Record record;
        private final HybridTimestamp timestamp;
        private final History.Write historyEntry;
        private final List<String> ackedBy = new ArrayList<>();
        private final long startNanos = cluster.time().nowNanos();

        Write(Record record, HybridTimestamp timestamp, History.Write historyEntry) {
            this.record = record;
            this.timestamp = timestamp;
            this.historyEntry = historyEntry;
        }

        void sendTo(SimNode node) {
            if (timestamp.millis() <= purgedMillis.getOrDefault(record.key(), Long.MIN_VALUE)) {
                return;
            }
            if (!node.isRunning() || node.process().storage() == null) {
                scheduleRetry(node);
                return;
            }
            node.receive(
                    new Merge(List.of(record)),
                    SimSettings.TIMEOUT_MILLIS,
                    merged -> onResponse(node, merged),
                    () -> scheduleRetry(node));
        }

        private void scheduleRetry(SimNode node) {
            if (!isTooOldToRetry()) {
                cluster.time().schedule(RETRY_DELAY_NANOS, () -> sendTo(node));
            }
        }

        /** Nodes drop a hint at this age, because it could otherwise outlive the tombstone that supersedes it. */
        private boolean isTooOldToRetry() {
            long keepMillis = cluster.settings().keepSeconds() * 1_000L;
            return keepMillis > 0 && new SimClock(cluster.time()).wallMillis() - timestamp.millis() >= keepMillis / 2;
        }

        private void onResponse(SimNode node, Future<MergeResults> merged) {
            if (merged.failed() || merged.result().failures().get(0).isPresent()) {
                scheduleRetry(node);
                return;
            }
            ackedBy.add(node.id());
            if (ackedBy.size() == cluster.settings().spec().w()) {
                historyEntry.acknowledged(
                        record.versioned().context(),
                        timestamp,
                        List.copyOf(ackedBy),
                        !outlastedRebuild()
                                && cluster.hasLatestTopology(node)
                                && hasQuorumIn(node.process().topology()));
            }
        }

        /**
         * Whether a disk was lost during a write that took longer than a real coordinator would wait. A replica that acknowledged it may
         * have been rebuilt without it.
         */
        private boolean outlastedRebuild() {
            return cluster.lastLossNanos() >= startNanos
                    && cluster.time().nowNanos() - startNanos > SimSettings.TIMEOUT_MILLIS * 1_000_000;
        }

        /**
         * Whether a real coordinator would count these acks as a quorum. It would also wait for any replicas that are taking the key over.
         */
        private boolean hasQuorumIn(Topology newest) {
            return !newest.layout().isMoving()
                    && ackedBy.stream().map(cluster::node).allMatch(cluster.replicas(newest, record.key())::contains);
        }
    }

    FutureBuildWriter(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Writes at random intervals until {@link #stop} is called. */
    public void start() {
        cluster.time().schedule(random.nextInt(2 * MEAN_INTERVAL_MILLIS) * 1_000_000L, () -> {
            if (!stopped) {
                write();
                start();
            }
        });
    }

    public void stop() {
        stopped = true;
    }

    /**
     * Stops retrying writes that a purge supersedes. A real node would veto an early purge while it has a hint for the key, but this writer
     * is not consulted.
     */
    void recordPurge(String key, long deletedMillis) {
        purgedMillis.merge(key, deletedMillis, Math::max);
    }

    private void write() {
        SimNode member = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        String key = "hot" + random.nextInt(SimSettings.HOT_KEYS);
        boolean allowed = member.isUp() && member.process().coordinator() != null && cluster.hasLatestTopology(member);
        List<SimNode> replicas = allowed ? cluster.replicas(member.process().topology(), key) : List.of();
        if (!allowed || !replicas.stream().allMatch(SimNode::isUp)) {
            return;
        }
        cluster.coverage().count("unknown attributes written");
        Record known = replicas.get(0).storedRecord(key);
        Versioned held = known == null ? Versioned.empty() : known.versioned();
        // A real node never takes a timestamp from a clock that is hours off.
        long trueMillis = new SimClock(cluster.time()).wallMillis();
        long replicaMillis = replicas.get(0).clock().wallMillis();
        long now = Math.abs(replicaMillis - trueMillis) > SimSettings.MAX_SKEW_MILLIS ? trueMillis : replicaMillis;
        HybridTimestamp timestamp =
                HybridTimestamp.ofMillis(Math.max(now, held.maxTimestamp().millis() + 1));
        Record record = Record.of(key, nextVersion(held, ++writes, timestamp));
        cluster.log(() -> "a later build writes " + record);
        History.Write historyEntry = cluster.history()
                .write(
                        key,
                        text(writes),
                        held.context(),
                        cluster.settings().spec().w());
        Write write = new Write(record, timestamp, historyEntry);
        replicas.forEach(write::sendTo);
    }

    private static String text(int number) {
        return "later-" + number;
    }

    private Versioned nextVersion(Versioned before, int number, HybridTimestamp timestamp) {
        Dot dot = new Dot(ACTOR + number, 1);
        Versioned after = before.write(
                dot,
                timestamp,
                before.context(),
                Value.text(text(number)),
                cluster.settings().policy());
        Attributes unknown = Attributes.of(Map.of(ATTRIBUTE, Integer.toString(number)));
        List<Sibling> siblings = after.siblings().stream()
                .map(one -> one.dot().equals(dot) ? new Sibling(dot, timestamp, one.value(), unknown) : one)
                .toList();
        return Versioned.of(after.context(), siblings, setsKeyAttributes() ? unknown : Attributes.NONE);
    }

    /** Keys with attributes are never purged, so they are avoided in runs that must purge every tombstone. */
    private boolean setsKeyAttributes() {
        return cluster.settings().keepSeconds() == 0;
    }

    /** Checks that each of this writer's values in the record still has its attributes. */
    void requireAttributesPreserved(Record record) {
        for (Sibling sibling : record.versioned().siblings()) {
            String actor = sibling.dot().actor();
            if (actor.startsWith(ACTOR)) {
                int number = Integer.parseInt(actor.substring(ACTOR.length()));
                require(number == number(sibling.attributes()), record);
                require(
                        !setsKeyAttributes()
                                || number <= number(record.versioned().attributes()),
                        record);
            }
        }
    }

    private static int number(Attributes attributes) {
        return Integer.parseInt(attributes.texts().getOrDefault(ATTRIBUTE, "0"));
    }

    private void require(boolean condition, Record record) {
        if (!condition) {
            cluster.reportViolation(
                    new Violation(Promise.ATTRIBUTES_STAY, "Attributes are gone or changed: " + record));
        }
    }
}
