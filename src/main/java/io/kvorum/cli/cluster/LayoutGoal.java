package io.kvorum.cli.cluster;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A layout change that the voters have elected. Later responses to {@code GET /cluster/layout} are compared with it.
 *
 * @param request the requested change
 * @param plan the response to that request
 */
record LayoutGoal(JsonObject request, JsonObject plan) {

    /** What has become of the change. */
    enum State {
        /** The responding node does not know of the change yet. */
        UNHEARD,
        WANTED,
        REACHED,
        /** The change was cancelled, or a node that it names was removed. */
        DROPPED
    }

    /** The goal of a {@code cluster leave} that runs as a move, given a later answer of {@code GET /cluster/layout}. */
    static LayoutGoal removing(String id, JsonObject view) {
        JsonObject present = view.getJsonObject("present");
        List<JsonObject> staying = LayoutText.objects(present, "members").stream()
                .filter(node -> !id.equals(node.getString("id")))
                .toList();
        JsonObject to = present.copy().put("members", new JsonArray(staying));
        JsonObject from = to.copy();
        from.getJsonArray("members").add(JsonObject.of("id", id));
        return new LayoutGoal(
                JsonObject.of("members", LayoutText.ids(to, "members")),
                JsonObject.of(
                        "epoch", view.getLong("epoch"), "version", view.getLong("version"), "from", from, "to", to));
    }

    State stateIn(JsonObject view) {
        if (view.getLong("version") < plan.getLong("version")) {
            return State.UNHEARD;
        }
        JsonObject present = view.getJsonObject("present");
        JsonObject wanted = view.getJsonObject("wanted");
        if (wanted != null && wanted.equals(plan.getJsonObject("wanted"))) {
            return State.WANTED;
        }
        if (isMetBy(present, new JsonObject())) {
            return State.REACHED;
        }
        // A later request is added to the wanted change.
        return wanted != null && isMetBy(present, wanted) ? State.WANTED : State.DROPPED;
    }

    /**
     * Whether the present layout will match the request once the wanted change is applied. Looks only at what the
     * request changes, because other nodes may have joined or left meanwhile.
     */
    private boolean isMetBy(JsonObject present, JsonObject wanted) {
        JsonObject to = plan.getJsonObject("to");
        List<Object> members = new ArrayList<>(LayoutText.ids(present, "members"));
        wanted.getJsonArray("joining", new JsonArray()).forEach(members::add);
        wanted.getJsonArray("leaving", new JsonArray()).forEach(members::remove);
        boolean hasQuorum = !namesQuorum()
                || LayoutText.quorum(wanted.containsKey("n") ? wanted : present).equals(LayoutText.quorum(to));
        boolean hasMembers = !request.containsKey("members")
                || (members.containsAll(onlyIn("to", "from")) && Collections.disjoint(members, leaving()));
        boolean hasZones = !request.containsKey("zones")
                || request.getBoolean("zones").equals(wanted.getBoolean("zones"))
                || hasZones(present, to);
        return hasQuorum && hasMembers && hasZones;
    }

    boolean namesQuorum() {
        return Stream.of("n", "w", "r").anyMatch(request::containsKey);
    }

    private static boolean hasZones(JsonObject present, JsonObject to) {
        Map<String, String> planned = new HashMap<>();
        LayoutText.objects(to, "members").forEach(node -> planned.put(node.getString("id"), node.getString("zone")));
        return LayoutText.objects(present, "members").stream()
                .filter(node -> planned.containsKey(node.getString("id")))
                .allMatch(node -> Objects.equals(node.getString("zone"), planned.get(node.getString("id"))));
    }

    /** The members that the change removes. */
    List<String> leaving() {
        return onlyIn("from", "to");
    }

    /** The members of one of the plan's layouts that the other one lacks. */
    private List<String> onlyIn(String layout, String other) {
        List<String> others = LayoutText.ids(plan.getJsonObject(other), "members");
        return LayoutText.ids(plan.getJsonObject(layout), "members").stream()
                .filter(id -> !others.contains(id))
                .toList();
    }
}
