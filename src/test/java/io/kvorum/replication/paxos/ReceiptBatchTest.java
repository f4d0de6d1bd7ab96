package io.kvorum.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.Futures;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write without an id, whose second round finds a tombstone like the one that its first round would have replaced. */
class ReceiptBatchTest {
    private final PendingWrite write = new PendingWrite(
            WriteRequest.put("key", Value.text("new"), RequestOptions.NONE, 0),
            null,
            false,
            () -> false,
            2,
            0,
            Promise.promise());

    private long dots;
    private final ReceiptBatch batch = new ReceiptBatch(
            List.of(write), new RateLimitEffects(0), () -> Future.succeededFuture(List.of(new Dot("a", ++dots))));

    private Versioned round(Versioned found, long millis) {
        batch.ready();
        return batch.next(new ReceiptBatch.Round(
                found, Receipts.of(found, 0), HybridTimestamp.ofMillis(millis), millis, 0, 30_000));
    }

    private static Versioned withTombstone(Versioned state, Dot dot, long millis) {
        HybridTimestamp ballot = HybridTimestamp.ofMillis(millis);
        return state.afterRound(ballot, new Sibling(dot, ballot, null));
    }

    private Versioned secondRoundFinding(Dot tombstone) {
        Versioned proposed = round(withTombstone(Versioned.empty(), tombstone, 1), 2);
        return round(withTombstone(proposed, tombstone, 3), 4);
    }

    @Test
    void write_applies_again_if_the_delete_that_it_found_still_stands() {
        assertThat(secondRoundFinding(new Dot("b", 1)).last().value().asText()).isEqualTo("new");
    }

    /** Every round that finds no write leaves a tombstone with this dot, so it may also stand for a purge of the first round's value. */
    @Test
    void outcome_is_unknown_if_both_tombstones_stand_for_no_write() {
        assertThat(secondRoundFinding(Dot.NONE).last().isTombstone()).isTrue();

        batch.answer(null, 4);

        assertThat(Futures.assertFailed(write.answer().future()))
                .isInstanceOfSatisfying(KvorumException.class, failure -> assertThat(failure.code())
                        .isEqualTo(FailureCode.OUTCOME_UNKNOWN));
    }
}
