package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TaskTableTest {
    private static JsonObject task(String kind, Double done, long idleSeconds) {
        return JsonObject.of("kind", kind, "bytesPerSecond", 0, "idleSeconds", idleSeconds, "throttled", false)
                .put("done", done)
                .put("stalled", idleSeconds >= 300);
    }

    private static JsonObject node(String id, JsonObject... tasks) {
        return JsonObject.of("id", id, "tasks", new JsonArray(List.of(tasks)));
    }

    @Test
    void nodes_without_tasks_and_those_of_older_versions_give_no_table() {
        assertThat(TaskTable.lines(List.of(node("a"), JsonObject.of("id", "older"))))
                .isEmpty();
    }

    @Test
    void each_task_has_a_row() {
        JsonObject rebuild = task("rebuild", 0.625, 1)
                .put("bytesPerSecond", 50 << 20)
                .put("secondsLeft", 3_900)
                .put("throttled", true);
        JsonObject backup =
                task("backup", 0.1, 0).put("secondsLeft", 45).put("command", JsonObject.of("address", "10.0.0.7:1"));

        assertThat(TaskTable.lines(List.of(
                        node("a", rebuild, backup),
                        node("b", task("anti_entropy", null, 40), task("cleanup", 0.0, 750)))))
                .containsExactly(
                        "TASK          NODE  DONE   RATE       LEFT   STATE",
                        "rebuild       a     62.5%  50.0MiB/s  1h05m  throttled",
                        "backup        a     10.0%  0B/s       45s    running, from 10.0.0.7:1",
                        "anti-entropy  b     -      0B/s       -      idle for 40s",
                        "cleanup       b     0.0%   0B/s       -      stalled for 12m30s");
    }

    @Test
    void move_of_a_large_cluster_shows_the_nodes_that_hold_it_up() {
        List<JsonObject> nodes = IntStream.rangeClosed(1, 48)
                .mapToObj(number -> node("node" + number, task("move", 1 - number / 100.0, number == 5 ? 400 : 0)))
                .toList();

        assertThat(TaskTable.lines(nodes))
                .map(line -> line.split(" +", -1)[1])
                .containsExactly("NODE", "node5", "node48", "node47", "more");
    }
}
