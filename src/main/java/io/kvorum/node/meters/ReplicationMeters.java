package io.kvorum.node.meters;

import io.kvorum.replication.ReplicationListener;
import io.kvorum.text.ListFormat;
import io.kvorum.text.NodeNames;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the coordinator's events into metrics, and into log lines for the operator. */
public final class ReplicationMeters implements ReplicationListener {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.replication");
    private static final String REPAIRS = "Records repaired on a replica by read repair or anti-entropy";

    private static final String ROUNDS = "Paxos rounds, including those for conditional writes";

    private final MeterRegistry registry;
    private final Map<Kind, Map<Result, Counter>> requests = new EnumMap<>(Kind.class);
    private final Counter repaired;
    private final Counter repairsFailed;
    private final Counter forwarded;
    private final Counter hintsDelivered;
    private final Counter hintDropped;
    private final Counter hedged;
    private final Counter removed;
    private final Counter forgotten;
    private final Counter purged;
    private final Counter roundsDone;
    private final Counter roundsFailed;

    public ReplicationMeters(MeterRegistry registry) {
        this.registry = registry;
        for (Kind kind : Kind.values()) {
            Map<Result, Counter> byResult = new EnumMap<>(Result.class);
            for (Result result : Result.values()) {
                byResult.put(
                        result,
                        Counter.builder("kvorum.quorum.requests")
                                .description("Coordinated reads and writes, by quorum result")
                                .tag("kind", lower(kind))
                                .tag("result", lower(result))
                                .register(registry));
            }
            requests.put(kind, byResult);
        }
        repaired = counter("kvorum.repairs", REPAIRS, "result", "done");
        repairsFailed = counter("kvorum.repairs", REPAIRS, "result", "failed");
        roundsDone = counter("kvorum.rounds", ROUNDS, "result", "done");
        roundsFailed = counter("kvorum.rounds", ROUNDS, "result", "failed");
        forwarded = counter("kvorum.forwards", "Writes forwarded to one of the key's replicas");
        hintsDelivered =
                counter("kvorum.redeliveries", "Hinted handoffs, by result (done or dropped)", "result", "done");
        hintDropped =
                counter("kvorum.redeliveries", "Hinted handoffs, by result (done or dropped)", "result", "dropped");
        hedged = counter("kvorum.reads.hedged", "Extra replica reads sent because another replica was slow");
        removed =
                counter("kvorum.cleanup.records", "Records removed because this node no longer replicates their keys");
        forgotten = counter("kvorum.ended.removed", "Expired records removed from this node");
        purged = counter(
                "kvorum.tombstones.purged",
                "Tombstones purged from all members, counted on the node that started the purge");
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder(name).description(description).tags(tags).register(registry);
    }

    private static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT);
    }

    /** Registers a gauge of the reads that are waiting for memory. Scrapes call the supplier from any thread. */
    public void watchReads(LongSupplier waiting) {
        watch("kvorum.reads.waiting", "Large reads that are waiting for free memory", waiting);
    }

    /** Registers a gauge of the inserts that wait for their key; see {@link #watchReads}. */
    public void watchInserts(LongSupplier waiting) {
        watch(
                "kvorum.inserts.waiting",
                "Inserts that are queued at this node until their key is free, as for a lock",
                waiting);
    }

    /** Registers a gauge of the expired records that are still stored; see {@link #watchReads}. */
    public void watchExpired(LongSupplier waiting) {
        watch("kvorum.ended.waiting", "Expired records that could not be removed yet", waiting);
    }

    public void watchHeldBack(LongSupplier bytes) {
        watch(
                "kvorum.purge.held.back.bytes",
                "Size of the tombstones that cannot be purged while members are down",
                bytes);
    }

    public void watchViews(LongSupplier bytes) {
        watch("kvorum.watch.bytes", "Estimated heap used by watched keys", bytes);
    }

    private void watch(String name, String description, LongSupplier waiting) {
        Gauge.builder(name, waiting, LongSupplier::getAsLong)
                .description(description)
                // Nothing else references the supplier, so with a weak reference it would be garbage collected.
                .strongReference(true)
                .register(registry);
    }

    @Override
    public void requestEnded(Kind kind, Result result) {
        requests.get(kind).get(result).increment();
    }

    @Override
    public void roundEnded(boolean written) {
        (written ? roundsDone : roundsFailed).increment();
    }

    @Override
    public void repaired(String node) {
        repaired.increment();
    }

    @Override
    public void repairFailed(String node) {
        repairsFailed.increment();
    }

    @Override
    public void forwarded(String node) {
        forwarded.increment();
    }

    @Override
    public void hedged(String node) {
        hedged.increment();
    }

    @Override
    public void hintsDelivered(String node) {
        hintsDelivered.increment();
    }

    @Override
    public void hintDropped(String node) {
        hintDropped.increment();
    }

    @Override
    public void comparing(Set<String> nodes) {
        LOG.info("Starting anti-entropy to repair any missed writes on {}", NodeNames.format(nodes));
    }

    @Override
    public void compared(Set<String> nodes, long records, long repaired) {
        if (nodes.isEmpty()) {
            LOG.info("Anti-entropy was interrupted after {} records and will restart", records);
        } else {
            LOG.info(
                    "Finished anti-entropy with {} ({} records compared individually, {} repaired)",
                    NodeNames.format(nodes),
                    records,
                    repaired);
        }
    }

    @Override
    public void removed(int records) {
        removed.increment(records);
    }

    @Override
    public void cleanedUp(long records) {
        LOG.info("Removed {} records that this node no longer replicates", records);
    }

    @Override
    public void expiredRecordPurged() {
        forgotten.increment();
    }

    @Override
    public void purged(int tombstones) {
        purged.increment(tombstones);
    }

    @Override
    public void purgeEnded(long count, Set<String> silent, Set<String> down) {
        if (silent.isEmpty()) {
            LOG.info("Removed {} tombstones older than tombstones.keepSeconds", count);
        } else if (down.isEmpty()) {
            LOG.info(
                    "Removed {} tombstones older than tombstones.keepSeconds. Purging is paused on {}. That is normal for"
                            + " about five minutes after a dead node was removed, and while a member starts, checks old files or has"
                            + " tombstones.keepSeconds=0",
                    count,
                    NodeNames.format(silent));
        } else {
            LOG.info(
                    "Removed {} tombstones older than tombstones.keepSeconds. The rest must wait until {} can take"
                            + " part in a purge",
                    count,
                    NodeNames.format(down));
        }
    }

    @Override
    public void checkingOldFiles(Set<String> awaited) {
        if (awaited.isEmpty()) {
            LOG.warn(
                    "This node's data may be out of date. The node will not serve reads until it has checked for keys that"
                            + " were deleted while it was offline");
        } else {
            LOG.warn(
                    "Waiting for {} to report which keys were deleted while this node was offline."
                            + " Make sure that every member is running and has free space, and remove any that will not return",
                    NodeNames.format(awaited));
        }
    }

    @Override
    public void checkHeldUp(Throwable cause) {
        LOG.warn(
                "This node cannot finish checking for keys that were deleted while it was offline, and keeps trying. {}",
                cause.getMessage());
    }

    @Override
    public void comparisonHeldUp(String node, Throwable refusal) {
        LOG.warn(
                "Nothing is purged without {} until this node has room for the values that only its fellow replicas hold. {}",
                node,
                refusal.getMessage());
    }

    @Override
    public void excludedNodeIsFull(String node) {
        LOG.warn(
                "Node {} is too full to check its data, and serves nothing until it has more disk space or memory. Purges"
                        + " pause until it has been excluded again",
                node);
    }

    @Override
    public void exclusionChanged(String node, boolean isExcluded) {
        if (isExcluded) {
            LOG.warn(
                    "Node {} is excluded because it was unreachable for too long. It will check its data before it serves again",
                    node);
        } else {
            LOG.info("Node {} has checked its data, and is no longer excluded", node);
        }
    }

    @Override
    public void purgingWithout(String node) {
        LOG.info(
                "Compared the records with the other replicas. Deleted and expired keys are now purged without {}",
                node);
    }

    @Override
    public void checkingAfterExclusion() {
        LOG.warn(
                "The other members have excluded this node. It will serve no requests until it has checked for keys that were deleted while it was away");
    }

    @Override
    public void cannotCheckOldFiles(Set<String> replicas) {
        LOG.error(
                "Cannot tell whether some of this node's outdated values were deleted, because a former member never handed all"
                        + " its data over to {}. To discard the values, move this node's data directory aside and restart the node."
                        + " To keep them, although deleted keys may return, start it once with --set tombstones.keepSeconds=0",
                ListFormat.format(replicas));
    }

    @Override
    public void checkedOldFiles(long keptInDoubt) {
        if (keptInDoubt == 0) {
            LOG.info("Finished checking for keys that were deleted while this node was offline");
        } else {
            LOG.warn(
                    "Kept {} {} that may have been deleted while this node was offline. Other replicas have lost data"
                            + " too, so the node cannot tell. Delete again any key that should be gone",
                    keptInDoubt,
                    keptInDoubt == 1 ? "value" : "values");
        }
    }
}
