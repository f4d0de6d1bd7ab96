package io.kvorum.sim.cluster;

import io.kvorum.check.Violation;
import io.kvorum.node.storage.StorageService;
import io.kvorum.storage.quota.Quota;
import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.version.Record;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks a node's running usage counter for the quota that covers all keys. It adds one quota per first character of the keys, which the
 * node must count from scratch, and compares their sum with the counter.
 */
public final class QuotaRecount {
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    private QuotaRecount() {}

    /** Runs the check against the node's records. Call it only after writes have stopped. */
    public static void check(SimCluster cluster, SimNode node, List<Record> records) {
        List<Quota> quotas = new ArrayList<>(cluster.tuning().quotas());
        if (quotas.isEmpty()) {
            return;
        }
        records.stream()
                .map(record -> Character.toString(record.key().codePointAt(0)))
                .distinct()
                .forEach(first -> quotas.add(new Quota(first, Long.MAX_VALUE, false)));
        StorageService storage = node.process().storage();
        storage.setQuotas(quotas);
        cluster.time()
                .runUntil(() -> storage.quotas().usage().stream().noneMatch(QuotaUsage::isCounting), TIMEOUT_NANOS);
        List<QuotaUsage> usage = storage.quotas().usage();
        long recounted = usage.stream().skip(1).mapToLong(QuotaUsage::usedBytes).sum();
        if (usage.get(0).usedBytes() != recounted) {
            throw new Violation(Violation.Promise.QUOTAS_ARE_COUNTED, node.id() + " has " + usage);
        }
        cluster.coverage().add("quota recounted", 1);
    }
}
