package io.kvorum.cli.cluster;

import io.kvorum.cli.terminal.Figures;
import io.kvorum.replication.task.TaskKind;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The long tasks that a membership change waits for. */
final class AwaitedTasks {
    static final AwaitedTasks NONE = new AwaitedTasks(Map.of());

    private static final List<String> KINDS = Stream.of(
                    TaskKind.REBUILD, TaskKind.TRANSFER, TaskKind.MOVE, TaskKind.OLD_FILES_CHECK)
            .map(TaskKind::wireName)
            .toList();

    private final Map<String, List<JsonObject>> byNode;

    private AwaitedTasks(Map<String, List<JsonObject>> byNode) {
        this.byNode = byNode;
    }

    /**
     * Extracts the tasks from a response to {@code GET /cluster/status}.
     *
     * @param status the response's body
     */
    static AwaitedTasks in(JsonObject status) {
        Map<String, List<JsonObject>> byNode = new LinkedHashMap<>();
        Stream.of("nodes", "joining")
                .flatMap(list -> LayoutText.objects(status, list).stream())
                .filter(node -> node.getValue("tasks") != null)
                .forEach(node -> byNode.put(
                        node.getString("id"),
                        LayoutText.objects(node, "tasks").stream()
                                .filter(task -> KINDS.contains(task.getString("kind")))
                                .toList()));
        return new AwaitedTasks(byNode);
    }

    /** The tasks of each node that has reported, even if it runs none. */
    Map<String, List<JsonObject>> byNode() {
        return byNode;
    }

    /** A clause with the progress and remaining time of the task that is furthest behind; empty if unknown. */
    String clause() {
        return byNode.values().stream()
                .flatMap(List::stream)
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
