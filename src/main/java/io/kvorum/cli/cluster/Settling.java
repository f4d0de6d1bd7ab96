package io.kvorum.cli.cluster;

import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.text.NodeNames;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The progress of a membership change, based on what each member reports about itself. */
final class Settling {
    private final SortedMap<String, Stage> behind = new TreeMap<>();
    private final SortedMap<String, List<String>> hindrances = new TreeMap<>();
    private final NavigableSet<String> down = new TreeSet<>();
    /** The members that cannot finish receiving while the others stay down. */
    private final NavigableSet<String> blocked = new TreeSet<>();

    private final Map<String, JsonObject> healths;

    private enum Stage {
        SILENT("is", "are", "not responding"),
        DOWN("is", "are", "down"),
        STARTING("is", "are", "starting"),
        UNAWARE("has", "have", "not seen the change yet"),
        RECEIVING("is", "are", "receiving keys"),
        ELECTING("is", "are", "updating the list of nodes that vote on conditional writes"),
        DONE("", "", "");

        private final String singular;
        private final String plural;
        private final String words;

        Stage(String singular, String plural, String words) {
            this.singular = singular;
            this.plural = plural;
            this.words = words;
        }

        String describe(List<String> ids) {
            return NodeNames.format(ids) + " " + (ids.size() == 1 ? singular : plural) + " " + words;
        }
    }

    private Settling(Map<String, JsonObject> healths) {
        this.healths = healths;
    }

    /**
     * Compares each member's health with the member list.
     *
     * @param list the response to {@code GET /cluster/nodes}
     * @param healths the responses to {@code GET /health}, by node id
     */
    static Settling of(JsonObject list, Map<String, JsonObject> healths, DownMembers downMembers) {
        Settling settling = new Settling(healths);
        for (Object entry : list.getJsonArray("nodes", new JsonArray())) {
            String id = ((JsonObject) entry).getString("id");
            Stage stage = stage(healths.get(id), list.getLong("epoch", 0L));
            if (stage == Stage.SILENT
                    && !((JsonObject) entry).getBoolean("reachable", true)
                    && !id.equals(downMembers.newcomer())) {
                settling.down.add(id);
                stage = downMembers.areNeeded() ? Stage.DOWN : Stage.DONE;
            }
            if (stage != Stage.DONE) {
                settling.behind.put(id, stage);
            }
        }
        return settling;
    }

    private static Stage stage(JsonObject health, long epoch) {
        if (health == null) {
            return Stage.SILENT;
        }
        if (!health.getBoolean("ready", false)) {
            return Stage.STARTING;
        }
        // A node with an outdated member list does not know yet which keys it must receive.
        Long known = health.getLong("epoch");
        if (known == null || known < epoch) {
            return Stage.UNAWARE;
        }
        return health.getBoolean("transferring", true) ? Stage.RECEIVING : Stage.DONE;
    }

    /**
     * Also waits for members whose voter list is changing, because that may need a removed node. Members that need an operator are
     * reported, but not waited for.
     *
     * @param status the response to {@code GET /cluster/status}
     */
    Settling withVoters(JsonObject status) {
        for (Object entry : status.getJsonArray("nodes", new JsonArray())) {
            JsonObject node = (JsonObject) entry;
            JsonObject voting = node.getJsonObject("voting", new JsonObject());
            if (VotingStatus.CHANGING.equals(voting.getString("state"))) {
                behind.putIfAbsent(node.getString("id"), Stage.ELECTING);
            } else if (VotingStatus.WAITING.equals(voting.getString("state"))) {
                hindrances
                        .computeIfAbsent(voting.getString("detail"), first -> new ArrayList<>())
                        .add(node.getString("id"));
            }
        }
        return this;
    }

    /** Whether a member may be behind because of a long task. */
    boolean mayRunTasks() {
        return behind.containsValue(Stage.RECEIVING) || behind.containsValue(Stage.STARTING);
    }

    /** Whether a member is receiving keys while another one is down. */
    boolean mayBeBlocked() {
        return !down.isEmpty() && behind.containsValue(Stage.RECEIVING);
    }

    /**
     * Notes which receiving members wait for members that are down, and for no running member.
     *
     * @param lists the members' own answers to {@code GET /cluster/nodes}
     */
    Settling withSources(Collection<JsonObject> lists) {
        for (JsonObject list : lists) {
            List<Object> sources =
                    list.getJsonArray("receivesFrom", new JsonArray()).stream().toList();
            if (sources.stream().anyMatch(down::contains) && sources.stream().noneMatch(healths::containsKey)) {
                LayoutText.objects(list, "nodes").stream()
                        .filter(node -> node.getBoolean("self", false))
                        .forEach(node -> blocked.add(node.getString("id")));
            }
        }
        return this;
    }

    /** Whether all remaining work depends on members that are down. */
    boolean isStuck() {
        return !isDone() && behind.keySet().stream().allMatch(id -> down.contains(id) || blocked.contains(id));
    }

    /** Names the members without which the change cannot finish, and the remedy. */
    String remedy() {
        return "The change cannot finish while " + Stage.DOWN.describe(List.copyOf(down))
                + ". Start any node that is down, or remove it with \"kvorum cluster leave\". Do not stop another node yet";
    }

    /** Whether every awaited member holds all the keys that the member list assigns to it. */
    boolean isDone() {
        return behind.isEmpty();
    }

    /**
     * The closing messages. While the voter list cannot be updated, a removed node may still be a voter.
     *
     * @param safe tells the user what is safe to do, if the voter list is up to date
     */
    List<String> conclusion(String safe) {
        List<String> lines = new ArrayList<>();
        if (!down.isEmpty()) {
            lines.add(Stage.DOWN.describe(List.copyOf(down)) + ", and will catch up after a restart");
        }
        if (hindrances.isEmpty()) {
            lines.add("all keys have been transferred; " + safe);
            return lines;
        }
        hindrances.forEach((reason, ids) ->
                lines.add("conditional writes are unavailable on " + NodeNames.format(ids) + ". " + reason));
        lines.add("do not stop any node yet, because removed nodes may still be needed for recovery");
        return lines;
    }

    boolean isSilent(String id) {
        return behind.get(id) == Stage.SILENT;
    }

    /** Whether anything other than the key counts has changed. */
    boolean differsFrom(Settling beforeOrNull) {
        return beforeOrNull == null || !behind.equals(beforeOrNull.behind) || !blocked.equals(beforeOrNull.blocked);
    }

    /** Who is behind, and why. */
    @Override
    public String toString() {
        Map<Stage, List<String>> byStage = new EnumMap<>(Stage.class);
        behind.forEach((id, stage) ->
                byStage.computeIfAbsent(stage, first -> new ArrayList<>()).add(id));
        List<String> clauses = new ArrayList<>();
        byStage.forEach((stage, ids) -> {
            if (stage == Stage.RECEIVING) {
                ids.forEach(id -> clauses.add(stage.describe(List.of(id)) + keys(id)));
            } else {
                clauses.add(stage.describe(ids));
            }
        });
        return String.join("; ", clauses);
    }

    private String keys(String id) {
        return " (" + healths.get(id).getValue("keys") + " so far)"
                + (blocked.contains(id) ? " and needs " + NodeNames.format(down) : "");
    }
}
