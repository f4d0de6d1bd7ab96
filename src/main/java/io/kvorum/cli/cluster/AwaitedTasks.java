package io.kvorum.cli.cluster;

import io.kvorum.cli.terminal.Figures;
import io.kvorum.replication.task.TaskKind;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The long tasks that a change of the members waits for. Nodes before 0.6.0 report none. */
final class AwaitedTasks {
    static final AwaitedTasks NONE = new AwaitedTasks(List.of());

    private static final List<String> KINDS = Stream.of(
                    TaskKind.REBUILD, TaskKind.TRANSFER, TaskKind.MOVE, TaskKind.OLD_FILES_CHECK)
            .map(TaskKind::wireName)
            .toList();

    private final List<JsonObject> tasks;

    private AwaitedTasks(List<JsonObject> tasks) {
        this.tasks = tasks;
    }

    /** @param status as {@code GET /cluster/status} answers */
    static AwaitedTasks in(JsonObject status) {
        return new AwaitedTasks(Stream.of("nodes", "joining")
                .flatMap(list -> LayoutText.objects(status, list).stream())
                .flatMap(node -> LayoutText.objects(node, "tasks").stream())
                .filter(task -> KINDS.contains(task.getString("kind")))
                .toList());
    }

    /** How long ago the last of them made progress. */
    OptionalLong idleSeconds() {
        return tasks.stream().mapToLong(task -> task.getLong("idleSeconds")).min();
    }

    /** The share done and the time left of the task that is furthest behind, to append to a state; empty if unknown. */
    String clause() {
        return tasks.stream()
                .filter(task -> task.getValue("done") != null)
                .min(Comparator.comparing(task -> task.getDouble("done")))
                .map(task -> "; " + Figures.percent(task.getDouble("done")) + " done" + timeLeft(task))
                .orElse("");
    }

    private static String timeLeft(JsonObject task) {
        Long seconds = task.getLong("secondsLeft");
        return seconds == null ? "" : ", " + Figures.duration(seconds) + " left";
    }
}
