package io.kvorum.cli.cluster;

import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A change of the layout that the voters have elected, and by which later answers of {@code GET /cluster/layout} are judged.
 *
 * @param request what was asked for
 * @param plan the answer to it
 */
record LayoutGoal(JsonObject request, JsonObject plan) {

    /** What has become of the change. */
    enum State {
        /** The node that answered has yet to hear of it. */
        UNHEARD,
        WANTED,
        REACHED,
        /** Somebody has cancelled it, or removed a node that it names. */
        DROPPED
    }

    State stateIn(JsonObject view) {
        if (view.getLong("version") < plan.getLong("version")) {
            return State.UNHEARD;
        }
        JsonObject wanted = view.getJsonObject("wanted");
        if (wanted != null && wanted.equals(plan.getJsonObject("wanted"))) {
            return State.WANTED;
        }
        return isMetBy(view.getJsonObject("present")) ? State.REACHED : State.DROPPED;
    }

    /** Looks only at what the request names: other nodes may have joined meanwhile. */
    private boolean isMetBy(JsonObject present) {
        JsonObject to = plan.getJsonObject("to");
        List<String> members = LayoutText.ids(present, "members");
        boolean hasQuorum = !namesQuorum() || LayoutText.quorum(present).equals(LayoutText.quorum(to));
        boolean hasMembers = !request.containsKey("members")
                || (members.containsAll(LayoutText.ids(to, "members")) && Collections.disjoint(members, leaving()));
        return hasQuorum && hasMembers && (!request.containsKey("zones") || hasZones(present, to));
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

    /** The members that the change lets go. */
    List<String> leaving() {
        List<String> staying = LayoutText.ids(plan.getJsonObject("to"), "members");
        return LayoutText.ids(plan.getJsonObject("from"), "members").stream()
                .filter(id -> !staying.contains(id))
                .toList();
    }
}
