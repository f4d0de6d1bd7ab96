package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts how often calls between nodes name a key while it is purged. */
@Tag("long")
class PurgeCostTest {
    private static final int KEYS = 200;
    private static final String PREFIX = "counted-";

    /** Short periods and few tokens, because the pings of a large cluster are costly to simulate. */
    private static final String BRISK = "{'tombstones':{'keepSeconds':12},'clock':{'maxSkewMs':1000},"
            + "'quorum':{'timeoutMs':500,'maxTimeoutMs':500},'cluster':{'vnodes':1}}";

    private static double mentionsPerKey(int nodes) {
        PurgeScript script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, nodes, 0, BRISK);
        script.awaitCleanupReports();
        List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> PREFIX + i).toList();
        for (int i = 0; i < KEYS; i++) {
            script.write(keys.get(i), "v", i % 2 == 0 ? PurgeScript.IF_ABSENT : RequestOptions.NONE);
        }
        keys.forEach(script::delete);
        script.pass(1);
        long[] mentions = new long[1];
        script.cluster.network().holdBy((from, call, send) -> {
            if (call.body() != null) {
                mentions[0] += call.body().toString().split(PREFIX, -1).length - 1;
            }
            return false;
        });

        script.within(90, "the purge", () -> script.cluster.running().stream()
                .allMatch(node -> node.process().storage().isEmpty()));

        double perKey = (double) mentions[0] / KEYS;
        System.out.println(nodes + " nodes name a purged key " + perKey + " times");
        return perKey;
    }

    private static void requireNoMoreThanAtSix(int nodes) {
        double small = mentionsPerKey(6);

        assertThat(small).isGreaterThanOrEqualTo(4);
        assertThat(mentionsPerKey(nodes)).isLessThanOrEqualTo(1.2 * small);
    }

    @Test
    void purged_key_is_named_no_more_often_at_48_nodes_than_at_6() {
        requireNoMoreThanAtSix(48);
    }

    @Test
    @Tag("full")
    void purged_key_is_named_no_more_often_at_100_nodes_than_at_6() {
        requireNoMoreThanAtSix(100);
    }
}
