package io.kvorum.cli.cluster;

import io.kvorum.cluster.VotingStatus;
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

/** How far the members are with a change of their list, by what each of them says of itself. */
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
     * Compares the two.
     *
     * @param list the members, as {@code GET /cluster/nodes} answers
     * @param healths by id what nodes answered to {@code GET /health}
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
        // By an older list it may hold all its keys and still have to receive others.
        Long known = health.getLong("epoch");
        if (known == null || known < epoch) {
            return Stage.UNAWARE;
        }
        return health.getBoolean("transferring", true) ? Stage.RECEIVING : Stage.DONE;
    }

    /**
     * Adds the members whose voter list is changing, for which a node that left may be needed. One that waits for an operator holds nobody up.
     *
     * @param status as {@code GET /cluster/status} answers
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

    /** Whether nothing is left that can finish while the same members stay down. */
    boolean isStuck() {
        return !isDone() && behind.keySet().stream().allMatch(id -> down.contains(id) || blocked.contains(id));
    }

    /** Names the members without which the change cannot finish, and the remedy. */
    String remedy() {
        return "The change cannot finish while " + Stage.DOWN.describe(List.copyOf(down))
                + ". Start any node that is down, or remove it with \"kvorum cluster leave\". Do not stop another node yet";
    }

    /** Whether every member holds all its keys by the list. */
    boolean isDone() {
        return behind.isEmpty();
    }

    /**
     * What to say once it is done. While the voters cannot follow, a node that left may still be one of them.
     *
     * @param safe what may be done if they have followed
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

    /** Whether there is more to tell than that some keys have arrived. */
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
