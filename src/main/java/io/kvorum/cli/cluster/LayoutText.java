package io.kvorum.cli.cluster;

import io.kvorum.cli.terminal.Figures;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.text.NodeNames;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;

/** Formats the layouts and plans from {@code /cluster/layout} as readable text. */
final class LayoutText {
    private LayoutText() {}

    /** The objects in an array that may be missing. */
    static List<JsonObject> objects(JsonObject parent, String name) {
        return parent.getJsonArray(name, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    static List<String> ids(JsonObject parent, String name) {
        return objects(parent, name).stream().map(node -> node.getString("id")).toList();
    }

    /** For example {@code n=3 w=2 r=2, zones off, 3 members}. */
    static String layout(JsonObject layout) {
        int members = objects(layout, "members").size();
        return quorum(layout) + ", zones " + (layout.getBoolean("zones") ? "on" : "off") + ", " + members
                + (members == 1 ? " member" : " members");
    }

    static String quorum(JsonObject layout) {
        return "n=" + layout.getInteger("n") + " w=" + layout.getInteger("w") + " r=" + layout.getInteger("r");
    }

    static String plan(JsonObject plan) {
        if (objects(plan, "nodes").isEmpty()) {
            return unchanged(plan.getJsonObject("to"));
        }
        boolean hasTables = objects(plan, "nodes").stream().anyMatch(node -> node.containsKey("tablePeakBytes"));
        TextTable table = new TextTable("ID", "HOLDS", "WILL-HOLD", hasTables ? "SIZE" : "MEMORY", "PEAK", "LIMIT");
        List<JsonObject> nodes = objects(plan, "nodes").stream()
                .sorted(Comparator.comparing(node -> node.getString("id"), NodeNames.ORDER))
                .toList();
        for (JsonObject node : nodes) {
            String store = node.containsKey("tablePeakBytes") ? "table" : "memory";
            table.row(
                    node.getString("id"),
                    Figures.percent(node.getDouble("shareBefore")),
                    Figures.percent(node.getDouble("shareAfter")),
                    Figures.size(node.getLong(store + "UsedBytes")),
                    Figures.size(node.getLong(store + "PeakBytes")),
                    Figures.size(node.getLong(store + "LimitBytes")));
        }
        return "From " + layout(plan.getJsonObject("from")) + "\nto   " + layout(plan.getJsonObject("to")) + "\n\n"
                + table + "\n\n" + Figures.percent(plan.getDouble("copiesMoved")) + " of the data in the new layout"
                + " must be copied from other nodes.";
    }

    static String unchanged(JsonObject layout) {
        return "Nothing to change: " + layout(layout) + ".";
    }
}
