package io.kvorum.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Scope;
import io.kvorum.replication.walk.CopyPace;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PagedPullTest {
    private static final TransferPage PAGE =
            new TransferPage(List.of(Versions.first("k", "node1@1", 1, "v")), null, 1, TransferPage.State.WHOLE);

    private final KvorumException overloaded = new KvorumException(FailureCode.OVERLOADED, "Compaction lags");

    private final VirtualTime time = new VirtualTime();
    private Future<TransferPage> answer = Future.succeededFuture(PAGE);
    private Future<Void> merge = Future.succeededFuture();
    private int requests;
    private long clientRequests;

    private Future<KeyRanges> pull() {
        TransferSource source = (member, request, cursor) -> {
            requests++;
            return answer;
        };
        RangeTransfer.Ports ports = new RangeTransfer.Ports(
                null,
                source,
                records -> merge,
                null,
                node -> Future.succeededFuture(false),
                null,
                new Backoff(100, 5_000, () -> 0),
                null,
                null,
                null,
                new CopyPace(time.clock(), () -> clientRequests));
        TransferRequest request = new TransferRequest("node2", RingMembers.NONE, RingMembers.NONE, 0);
        return new PagedPull(
                        new Scope(time.scheduler()),
                        new Member("node1", "localhost:1"),
                        request,
                        ports,
                        page -> Future.succeededFuture())
                .run();
    }

    @ParameterizedTest
    @CsvSource({"0, 100, 0", "1, 100, 200", "1000000, 30000, 1000"})
    void pull_rests_after_a_page_only_if_clients_were_served_and_never_for_long(
            long served, long pageMillis, long restMillis) {
        merge = Future.future(merged -> time.scheduler().after(pageMillis, merged::complete));
        Future<KeyRanges> pulled = pull();
        clientRequests += served;

        time.advance(pageMillis + restMillis - 1);
        assertThat(pulled.isComplete()).isFalse();
        time.advance(1);

        assertThat(pulled.succeeded()).isTrue();
    }

    @Test
    void overloaded_source_is_left_to_the_others_after_three_attempts() {
        answer = Future.failedFuture(overloaded);

        Future<KeyRanges> pulled = pull();
        time.advance(60_000);

        assertThat(pulled.cause()).isSameAs(overloaded);
        assertThat(requests).isEqualTo(3);
    }

    @Test
    void pull_backs_off_for_as_long_as_this_node_is_overloaded() {
        merge = Future.failedFuture(overloaded);
        Future<KeyRanges> pulled = pull();
        time.advance(60_000);
        assertThat(pulled.isComplete()).isFalse();
        assertThat(requests).isBetween(4, 40);

        merge = Future.succeededFuture();
        time.advance(5_000);

        assertThat(pulled.succeeded()).isTrue();
    }
}
