package io.kvorum.replication.status;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.SettingsStatus;
import io.kvorum.text.NodeNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Warnings about settings that differ between nodes. Nodes accept that, because a rolling change must differ for a while. */
public final class SettingWarnings {
    private final SortedMap<String, SettingsStatus> byNode = new TreeMap<>(NodeNames.ORDER);

    /** @param statuses those of the nodes that responded, by id */
    public SettingWarnings(Map<String, NodeStatus> statuses) {
        statuses.forEach((id, status) -> {
            if (status.settings() != null) {
                byNode.put(id, status.settings());
            }
        });
    }

    /** A warning for each setting that must be equal, and is not. */
    public List<String> differences() {
        return byNode.values().stream()
                .flatMap(settings -> settings.matching().keySet().stream())
                .distinct()
                .flatMap(name -> differing(settings -> settings.matching().get(name))
                        .map(values -> name + " differs between nodes (" + values + "), so " + harmOf(name)
                                + ". Give all nodes the same value.")
                        .stream())
                .toList();
    }

    private static String harmOf(String setting) {
        return setting.equals(SettingsStatus.CONFLICTS)
                ? "siblings are being dropped and conditional writes can fail"
                : "some replicas may reject what others accept";
    }

    /** A warning if differing quorums do not overlap. Equally weak ones are deliberate, and each node warns of them itself. */
    public Optional<String> missingOverlap(int n) {
        long w = byNode.values().stream().mapToLong(SettingsStatus::w).min().orElse(n);
        long r = byNode.values().stream().mapToLong(SettingsStatus::r).min().orElse(n);
        return differing(settings -> "W=" + settings.w() + " R=" + settings.r())
                .filter(values -> w + r <= n)
                .map(values -> "The quorums differ between nodes (" + values + "), so with N=" + n
                        + " a read can miss an acknowledged write. Give all nodes the same quorum.w and quorum.r.");
    }

    /** Which nodes have which value; empty unless there are several values. */
    private Optional<String> differing(Function<SettingsStatus, String> valueOrNull) {
        Map<String, List<String>> nodesByValue = new LinkedHashMap<>();
        byNode.forEach((id, settings) -> nodesByValue
                .computeIfAbsent(valueOrNull.apply(settings), first -> new ArrayList<>())
                .add(id));
        nodesByValue.remove(null);
        return nodesByValue.size() < 2
                ? Optional.empty()
                : Optional.of(nodesByValue.entrySet().stream()
                        .map(group -> NodeNames.join(group.getValue()) + ": " + group.getKey())
                        .collect(Collectors.joining("; ")));
    }
}
