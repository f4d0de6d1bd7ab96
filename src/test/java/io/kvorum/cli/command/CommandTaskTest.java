package io.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.task.TaskKind;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandTaskTest {
    private final VirtualTime time = new VirtualTime();
    private final List<JsonObject> reports = new ArrayList<>();
    private Promise<JsonObject> response;
    private final CommandTask task =
            CommandTask.begin(7, TaskKind.BACKUP, new CommandTask.Ports(time.clock(), time.scheduler(), this::send));

    private Future<JsonObject> send(JsonObject report) {
        reports.add(report);
        response = Promise.promise();
        return response.future();
    }

    private void respond(Long limit) {
        response.complete(new JsonObject().put("maxBytesPerSecond", limit));
    }

    @Test
    void first_step_keeps_to_the_limit_which_outlasts_a_failed_report_and_ends_when_the_node_lifts_it() {
        Future<Void> step = task.advanced(0.25, 9_000_000);
        respond(100_000L);
        time.advance(3_000);
        assertThat(reports.get(1).encode())
                .isEqualTo("{\"id\":7,\"kind\":\"backup\",\"done\":0.25,\"bytesPerSecond\":3000000,"
                        + "\"secondsLeft\":null,\"idleSeconds\":0,\"throttled\":true}");

        response.fail("The node is restarting");
        time.advance(3_000);
        assertThat(step.isComplete()).isFalse();
        respond(null);
        assertThat(step.succeeded()).isTrue();
    }

    @Test
    void node_that_takes_no_reports_neither_fails_nor_slows_the_command() {
        response.fail("No such API endpoint");

        assertThat(task.advanced(0.5, 1L << 40).succeeded()).isTrue();
        assertThat(task.finish().succeeded()).isTrue();
        assertThat(reports).hasSize(1);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void end_is_reported_once_and_after_the_report_in_flight() {
        task.end();
        Future<Void> finished = task.finish();
        assertThat(reports).hasSize(1);

        respond(null);
        assertThat(reports.get(1).getBoolean("ended")).isTrue();
        assertThat(finished.isComplete()).isFalse();
        response.fail("The node is gone");
        assertThat(finished.succeeded()).isTrue();
        time.advance(10_000);
        assertThat(reports).hasSize(2);
    }
}
