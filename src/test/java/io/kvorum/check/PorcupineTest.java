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

    private static Told written(String etag) {
        return Told.written(etag, HybridTimestamp.ZERO, false);
    }

    private static Told byClock(String etag, long millis) {
        return Told.written(etag, HybridTimestamp.ofMillis(millis), true);
    }

    private static Told shown(String value) {
        return Told.read(value, value.toUpperCase(Locale.ROOT));
    }

    private void call(Asked asked, Told told) {
        register.begin(asked).answered(told);
    }

    private void pass(long millis) {
        nanos += millis * 1_000_000;
    }

    private void assertWrong(Asked asked, Told told) {
        Porcupine.judge(List.of(register));
        call(asked, told);
        assertThatThrownBy(() -> Porcupine.judge(List.of(register)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("Illegal");
    }

    @Test
    void two_creators_win() {
        call(Asked.create("a"), written("A"));
        call(Asked.create("b"), Told.conditionFailed("A"));
        assertWrong(Asked.create("c"), written("C"));
    }

    @Test
    void one_value_is_replaced_twice() {
        call(Asked.put("a"), written("A"));
        call(Asked.replace("A", "b"), written("B"));
        assertWrong(Asked.remove("A"), written(null));
    }

    @Test
    void condition_fails_although_it_holds() {
        call(Asked.put("a"), written("A"));
        assertWrong(Asked.replace("A", "b"), Told.conditionFailed("A"));
    }

    @Test
    void failed_condition_names_what_stands_no_more() {
        call(Asked.put("a"), written("A"));
        call(Asked.put("b"), Told.UNKNOWN);
        call(Asked.DELETE, written(null));
        assertWrong(Asked.create("c"), Told.conditionFailed("A"));
    }

    @Test
    void concurrent_writes_are_seen_in_both_orders() {
        Register.Call slow = register.begin(Asked.put("a"));
        call(Asked.put("b"), written("B"));
        slow.answered(written("A"));
        call(Asked.READ, shown("b"));
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void refused_write_appears() {
        call(Asked.create("a"), Told.NOTHING);
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void write_of_unknown_outcome_appears_late_and_vanishes() {
        call(Asked.create("a"), Told.UNKNOWN);
        call(Asked.READ, Told.ABSENT);
        call(Asked.create("b"), Told.conditionFailed("A"));
        assertWrong(Asked.READ, Told.ABSENT);
    }

    @Test
    void write_of_unknown_outcome_is_done_twice() {
        call(Asked.create("a"), Told.UNKNOWN);
        call(Asked.create("b"), Told.UNKNOWN);
        call(Asked.create("c"), Told.conditionFailed("A"));
        call(Asked.remove("A"), written(null));
        assertWrong(Asked.create("d"), Told.conditionFailed("A"));
    }

    @Test
    void write_of_unknown_outcome_ignores_its_condition() {
        call(Asked.create("a"), written("A"));
        call(Asked.DELETE, Told.UNKNOWN);
        call(Asked.create("b"), Told.UNKNOWN);
        call(Asked.create("c"), Told.UNKNOWN);
        call(Asked.READ, shown("b"));
        assertWrong(Asked.READ, shown("c"));
    }

    @Test
    void value_ends_too_soon() {
        call(Asked.create("a").lasting(1_000), written("A"));
        pass(1_000 - SLACK_MILLIS - 1);
        assertWrong(Asked.READ, Told.ABSENT);
    }

    @Test
    void value_ends_too_late() {
        call(Asked.create("a").lasting(1_000), written("A"));
        pass(1_000 + SLACK_MILLIS - 1);
        call(Asked.READ, shown("a"));
        pass(2);
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void value_that_ended_comes_back() {
        call(Asked.create("a").lasting(1_000), written("A"));
        pass(1_000);
        call(Asked.READ, Told.ABSENT);
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void change_of_the_end_changes_the_value() {
        call(Asked.create("a").lasting(1_000), written("A"));
        call(Asked.changeExpiry("A", 0), written("B"));
        pass(2_000);
        call(Asked.READ, Told.read("a", "B"));
        assertWrong(Asked.READ, shown("b"));
    }

    @Test
    void add_of_unknown_outcome_counts_twice() {
        call(Asked.add(1), written("A").showing("1"));
        call(Asked.add(5), Told.UNKNOWN);
        call(Asked.add(1), written("B").showing("7"));
        assertWrong(Asked.add(1), written("C").showing("13"));
    }

    @Test
    void add_passes_its_bound() {
        call(Asked.add(2, 3), written("A").showing("2"));
        call(Asked.add(2, 3), Told.conditionFailed("A").showing("2"));
        assertWrong(Asked.add(2, 3), written("B").showing("4"));
    }

    @Test
    void add_is_refused_within_its_bound() {
        call(Asked.add(2), written("A").showing("2"));
        assertWrong(Asked.add(1, 3), Told.conditionFailed("A").showing("2"));
    }

    @Test
    void add_and_write_that_keep_the_end_prolong_the_value() {
        call(Asked.add(1).lasting(1_000), written("A").showing("1"));
        pass(500);
        call(Asked.add(1).lasting(1_000), written("B").showing("2"));
        call(Asked.keepingExpiry("c"), written("C"));
        pass(500 + SLACK_MILLIS + 1);
        assertWrong(Asked.READ, shown("c"));
    }

    @Test
    void two_takers_get_the_value() {
        call(Asked.put("a"), written("A"));
        Register.Call slow = register.begin(Asked.TAKE);
        call(Asked.TAKE, Told.ABSENT);
        slow.answered(written(null).showing("a"));
        assertWrong(Asked.TAKE, written(null).showing("a"));
    }

    @Test
    void plain_write_is_lost_although_its_timestamp_is_the_latest() {
        call(Asked.put("a"), byClock("A", 2));
        call(Asked.put("b"), byClock("B", 1));
        call(Asked.READ, shown("a"));
        call(Asked.put("c"), byClock("C", 3));
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void read_is_stale_in_the_longest_history_half_of_whose_outcomes_are_unknown() {
        for (int i = 1; i < Register.MAX_CALLS; i++) {
            call(Asked.put("v" + i), i % 2 == 0 ? Told.UNKNOWN : written("V" + i));
        }
        assertWrong(Asked.READ, shown("v97"));
    }

    @Test
    void read_is_stale_after_many_calls_that_any_of_many_unknown_writes_explains() {
        for (int i = 0; i < 25; i++) {
            call(Asked.put("unseen" + i), Told.UNKNOWN);
            call(Asked.DELETE, Told.UNKNOWN);
        }
        for (int i = 0; i < 12; i++) {
            call(Asked.READ, Told.ABSENT);
            call(Asked.create("refused"), Told.conditionFailed("U" + i));
        }
        call(Asked.put("a"), written("A"));
        call(Asked.put("b"), written("B"));
        assertWrong(Asked.READ, shown("a"));
    }

    @Test
    void one_read_follows_many_unknown_writes_of_all_kinds() {
        call(Asked.put("7000000"), Told.UNKNOWN);
        for (int i = 1; i < 20; i++) {
            call(Asked.put(i + "000"), Told.UNKNOWN);
            call(Asked.add(i), Told.UNKNOWN);
            call(Asked.TAKE, Told.UNKNOWN);
            call(Asked.create(i + "0000"), Told.UNKNOWN);
        }
        call(Asked.READ, Told.read("7000000", "A"));

        assertThatCode(() -> Porcupine.judge(List.of(register))).doesNotThrowAnyException();
    }

    @Test
    void later_write_of_unknown_outcome_is_added_to_and_the_earlier_one_never_appears() {
        call(Asked.put("1000"), Told.UNKNOWN);
        call(Asked.put("2000"), Told.UNKNOWN);
        call(Asked.add(1), written("A").showing("2001"));
        call(Asked.add(1), written("B").showing("1001"));
        assertWrong(Asked.add(1), written("C").showing("2001"));
    }

    private Register.Call beginRepeated(Asked asked) {
        Register.Call call = register.begin(asked);
        call.mayBeRepeated();
        return call;
    }

    /** A put of "a" that lasts so long, while reads see it under these ETags. */
    private void putSeenAs(long millis, String... etags) {
        Register.Call put = beginRepeated(Asked.put("a"));
        for (String etag : etags) {
            call(Asked.READ, Told.read("a", etag));
        }
        pass(millis);
        put.answered(written("A"));
    }

    @Test
    void plain_write_applies_more_often_than_it_had_time_for_attempts() {
        putSeenAs(100, "FIRST", "SECOND");
        assertWrong(Asked.READ, Told.read("a", "FOURTH"));
    }

    @Test
    void plain_write_applies_again_although_its_key_is_reserved() {
        call(Asked.create("b"), written("B"));
        putSeenAs(100);
        assertWrong(Asked.READ, Told.read("a", "FIRST"));
    }

    @Test
    void purged_key_lets_plain_writes_apply_again_until_it_is_reserved_anew() {
        call(Asked.create("b"), written("B"));
        call(Asked.DELETE, written(null));
        register.purged();
        putSeenAs(50, "FIRST");
        call(Asked.replace("A", "c"), written("C"));
        Register.Call put = beginRepeated(Asked.put("d"));
        pass(100);
        put.answered(written("D"));
        assertWrong(Asked.READ, Told.read("d", "EARLIER"));
    }

    @Test
    void late_add_follows_many_repeated_writes_that_nobody_saw() {
        call(Asked.add(5), Told.UNKNOWN);
        for (int i = 1; i < 25; i++) {
            Register.Call put = beginRepeated(Asked.put(i + "000"));
            pass(100);
            put.answered(Told.UNKNOWN);
        }
        for (int i = 1; i < 25; i++) {
            call(Asked.keepingExpiry(i + "0000000"), written("K" + i));
        }
        call(Asked.READ, Told.read("240000005", "A"));

        assertThatCode(() -> Porcupine.judge(List.of(register))).doesNotThrowAnyException();
    }

    @Test
    void repeat_that_was_replaced_at_once_may_have_been_read_but_does_not_return() {
        Register.Call repeated = register.begin(Asked.put("a"));
        call(Asked.READ, shown("a"));
        call(Asked.put("b"), written("B"));
        repeated.answered(written("\"none:1\""));
        assertWrong(Asked.READ, shown("a"));
    }
}
