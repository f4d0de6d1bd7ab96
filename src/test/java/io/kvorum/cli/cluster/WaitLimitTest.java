package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.terminal.Console;
import io.kvorum.testing.ManualClock;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WaitLimitTest {
    private final ManualClock clock = new ManualClock();
    private final CommandSession session = new CommandSession();

    @AfterEach
    void close() {
        session.close();
    }

    private Waiting waiting(WaitLimit limit) {
        OutputStream none = OutputStream.nullOutputStream();
        return new Waiting(Console.of(InputStream.nullInputStream(), none, none, Map.of()), session, limit);
    }

    private boolean isOverAfter(Waiting waiting, long seconds, String kind, long idleSeconds) {
        return isOverAfter(waiting, seconds, JsonArray.of(JsonObject.of("kind", kind, "idleSeconds", idleSeconds)));
    }

    private boolean isOverAfter(Waiting waiting, long seconds, JsonArray tasks) {
        clock.advanceMillis(seconds * 1_000);
        JsonObject node = JsonObject.of("id", "node4", "tasks", tasks);
        return waiting.isOver(AwaitedTasks.in(JsonObject.of("joining", JsonArray.of(node))));
    }

    private static JsonArray busyAt(double share) {
        return JsonArray.of(JsonObject.of("kind", "move", "idleSeconds", 0, "done", share));
    }

    @Test
    void a_move_that_starts_over_makes_progress_only_beyond_its_highest_share() {
        Waiting waiting = waiting(WaitLimit.withoutProgress(clock));
        assertThat(isOverAfter(waiting, 300, busyAt(0.4))).isFalse();
        assertThat(isOverAfter(waiting, 300, busyAt(0.1))).isFalse();
        assertThat(isOverAfter(waiting, 299, busyAt(0.5))).isFalse();
        assertThat(isOverAfter(waiting, 599, busyAt(0.1))).isFalse();
        assertThat(isOverAfter(waiting, 1, busyAt(0.5))).isTrue();
    }

    @Test
    void a_move_that_always_fails_at_once_makes_no_progress() {
        Waiting waiting = waiting(WaitLimit.withoutProgress(clock));
        assertThat(isOverAfter(waiting, 1, busyAt(0))).isFalse();
        assertThat(isOverAfter(waiting, 300, JsonArray.of())).isFalse();
        assertThat(isOverAfter(waiting, 300, busyAt(0))).isTrue();
    }

    @Test
    void a_slow_copy_makes_progress_at_one_share_also_after_a_missing_report() {
        Waiting waiting = waiting(WaitLimit.withoutProgress(clock));
        assertThat(isOverAfter(waiting, 1, busyAt(0.4))).isFalse();
        assertThat(isOverAfter(waiting, 1, null)).isFalse();
        assertThat(isOverAfter(waiting, 3_600, busyAt(0.4))).isFalse();
    }

    @Test
    void the_default_ends_ten_minutes_after_the_last_progress() {
        Waiting waiting = waiting(WaitLimit.withoutProgress(clock));
        assertThat(isOverAfter(waiting, 86_400, "move", 100)).isFalse();
        assertThat(isOverAfter(waiting, 499, "move", 9_999)).isFalse();
        assertThat(isOverAfter(waiting, 1, "move", 600)).isTrue();
        assertThat(waiting.overdue("State")).hasMessage("Timed out after 600 s without progress. State");
    }

    @Test
    void the_progress_of_other_work_does_not_count() {
        assertThat(isOverAfter(waiting(WaitLimit.withoutProgress(clock)), 600, "anti_entropy", 0))
                .isTrue();
    }

    @Test
    void a_limit_that_the_user_has_set_holds_despite_progress() {
        Waiting waiting = waiting(WaitLimit.total(clock, 60));
        assertThat(isOverAfter(waiting, 59, "move", 0)).isFalse();
        assertThat(isOverAfter(waiting, 1, "move", 0)).isTrue();
    }
}
