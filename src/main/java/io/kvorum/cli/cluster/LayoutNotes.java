package io.kvorum.cli.cluster;

import io.kvorum.text.ListFormat;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The lines of {@code cluster status} about the layout and the long tasks. */
final class LayoutNotes {
    private static final List<Map.Entry<String, List<String>>> REQUESTS = List.of(
            Map.entry("read", List.of("reads", "listings")),
            Map.entry("write", List.of("writes")),
            Map.entry("conditional", List.of("conditional writes")));

    private LayoutNotes() {}

    /** Formats the lines; empty if the node's version does not report a layout. */
    static String of(JsonObject status, List<JsonObject> nodes) {
        if (!status.containsKey("layout")) {
            return "";
        }
        List<String> lines =
                new ArrayList<>(List.of("", "", "Layout: " + LayoutText.layout(status.getJsonObject("layout")) + "."));
        JsonObject move = status.getJsonObject("move");
        if (move != null) {
            lines.add("Change: " + move.getString("summary") + ".");
            // While keys are being copied, the detail adds nothing to the summary.
            if (move.getValue("copied") == null) {
                lines.add(move.getString("detail") + ".");
            }
        }
        lines.addAll(tolerance(status.getJsonObject("tolerates")));
        List<String> tasks = TaskTable.lines(nodes);
        if (!tasks.isEmpty()) {
            lines.add("");
            lines.addAll(tasks);
        }
        status.getJsonArray("warnings").forEach(warning -> lines.addAll(List.of("", "Warning: " + warning)));
        return String.join("\n", lines);
    }

    /** Operations that tolerate the same failures share a line. */
    private static List<String> tolerance(JsonObject tolerates) {
        Map<String, List<String>> byFailures = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> requests : REQUESTS) {
            if (tolerates.containsKey(requests.getKey())) {
                byFailures
                        .computeIfAbsent(
                                failures(tolerates.getJsonObject(requests.getKey())), first -> new ArrayList<>())
                        .addAll(requests.getValue());
            }
        }
        return byFailures.entrySet().stream()
                .map(group -> group.getKey().formatted(operations(group.getValue())))
                .toList();
    }

    /** Describes the tolerated failures, with a placeholder for the names of the operations. */
    private static String failures(JsonObject tolerance) {
        int nodes = tolerance.getInteger("nodes");
        if (nodes == 0) {
            return "A single node failure could now interrupt %s.";
        }
        Boolean zone = tolerance.getBoolean("zone");
        return "The cluster can lose " + (nodes == 1 ? "one node" : nodes + " nodes")
                + (Boolean.TRUE.equals(zone) ? ", or one zone," : "")
                + " and still serve %s."
                + (Boolean.FALSE.equals(zone) ? " Losing a whole zone could interrupt these operations." : "");
    }

    private static String operations(List<String> requests) {
        if (requests.equals(List.of("writes", "conditional writes"))) {
            return "writes, including conditional writes";
        }
        boolean isAll = REQUESTS.stream().allMatch(kind -> requests.containsAll(kind.getValue()));
        return isAll ? "all operations" : ListFormat.format(requests);
    }
}
