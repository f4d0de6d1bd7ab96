package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.command.Session;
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
    private final Session session = new Session();

    @AfterEach
    void close() {
        session.close();
    }

    private Waiting waiting(WaitLimit limit) {
        OutputStream none = OutputStream.nullOutputStream();
        return new Waiting(Console.of(InputStream.nullInputStream(), none, none, Map.of()), session, limit);
    }

    private boolean isOverAfter(Waiting waiting, long seconds, String kind, long idleSeconds) {
        clock.advanceMillis(seconds * 1_000);
        JsonObject task = JsonObject.of("kind", kind, "idleSeconds", idleSeconds);
        return waiting.isOver(
                AwaitedTasks.in(JsonObject.of("joining", JsonArray.of(JsonObject.of("tasks", JsonArray.of(task))))));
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
