package io.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ReadRequest;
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
        return compete(new WriteOverlaps(new SimTime(), policy), writes);
    }

    private static boolean competeAfterRead(QuorumLevel r, RequestOptions... writes) {
        WriteOverlaps overlaps = new WriteOverlaps(new SimTime(), ConflictPolicy.LWW);
        ReadRequest read = new ReadRequest("key", RequestOptions.NONE.with(RequestFields.R, r), 1);
        overlaps.begin(new CoordinatorMessages.Read(read));
        return compete(overlaps, writes);
    }

    private static boolean compete(WriteOverlaps overlaps, RequestOptions... writes) {
        for (RequestOptions options : writes) {
            overlaps.begin(new CoordinatorMessages.Write(WriteRequest.put("key", Value.text("value"), options, 1)));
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
    void two_plain_writes_contend_after_a_read_only_if_it_was_linearizable() {
        assertThat(competeAfterRead(QuorumLevel.LINEARIZABLE, RequestOptions.NONE, RequestOptions.NONE))
                .isTrue();
        assertThat(competeAfterRead(QuorumLevel.ALL, RequestOptions.NONE, RequestOptions.NONE))
                .isFalse();
        assertThat(competeAfterRead(QuorumLevel.LINEARIZABLE, RequestOptions.NONE))
                .isFalse();
    }

    @Test
    void neither_plain_writes_nor_a_single_paxos_write_count_as_contention() {
        assertThat(compete(ConflictPolicy.LWW, RequestOptions.NONE, RequestOptions.NONE))
                .isFalse();
        assertThat(compete(ConflictPolicy.LWW, KEEPS_EXPIRY)).isFalse();
    }
}
