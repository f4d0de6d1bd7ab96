package io.kvorum.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the Grafana dashboard in {@code deploy}. */
public final class Dashboard {
    private Dashboard() {}

    /** A PromQL expression and its legend format, which refers to labels in double braces. */
    public record Query(String expression, String legend) {}

    /** Returns all panels except the rows that group them. */
    public static List<JsonNode> panels() throws IOException {
        List<JsonNode> panels = new ArrayList<>();
        read().findValues("panels").forEach(list -> list.forEach(panels::add));
        panels.removeIf(panel -> panel.get("type").asText().equals("row"));
        return panels;
    }

    /** Returns the queries of all panels and variables. A variable's {@code label_values} is rewritten as a PromQL aggregation. */
    public static List<Query> queries() throws IOException {
        List<Query> queries = new ArrayList<>();
        for (JsonNode target : read().findParents("expr")) {
            queries.add(new Query(
                    target.get("expr").asText(), target.path("legendFormat").asText()));
        }
        for (JsonNode variable : read().at("/templating/list")) {
            if (variable.get("type").asText().equals("query")) {
                String query = variable.get("query").asText();
                queries.add(
                        new Query(query.replaceFirst("^label_values\\((.+), (\\w+)\\)$", "count by ($2) ($1)"), ""));
            }
        }
        return queries;
    }

    private static JsonNode read() throws IOException {
        return new ObjectMapper().readTree(Path.of("deploy/dashboard.json").toFile());
    }
}
