package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the cost of purging a key does not grow with the cluster. The cost is how often the key appears in calls
 * between nodes.
 */
@Tag("long")
class PurgeCostTest {
    private static final int KEYS = 200;
    private static final String PREFIX = "counted-";

    /** Short periods and few tokens, because the pings of a large cluster are costly to simulate. */
    private static final String SHORT_PERIODS = "{'tombstones':{'keepSeconds':12},'clock':{'maxSkewMs':1000},"
            + "'quorum':{'timeoutMs':500,'maxTimeoutMs':500},'cluster':{'vnodes':1}}";

    /**
     * Measures the cost. Only reserved keys need voters, so other runs skip their election, which dominates the startup
     * of a large cluster.
     */
    private static double mentionsPerKey(int nodes, boolean reserved) {
        // With short periods, a reserved key is due before its delete is witnessed, and refused attempts would distort
        // the count.
        String settings = reserved ? "{}" : SHORT_PERIODS;
        long[] mentions = new long[1];
        PurgeScript script =
                new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, nodes, 0, settings, cluster -> cluster.network()
                        .setInterceptor((from, call, send) -> {
                            if (call.body() != null) {
                                mentions[0] += call.body().toString().split(PREFIX, -1).length - 1;
                            }
                            return !reserved && call.path().equals("/internal/voters");
                        }));
        script.awaitCleanupReports();
        List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> PREFIX + i).toList();
        keys.forEach(key -> script.write(key, "v", reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE));
        keys.forEach(script::delete);
        script.advanceSeconds(1);
        mentions[0] = 0;

        script.awaitWithin(90, "the purge", () -> script.cluster.running().stream()
                .allMatch(node -> node.process().storage().isEmpty()));

        double perKey = (double) mentions[0] / KEYS;
        System.out.println(nodes + " nodes name a purged key " + perKey + " times");
        return perKey;
    }

    private static void assertCostsNoMoreThanAtSixNodes(int nodes, boolean reserved) {
        double small = mentionsPerKey(6, reserved);

        assertThat(small).isGreaterThanOrEqualTo(4);
        assertThat(mentionsPerKey(nodes, reserved)).isLessThanOrEqualTo(1.2 * small);
    }

    @Test
    void purging_a_key_costs_no_more_at_12_nodes_than_at_6() {
        assertCostsNoMoreThanAtSixNodes(12, false);
    }

    @Test
    @Tag("full")
    void purging_a_key_costs_no_more_at_48_nodes_than_at_6() {
        assertCostsNoMoreThanAtSixNodes(48, false);
    }

    @Test
    void purging_a_reserved_key_costs_no_more_at_12_nodes_than_at_6() {
        assertCostsNoMoreThanAtSixNodes(12, true);
    }

    @Test
    @Tag("full")
    void purging_a_reserved_key_costs_no_more_at_48_nodes_than_at_6() {
        assertCostsNoMoreThanAtSixNodes(48, true);
    }

    @Test
    @Tag("full")
    void purging_a_key_costs_no_more_at_100_nodes_than_at_6() {
        assertCostsNoMoreThanAtSixNodes(100, false);
    }
}
