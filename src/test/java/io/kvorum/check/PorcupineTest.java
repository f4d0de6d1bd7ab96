package io.kvorum.check;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.version.HybridTimestamp;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each history is linearizable up to its last call, which makes it wrong. The ETag of the value "a" is "A". */
@Tag("deploy")
class PorcupineTest {
    private static final long SLACK_MILLIS = 100;

    private long nanos;
    private final Register register = new Register("key", () -> ++nanos, SLACK_MILLIS);

    @BeforeEach
    void requireGo() {
        Porcupine.require();
    }

    private static RegisterResult written(String etag) {
        return RegisterResult.written(etag, HybridTimestamp.ZERO, false);
    }

    private static RegisterResult byClock(String etag, long millis) {
        return RegisterResult.written(etag, HybridTimestamp.ofMillis(millis), true);
    }

    private static RegisterResult shown(String value) {
        return RegisterResult.read(value, value.toUpperCase(Locale.ROOT));
    }

    private void call(RegisterOperation asked, RegisterResult told) {
        register.begin(asked).answered(told);
    }

    private void pass(long millis) {
        nanos += millis * 1_000_000;
    }

    private void assertWrong(RegisterOperation asked, RegisterResult told) {
        Porcupine.judge(List.of(register));
        call(asked, told);
        assertThatThrownBy(() -> Porcupine.judge(List.of(register)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("Illegal");
    }

    @Test
    void two_creators_win() {
        call(RegisterOperation.create("a"), written("A"));
        call(RegisterOperation.create("b"), RegisterResult.conditionFailed("A"));
        assertWrong(RegisterOperation.create("c"), written("C"));
    }

    @Test
    void one_value_is_replaced_twice() {
        call(RegisterOperation.put("a"), written("A"));
        call(RegisterOperation.replace("A", "b"), written("B"));
        assertWrong(RegisterOperation.remove("A"), written(null));
    }

    @Test
    void condition_fails_although_it_holds() {
        call(RegisterOperation.put("a"), written("A"));
        assertWrong(RegisterOperation.replace("A", "b"), RegisterResult.conditionFailed("A"));
    }

    @Test
    void failed_condition_names_what_stands_no_more() {
        call(RegisterOperation.put("a"), written("A"));
        call(RegisterOperation.put("b"), RegisterResult.UNKNOWN);
        call(RegisterOperation.DELETE, written(null));
        assertWrong(RegisterOperation.create("c"), RegisterResult.conditionFailed("A"));
    }

    @Test
    void concurrent_writes_are_seen_in_both_orders() {
        Register.Call slow = register.begin(RegisterOperation.put("a"));
        call(RegisterOperation.put("b"), written("B"));
        slow.answered(written("A"));
        call(RegisterOperation.READ, shown("b"));
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void refused_write_appears() {
        call(RegisterOperation.create("a"), RegisterResult.NOTHING);
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void write_of_unknown_outcome_appears_late_and_vanishes() {
        call(RegisterOperation.create("a"), RegisterResult.UNKNOWN);
        call(RegisterOperation.READ, RegisterResult.ABSENT);
        call(RegisterOperation.create("b"), RegisterResult.conditionFailed("A"));
        assertWrong(RegisterOperation.READ, RegisterResult.ABSENT);
    }

    @Test
    void write_of_unknown_outcome_is_done_twice() {
        call(RegisterOperation.create("a"), RegisterResult.UNKNOWN);
        call(RegisterOperation.create("b"), RegisterResult.UNKNOWN);
        call(RegisterOperation.create("c"), RegisterResult.conditionFailed("A"));
        call(RegisterOperation.remove("A"), written(null));
        assertWrong(RegisterOperation.create("d"), RegisterResult.conditionFailed("A"));
    }

    @Test
    void write_of_unknown_outcome_ignores_its_condition() {
        call(RegisterOperation.create("a"), written("A"));
        call(RegisterOperation.DELETE, RegisterResult.UNKNOWN);
        call(RegisterOperation.create("b"), RegisterResult.UNKNOWN);
        call(RegisterOperation.create("c"), RegisterResult.UNKNOWN);
        call(RegisterOperation.READ, shown("b"));
        assertWrong(RegisterOperation.READ, shown("c"));
    }

    @Test
    void value_ends_too_soon() {
        call(RegisterOperation.create("a").lasting(1_000), written("A"));
        pass(1_000 - SLACK_MILLIS - 1);
        assertWrong(RegisterOperation.READ, RegisterResult.ABSENT);
    }

    @Test
    void value_ends_too_late() {
        call(RegisterOperation.create("a").lasting(1_000), written("A"));
        pass(1_000 + SLACK_MILLIS - 1);
        call(RegisterOperation.READ, shown("a"));
        pass(2);
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void value_that_ended_comes_back() {
        call(RegisterOperation.create("a").lasting(1_000), written("A"));
        pass(1_000);
        call(RegisterOperation.READ, RegisterResult.ABSENT);
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void change_of_the_end_changes_the_value() {
        call(RegisterOperation.create("a").lasting(1_000), written("A"));
        call(RegisterOperation.changeExpiry("A", 0), written("B"));
        pass(2_000);
        call(RegisterOperation.READ, RegisterResult.read("a", "B"));
        assertWrong(RegisterOperation.READ, shown("b"));
    }

    @Test
    void add_of_unknown_outcome_counts_twice() {
        call(RegisterOperation.add(1), written("A").showing("1"));
        call(RegisterOperation.add(5), RegisterResult.UNKNOWN);
        call(RegisterOperation.add(1), written("B").showing("7"));
        assertWrong(RegisterOperation.add(1), written("C").showing("13"));
    }

    @Test
    void add_passes_its_bound() {
        call(RegisterOperation.add(2, 3), written("A").showing("2"));
        call(RegisterOperation.add(2, 3), RegisterResult.conditionFailed("A").showing("2"));
        assertWrong(RegisterOperation.add(2, 3), written("B").showing("4"));
    }

    @Test
    void add_is_refused_within_its_bound() {
        call(RegisterOperation.add(2), written("A").showing("2"));
        assertWrong(
                RegisterOperation.add(1, 3), RegisterResult.conditionFailed("A").showing("2"));
    }

    @Test
    void add_and_write_that_keep_the_end_prolong_the_value() {
        call(RegisterOperation.add(1).lasting(1_000), written("A").showing("1"));
        pass(500);
        call(RegisterOperation.add(1).lasting(1_000), written("B").showing("2"));
        call(RegisterOperation.keepingExpiry("c"), written("C"));
        pass(500 + SLACK_MILLIS + 1);
        assertWrong(RegisterOperation.READ, shown("c"));
    }

    @Test
    void two_takers_get_the_value() {
        call(RegisterOperation.put("a"), written("A"));
        Register.Call slow = register.begin(RegisterOperation.TAKE);
        call(RegisterOperation.TAKE, RegisterResult.ABSENT);
        slow.answered(written(null).showing("a"));
        assertWrong(RegisterOperation.TAKE, written(null).showing("a"));
    }

    @Test
    void plain_write_is_lost_although_its_timestamp_is_the_latest() {
        call(RegisterOperation.put("a"), byClock("A", 2));
        call(RegisterOperation.put("b"), byClock("B", 1));
        call(RegisterOperation.READ, shown("a"));
        call(RegisterOperation.put("c"), byClock("C", 3));
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void read_is_stale_in_the_longest_history_half_of_whose_outcomes_are_unknown() {
        for (int i = 1; i < Register.MAX_CALLS; i++) {
            call(RegisterOperation.put("v" + i), i % 2 == 0 ? RegisterResult.UNKNOWN : written("V" + i));
        }
        assertWrong(RegisterOperation.READ, shown("v97"));
    }

    @Test
    void read_is_stale_after_many_calls_that_any_of_many_unknown_writes_explains() {
        for (int i = 0; i < 25; i++) {
            call(RegisterOperation.put("unseen" + i), RegisterResult.UNKNOWN);
            call(RegisterOperation.DELETE, RegisterResult.UNKNOWN);
        }
        for (int i = 0; i < 12; i++) {
            call(RegisterOperation.READ, RegisterResult.ABSENT);
            call(RegisterOperation.create("refused"), RegisterResult.conditionFailed("U" + i));
        }
        call(RegisterOperation.put("a"), written("A"));
        call(RegisterOperation.put("b"), written("B"));
        assertWrong(RegisterOperation.READ, shown("a"));
    }

    @Test
    void one_read_follows_many_unknown_writes_of_all_kinds() {
        call(RegisterOperation.put("7000000"), RegisterResult.UNKNOWN);
        for (int i = 1; i < 20; i++) {
            call(RegisterOperation.put(i + "000"), RegisterResult.UNKNOWN);
            call(RegisterOperation.add(i), RegisterResult.UNKNOWN);
            call(RegisterOperation.TAKE, RegisterResult.UNKNOWN);
            call(RegisterOperation.create(i + "0000"), RegisterResult.UNKNOWN);
        }
        call(RegisterOperation.READ, RegisterResult.read("7000000", "A"));

        assertThatCode(() -> Porcupine.judge(List.of(register))).doesNotThrowAnyException();
    }

    @Test
    void later_write_of_unknown_outcome_is_added_to_and_the_earlier_one_never_appears() {
        call(RegisterOperation.put("1000"), RegisterResult.UNKNOWN);
        call(RegisterOperation.put("2000"), RegisterResult.UNKNOWN);
        call(RegisterOperation.add(1), written("A").showing("2001"));
        call(RegisterOperation.add(1), written("B").showing("1001"));
        assertWrong(RegisterOperation.add(1), written("C").showing("2001"));
    }

    private Register.Call beginRepeated(RegisterOperation asked) {
        Register.Call call = register.begin(asked);
        call.mayBeRepeated();
        return call;
    }

    /** A put of "a" that lasts so long, while reads see it under these ETags. */
    private void putSeenAs(long millis, String... etags) {
        Register.Call put = beginRepeated(RegisterOperation.put("a"));
        for (String etag : etags) {
            call(RegisterOperation.READ, RegisterResult.read("a", etag));
        }
        pass(millis);
        put.answered(written("A"));
    }

    @Test
    void plain_write_applies_more_often_than_it_had_time_for_attempts() {
        putSeenAs(100, "FIRST", "SECOND");
        assertWrong(RegisterOperation.READ, RegisterResult.read("a", "FOURTH"));
    }

    @Test
    void plain_write_applies_again_although_its_key_is_reserved() {
        call(RegisterOperation.create("b"), written("B"));
        putSeenAs(100);
        assertWrong(RegisterOperation.READ, RegisterResult.read("a", "FIRST"));
    }

    @Test
    void purged_key_lets_plain_writes_apply_again_until_it_is_reserved_anew() {
        call(RegisterOperation.create("b"), written("B"));
        call(RegisterOperation.DELETE, written(null));
        register.purged();
        putSeenAs(50, "FIRST");
        call(RegisterOperation.replace("A", "c"), written("C"));
        Register.Call put = beginRepeated(RegisterOperation.put("d"));
        pass(100);
        put.answered(written("D"));
        assertWrong(RegisterOperation.READ, RegisterResult.read("d", "EARLIER"));
    }

    @Test
    void late_add_follows_many_repeated_writes_that_nobody_saw() {
        call(RegisterOperation.add(5), RegisterResult.UNKNOWN);
        for (int i = 1; i < 25; i++) {
            Register.Call put = beginRepeated(RegisterOperation.put(i + "000"));
            pass(100);
            put.answered(RegisterResult.UNKNOWN);
        }
        for (int i = 1; i < 25; i++) {
            call(RegisterOperation.keepingExpiry(i + "0000000"), written("K" + i));
        }
        call(RegisterOperation.READ, RegisterResult.read("240000005", "A"));

        assertThatCode(() -> Porcupine.judge(List.of(register))).doesNotThrowAnyException();
    }

    @Test
    void repeat_that_was_replaced_at_once_may_have_been_read_but_does_not_return() {
        Register.Call repeated = register.begin(RegisterOperation.put("a"));
        call(RegisterOperation.READ, shown("a"));
        call(RegisterOperation.put("b"), written("B"));
        repeated.answered(written("\"none:1\""));
        assertWrong(RegisterOperation.READ, shown("a"));
    }
}
