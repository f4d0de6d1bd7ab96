package io.kvorum.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import org.junit.jupiter.api.Test;

class TakenCallsTest {
    private final TakenCalls calls = new TakenCalls();

    @Test
    void call_that_arrives_twice_is_taken_once_and_its_second_outcome_is_unknown() {
        calls.register("node1-a-1");
        calls.register("node1-a-2");

        assertThatThrownBy(() -> calls.register("node1-a-1"))
                .isInstanceOfSatisfying(KvorumException.class, refused -> assertThat(refused.code())
                        .isEqualTo(FailureCode.OUTCOME_UNKNOWN));
    }

    @Test
    void calls_without_a_name_are_all_taken() {
        calls.register(null);
        assertThatCode(() -> calls.register(null)).doesNotThrowAnyException();
    }

    @Test
    void memory_is_bounded() {
        for (int i = 0; i < 20_000; i++) {
            calls.register("call " + i);
        }
        assertThatCode(() -> calls.register("call 0")).doesNotThrowAnyException();
        assertThatThrownBy(() -> calls.register("call 19999")).isInstanceOf(KvorumException.class);
    }
}
