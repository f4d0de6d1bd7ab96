package io.kvorum.cli.cluster;

import io.kvorum.cli.terminal.Figures;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.text.NodeNames;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The table of long tasks in {@code cluster status}. */
final class TaskTable {
    /** Shorter pauses are normal between two steps. */
    private static final long NOTABLE_IDLE_SECONDS = 30;

    private static final Comparator<Row> WORST_FIRST = Comparator.comparing(Row::isIdle)
            .reversed()
            .thenComparingDouble(row -> row.task().getValue("done") instanceof Number done ? done.doubleValue() : 0);

    private TaskTable() {}

    private record Row(String node, JsonObject task) {
        boolean isIdle() {
            return task.getLong("idleSeconds") >= NOTABLE_IDLE_SECONDS;
        }
    }

    /** Formats the table; empty if there are no tasks. If a kind has many tasks, only those idle or furthest behind get a row. */
    static List<String> lines(List<JsonObject> nodes) {
        Map<String, List<Row>> byKind = new LinkedHashMap<>();
        for (JsonObject node : nodes) {
            for (JsonObject task : LayoutText.objects(node, "tasks")) {
                byKind.computeIfAbsent(task.getString("kind").replace('_', '-'), first -> new ArrayList<>())
                        .add(new Row(node.getString("id"), task));
            }
        }
        TextTable table = new TextTable("TASK", "NODE", "DONE", "RATE", "LEFT", "STATE");
        List<String> omitted = new ArrayList<>();
        byKind.forEach((kind, rows) -> {
            List<Row> shown = rows;
            if (rows.size() > NodeNames.MAX_NAMED) {
                shown = rows.stream()
                        .sorted(WORST_FIRST)
                        .limit(NodeNames.EXAMPLES)
                        .toList();
                omitted.add((rows.size() - shown.size()) + " more " + kind + " tasks are listed by -o json.");
            }
            shown.forEach(row -> add(table, kind, row));
        });
        List<String> lines = new ArrayList<>(byKind.isEmpty() ? List.of() : table.takeLines());
        lines.addAll(omitted);
        return lines;
    }

    private static void add(TextTable table, String kind, Row row) {
        Double done = row.task().getDouble("done");
        Long left = row.task().getLong("secondsLeft");
        JsonObject command = row.task().getJsonObject("command");
        table.row(
                kind,
                row.node(),
                done == null ? null : Figures.percent(done),
                Figures.size(row.task().getLong("bytesPerSecond")) + "/s",
                left == null ? null : Figures.duration(left),
                state(row) + (command == null ? "" : ", from " + command.getString("address")));
    }

    private static String state(Row row) {
        if (row.isIdle()) {
            return (row.task().getBoolean("stalled") ? "stalled" : "idle") + " for "
                    + Figures.duration(row.task().getLong("idleSeconds"));
        }
        return row.task().getBoolean("throttled") ? "throttled" : "running";
    }
}
