package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.peer.Wire;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.runtime.SimNetwork;
import io.kvorum.storage.EngineType;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A cluster preloaded with enough records that its nodes compare digests instead of single records. It counts how often
 * the preloaded keys appear in calls between nodes, so that tests can bound the traffic.
 */
final class LargeStore {
    static final int KEYS = 1_200;

    private static final String PREFIX = "planted-";
    private static final int PAGE_RECORDS = 16;

    final PurgeScript script;
    /** The preloaded records, as they were first written. */
    final List<Record> records;
    /** Selects the calls to drop. Tests may replace it at any time. */
    SimNetwork.Interceptor dropFilter = (from, call, send) -> false;

    /** The number of preloaded keys sent so far, by request path. */
    private final Map<String, Integer> mentions = new HashMap<>();

    LargeStore(EngineType engine, int founders, int spare) {
        this(engine, founders, spare, "{}");
    }

    /** Starts the cluster with extra settings, in the format of {@link PurgeScript}, and preloads it. */
    LargeStore(EngineType engine, int founders, int spare, String settings) {
        script = new PurgeScript(engine, Tuning.AMPLE_MEMORY, founders, spare, settings, cluster -> {
            int diskPercent = engine == EngineType.DISK ? 100 : 0;
            ScanLimits scans = new ScanLimits(PAGE_RECORDS, ScanLimits.DEFAULT.digestSlices());
            cluster.tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, diskPercent, scans));
            cluster.network().setInterceptor(this::intercept);
        });
        records = IntStream.range(0, KEYS)
                .mapToObj(i -> Versions.first(PREFIX + i, "writer@" + i, nowMillis(), "old"))
                .toList();
        script.cluster.running().forEach(node -> inject(node, replicatedBy(node)));
    }

    private boolean intercept(String from, Wire.Call call, Runnable send) {
        if (call.body() != null) {
            mentions.merge(call.path(), call.body().toString().split(PREFIX, -1).length - 1, Integer::sum);
        }
        return dropFilter.intercept(from, call, send);
    }

    /** Returns how often preloaded keys have appeared in calls to this path under {@code /internal/}. */
    int mentions(String path) {
        return mentions.getOrDefault("/internal/" + path, 0);
    }

    long nowMillis() {
        return script.a.clock().wallMillis();
    }

    List<Record> replicatedBy(SimNode node) {
        return records.stream()
                .filter(record -> node.process().replicasOf(record.key()).contains(node.id()))
                .toList();
    }

    /** Stores the records directly on one node, without replicating them. */
    void inject(SimNode node, List<Record> injected) {
        for (int from = 0; from < injected.size(); from += 100) {
            List<Record> batch = injected.subList(from, Math.min(injected.size(), from + 100));
            assertThat(script.request(node, new StorageMessages.Receive(batch))
                            .result()
                            .failures())
                    .containsOnly(Optional.empty());
        }
    }
}
