package io.kvorum.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ListsTest {
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final Lists lists = new Lists(scheduler);
    private final List<String> seen = new ArrayList<>();

    /** A list that takes so many steps. */
    private Supplier<ListedPage> list(String name, int steps) {
        int[] left = {steps};
        return () -> {
            seen.add(name);
            return --left[0] == 0 ? new ListedPage(List.of(), name) : null;
        };
    }

    private void run(String name, int steps) {
        lists.run(list(name, steps), page -> seen.add(page.upTo() + " done"));
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            clock.advanceMillis(1);
            while (scheduler.runOne()) {
                seen.add("pause");
            }
        }
    }

    @Test
    void a_list_that_is_ready_is_answered_at_once() {
        run("a", 1);
        assertThat(seen).containsExactly("a", "a done");
    }

    @Test
    void a_long_list_pauses_after_each_step_and_others_follow_it() {
        run("a", 3);
        run("b", 1);
        assertThat(seen).containsExactly("a");
        pass(10);
        assertThat(seen).containsExactly("a", "a", "pause", "a", "b", "a done", "b done", "pause");
    }

    @Test
    void a_queue_of_short_lists_empties_in_a_few_steps() {
        run("long", 2);
        for (int i = 0; i < 63; i++) {
            run("short", 1);
        }
        pass(10);
        assertThat(seen).filteredOn("short done"::equals).hasSize(63);
        assertThat(seen).filteredOn("pause"::equals).hasSize(2);
    }

    @Test
    void a_list_that_a_callback_begins_is_answered_once() {
        lists.run(list("a", 2), page -> run("c", 2));
        run("b", 1);
        pass(10);
        assertThat(seen).containsExactly("a", "a", "b", "c", "b done", "pause", "c", "c done", "pause");
    }

    @Test
    void too_many_that_wait_are_refused() {
        for (int i = 0; i < 1_000; i++) {
            run("a", 2);
        }
        assertThatThrownBy(() -> run("b", 1))
                .isInstanceOfSatisfying(KvorumException.class, refused -> assertThat(refused.code())
                        .isEqualTo(FailureCode.OVERLOADED));
    }
}
