package io.kvorum.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import org.junit.jupiter.api.Test;

class BodyMemoryTest {
    private long limit = 100;
    private final BodyMemory memory = new BodyMemory(() -> limit);

    @Test
    void what_does_not_fit_is_refused_and_takes_nothing() {
        memory.reserve(60);
        assertThatThrownBy(() -> memory.reserve(41))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.OVERLOADED))
                .hasMessageContaining("60 of 100 bytes in use");
        assertThat(memory.reservedBytes()).isEqualTo(60);
        memory.reserve(40);
        memory.release(60);
        memory.reserve(60);
        assertThat(memory.reservedBytes()).isEqualTo(100);
    }

    /** Otherwise a body larger than the limit could never come, and a refusal would be refused for lack of memory. */
    @Test
    void one_alone_may_take_more_and_what_takes_nothing_is_never_refused() {
        memory.reserve(500);
        memory.reserve(0);
        assertThatThrownBy(() -> memory.reserve(1)).isInstanceOf(KvorumException.class);
        memory.release(500);
        assertThat(memory.reservedBytes()).isZero();
    }

    @Test
    void what_may_be_taken_follows_what_others_leave() {
        memory.reserve(60);
        limit = 70;
        assertThatThrownBy(() -> memory.reserve(11)).hasMessageContaining("60 of 70 bytes in use");
        memory.reserve(10);
    }
}
