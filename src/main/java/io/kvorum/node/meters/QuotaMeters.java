package io.kvorum.node.meters;

import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.storage.quota.Quotas;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The quota metrics: each quota's usage and limit, and whether it is used up. The series of a removed quota disappear.
 */
public final class QuotaMeters {
    private final MultiGauge used;
    private final MultiGauge limit;
    private final MultiGauge full;

    public QuotaMeters(MeterRegistry registry) {
        used = MultiGauge.builder("kvorum.quota.used.bytes")
                .description("Bytes used on this node by keys under the quota's prefix")
                .register(registry);
        limit = MultiGauge.builder("kvorum.quota.limit.bytes")
                .description("This node's quota for a key prefix, in bytes")
                .register(registry);
        full = MultiGauge.builder("kvorum.quota.full")
                .description("1 while the quota is used up on this node")
                .register(registry);
    }

    /** Must be called whenever the quotas are replaced. */
    public void show(Quotas quotas) {
        show(used, quotas, QuotaUsage::usedBytes);
        show(limit, quotas, QuotaUsage::limitBytes);
        show(full, quotas, usage -> usage.isFull() ? 1 : 0);
    }

    private static void show(MultiGauge gauge, Quotas quotas, ToLongFunction<QuotaUsage> figure) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        List<QuotaUsage> all = quotas.usage();
        for (int i = 0; i < all.size(); i++) {
            int index = i;
            Tags tags = Tags.of("prefix", all.get(i).quota().prefix());
            rows.add(MultiGauge.Row.of(tags, () -> figure.applyAsLong(quotas.usage(index))));
        }
        gauge.register(rows, true);
    }
}
