package io.kvorum.cli.cluster;

import io.kvorum.text.NodeNames;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The findings of {@code cluster status} about nodes, a paragraph each. Nodes with the same finding share a paragraph,
 * so that the output stays short in a large cluster.
 */
final class NodeNotes {
    private final List<JsonObject> members;
    /** The members, and then the joining nodes. */
    private final List<JsonObject> nodes;

    NodeNotes(List<JsonObject> members, List<JsonObject> nodes) {
        this.members = members;
        this.nodes = nodes;
    }

    List<String> all() {
        List<String> notes = new ArrayList<>(down());
        notes.addAll(sick());
        notes.addAll(unreachable());
        notes.addAll(clocks());
        notes.addAll(voting());
        notes.addAll(accounts());
        return notes;
    }

    /** Says which zones and other members are down, unless the table is short enough to show that at a glance. */
    private List<String> down() {
        List<JsonObject> down = members.stream().filter(NodeNotes::isDown).toList();
        if (down.isEmpty() || members.size() < NodeNames.MAX_NAMED) {
            return List.of();
        }
        List<String> subjects = new ArrayList<>();
        List<String> others = new ArrayList<>(ids(down));
        new TreeMap<>(groups(members, node -> node.getString("zone"))).forEach((zone, inZone) -> {
            if (inZone.size() > 1 && inZone.stream().allMatch(NodeNotes::isDown)) {
                subjects.add("all " + inZone.size() + " nodes of zone " + zone);
                others.removeAll(ids(inZone));
            }
        });
        if (!others.isEmpty()) {
            subjects.add(NodeNames.join(others));
        }
        return List.of("%d of %d members %s down: %s."
                .formatted(down.size(), members.size(), down.size() == 1 ? "is" : "are", String.join("; ", subjects)));
    }

    /** Reports sick nodes. Nodes without an epoch are skipped, because their detail is only the error from calling them. */
    private List<String> sick() {
        Map<String, List<JsonObject>> byState = groups(
                nodes,
                node -> node.getValue("epoch") == null || node.getString("detail") == null
                        ? null
                        : node.getString("state", ""));
        return byState.values().stream()
                .flatMap(alike -> eachOrExample(alike, node -> node.getString("detail")).stream())
                .toList();
    }

    /** Reports which nodes cannot reach which others, omitting nodes that nobody can reach. */
    private List<String> unreachable() {
        List<JsonObject> telling = nodes.stream()
                .filter(node -> node.getJsonArray("unreachable") != null)
                .toList();
        // The table already shows which nodes the queried node cannot reach, and is more recent than that node's list.
        Set<String> downForAll = nodes.stream()
                .filter(NodeNotes::isDown)
                .map(node -> node.getString("id"))
                .filter(id -> telling.stream()
                        .allMatch(node -> node.getBoolean("self", false)
                                || node.getJsonArray("unreachable").contains(id)))
                .collect(Collectors.toSet());
        Map<Set<String>, List<JsonObject>> byTargets = groups(telling, node -> node.getJsonArray("unreachable").stream()
                .map(String::valueOf)
                .filter(id -> !downForAll.contains(id))
                .collect(Collectors.toSet()));
        byTargets.remove(Set.<String>of());
        List<String> notes = new ArrayList<>();
        List<String> unlisted = new ArrayList<>();
        byTargets.forEach((targets, callers) -> {
            if (notes.size() < NodeNames.MAX_NAMED) {
                notes.add("%s cannot reach %s. If this persists, check the network between them."
                        .formatted(NodeNames.format(ids(callers)), NodeNames.format(targets)));
            } else {
                unlisted.addAll(ids(callers));
            }
        });
        if (!unlisted.isEmpty()) {
            notes.add(NodeNames.format(unlisted) + " cannot reach some nodes either. Use -o json to see which.");
        }
        return notes;
    }

    private List<String> clocks() {
        return eachOrExample(
                members.stream().filter(node -> clockFault(node) != null).toList(), NodeNotes::clockFault);
    }

    /** Describes a node's clock problem, or returns null. A member that rejects a signature's timestamp reports only that error. */
    private static String clockFault(JsonObject node) {
        String silence = node.getString("detail");
        if (silence != null && silence.contains("set the clocks")) {
            return "Warning: " + node.getString("id") + " cannot communicate with the node you queried because their"
                    + " clocks differ too much. Synchronize the clocks (check NTP).";
        }
        String detail = node.getJsonObject("clock", new JsonObject()).getString("detail");
        return detail == null ? null : "Warning for " + node.getString("id") + ": " + detail;
    }

    /** Reports the members on which conditional writes are unavailable, and why. */
    private List<String> voting() {
        return new TreeMap<>(groups(members, node -> node.getJsonObject("voting", new JsonObject())
                        .getString("detail")))
                .entrySet().stream()
                        .map(group -> "Conditional writes are unavailable on %s. %s"
                                .formatted(NodeNames.format(ids(group.getValue())), group.getKey()))
                        .toList();
    }

    /** Reports differences between the accounts of the members that responded. */
    private List<String> accounts() {
        Map<String, List<JsonObject>> byDigest = groups(members, node -> {
            String digest = node.getString("accounts");
            return node.getValue("epoch") == null ? null : digest == null ? "no accounts" : "checksum " + digest;
        });
        String groups = byDigest.entrySet().stream()
                .map(group -> NodeNames.join(ids(group.getValue())) + ": " + group.getKey())
                .collect(Collectors.joining("; "));
        return byDigest.size() < 2
                ? List.of()
                : List.of("Account settings differ between nodes (" + groups
                        + "). Give all nodes the same access.accountsFile and jwt settings.");
    }

    /** The finding of each node or, if there are many, that of the first with the names of the others. */
    private static List<String> eachOrExample(List<JsonObject> alike, Function<JsonObject, String> finding) {
        if (alike.size() <= NodeNames.EXAMPLES) {
            return alike.stream().map(finding).toList();
        }
        return List.of(finding.apply(alike.get(0)) + "\nAlso affected: "
                + NodeNames.format(ids(alike.subList(1, alike.size()))) + ".");
    }

    /** Groups nodes in the order of their first appearance, without those whose key is null. */
    private static <K> Map<K, List<JsonObject>> groups(List<JsonObject> nodes, Function<JsonObject, K> keyOrNull) {
        return nodes.stream()
                .filter(node -> keyOrNull.apply(node) != null)
                .collect(Collectors.groupingBy(keyOrNull, LinkedHashMap::new, Collectors.toList()));
    }

    private static boolean isDown(JsonObject node) {
        return "down".equals(node.getString("state"));
    }

    private static List<String> ids(List<JsonObject> nodes) {
        return nodes.stream().map(node -> node.getString("id")).toList();
    }
}
