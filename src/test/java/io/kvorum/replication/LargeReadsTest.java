package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

class LargeReadsTest {
    private final LargeReads reads = new LargeReads(() -> 2_000);

    @Test
    void reads_begin_in_their_order_as_far_as_there_is_memory() {
        Future<Long> first = reads.enqueue(100).admitted();
        Future<Long> second = reads.enqueue(100).admitted();
        Future<Long> third = reads.enqueue(100).admitted();
        Future<Long> small = reads.enqueue(1).admitted();
        assertThat(first.isComplete() && second.isComplete()).isTrue();
        assertThat(third.isComplete()).isFalse();
        assertThat(small.isComplete()).as("nobody overtakes").isFalse();
        assertThat(reads.waiting()).isEqualTo(2);

        reads.release(first.result());
        assertThat(third.isComplete() && small.isComplete()).isTrue();
        assertThat(reads.waiting()).isZero();
    }

    @Test
    void a_read_that_needs_more_than_there_is_begins_alone() {
        Future<Long> small = reads.enqueue(1).admitted();
        Future<Long> huge = reads.enqueue(1_000_000).admitted();
        assertThat(huge.isComplete()).isFalse();
        reads.release(small.result());
        assertThat(huge.isComplete()).isTrue();
        assertThat(reads.enqueue(1).admitted().isComplete()).isFalse();
    }

    @Test
    void a_read_that_gave_up_holds_up_no_other() {
        reads.enqueue(100);
        LargeReads.Ticket huge = reads.enqueue(1_000_000);
        Future<Long> small = reads.enqueue(1).admitted();
        assertThat(small.isComplete()).isFalse();
        reads.cancel(huge);
        assertThat(small.isComplete()).isTrue();
        assertThat(huge.admitted().isComplete()).isFalse();
        assertThat(reads.waiting()).isZero();
    }

    @Test
    void what_a_read_takes_covers_a_record_of_three_replicas_with_its_line_and_the_answer() {
        assertThat(reads.enqueue(100).admitted().result()).isGreaterThanOrEqualTo(7 * 100);
    }
}
