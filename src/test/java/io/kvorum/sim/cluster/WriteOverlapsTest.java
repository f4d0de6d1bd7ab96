package io.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import org.junit.jupiter.api.Test;

class WriteOverlapsTest {
    private static final RequestOptions KEEPS_EXPIRY = RequestOptions.NONE.with(RequestFields.TTL, Expiry.KEEP);

    private static boolean compete(ConflictPolicy policy, RequestOptions... writes) {
        WriteOverlaps overlaps = new WriteOverlaps(new SimTime(), policy);
        for (RequestOptions options : writes) {
            overlaps.begin(WriteRequest.put("key", Value.text("value"), options, 1));
        }
        return overlaps.haveRoundsCompeted("key", 0);
    }

    @Test
    void write_that_keeps_the_expiry_counts_as_paxos_except_with_siblings() {
        assertThat(compete(ConflictPolicy.LWW, KEEPS_EXPIRY, RequestOptions.NONE))
                .isTrue();
        assertThat(compete(ConflictPolicy.SIBLINGS, KEEPS_EXPIRY, RequestOptions.NONE))
                .isFalse();
    }

    @Test
    void neither_plain_writes_nor_a_single_paxos_write_count_as_contention() {
        assertThat(compete(ConflictPolicy.LWW, RequestOptions.NONE, RequestOptions.NONE))
                .isFalse();
        assertThat(compete(ConflictPolicy.LWW, KEEPS_EXPIRY)).isFalse();
    }
}
