package io.kvorum.cli.cluster;

import io.kvorum.cli.terminal.Figures;
import io.kvorum.cli.terminal.TextTable;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Formats the response of {@code /cluster/explain/:key} as readable text. */
final class ExplainText {
    private static final int VALUE_CHARACTERS = 40;

    private ExplainText() {}

    static String of(JsonObject answer) {
        List<String> parts = new ArrayList<>();
        parts.add(answer.getString("summary"));
        parts.add(replicas(answer));
        parts.add(notes(answer));
        parts.add(walk(
                "Nodes in ring order, starting at the key's hash (" + answer.getLong("hash") + ")",
                answer.getJsonObject("present")));
        if (answer.getJsonObject("next") != null) {
            parts.add(walk("After the layout change", answer.getJsonObject("next")));
        }
        parts.removeIf(String::isEmpty);
        return String.join("\n\n", parts);
    }

    private static String replicas(JsonObject answer) {
        TextTable table = new TextTable("REPLICA", "STATE", "ETAG", "EXPIRES", "HOLDS");
        for (JsonObject replica : objects(answer, "replicas")) {
            String node = replica.getString("node");
            String state = replica.getString("state");
            JsonObject record = replica.getJsonObject("record");
            List<JsonObject> siblings = record == null ? List.of() : objects(record, "siblings");
            if (siblings.isEmpty()) {
                table.row(node, state, null, null, state.equals("unknown") ? null : "nothing");
            }
            for (JsonObject sibling : siblings) {
                table.row(node, state, sibling.getString("etag"), sibling.getString("expires"), holds(sibling));
            }
            if (record != null && record.getInteger("siblingCount") > siblings.size()) {
                table.row(
                        node,
                        state,
                        null,
                        null,
                        "and " + (record.getInteger("siblingCount") - siblings.size()) + " more");
            }
        }
        return table.toString();
    }

    private static String holds(JsonObject sibling) {
        JsonObject value = sibling.getJsonObject("value");
        if (value == null) {
            return sibling.getString("kind");
        }
        String size = Figures.size(value.getLong("bytes"));
        if (value.getString("format").equals("base64")) {
            return size + " of " + Objects.requireNonNullElse(value.getString("contentType"), "bytes");
        }
        String text = value.getString("preview");
        boolean isLong = text.codePointCount(0, text.length()) > VALUE_CHARACTERS;
        String shown = isLong ? text.substring(0, text.offsetByCodePoints(0, VALUE_CHARACTERS)) : text;
        return (value.getString("format").equals("json") ? shown : '"' + shown + '"')
                + (isLong ? "... (" + size + ")" : "");
    }

    private static String notes(JsonObject answer) {
        List<String> lines = new ArrayList<>();
        for (JsonObject replica : objects(answer, "replicas")) {
            String node = replica.getString("node");
            JsonObject record = replica.getJsonObject("record");
            if (record != null) {
                String promise = record.getString("promise");
                lines.add(node + " has vector clock "
                        + record.getJsonObject("clock").encode()
                        + (promise == null ? "" : " and Paxos promise " + promise));
            } else if (replica.getString("detail") != null) {
                lines.add("No result from " + node + ". " + replica.getString("detail"));
            }
        }
        for (JsonObject hint : objects(answer, "hints")) {
            lines.add(hint.getString("keeper") + " holds an undelivered write (hint) for " + hint.getString("replica"));
        }
        for (JsonObject silent : objects(answer, "hintsUnknown")) {
            String why =
                    switch (silent.getString("reason")) {
                        case "no_answer" -> "it did not respond";
                        case "not_ready" -> "it is not ready";
                        default -> silent.getString("reason").replace('_', ' ');
                    };
            lines.add("Cannot check " + silent.getString("node") + " for undelivered writes (hints): " + why);
        }
        return String.join("\n", lines);
    }

    private static String walk(String heading, JsonObject layout) {
        TextTable table = new TextTable("TOKEN", "NODE", "ZONE", "ROLE");
        for (JsonObject token : objects(layout, "tokens")) {
            String node = token.getString("node");
            String role =
                    switch (token.getString("role")) {
                        case "replica" ->
                            "replica "
                                    + (layout.getJsonArray("replicas").getList().indexOf(node) + 1);
                        case "repeat" -> "skipped: node already seen";
                        case "same_zone" -> "skipped: zone already has enough replicas";
                        default -> token.getString("role");
                    };
            table.row(token.getLong("token"), node, token.getString("zone"), role);
        }
        return heading + ", with n=" + layout.getInteger("n") + " w=" + layout.getInteger("w") + " r="
                + layout.getInteger("r") + ":\n" + table;
    }

    private static List<JsonObject> objects(JsonObject parent, String member) {
        return parent.getJsonArray(member).stream().map(JsonObject.class::cast).toList();
    }
}
