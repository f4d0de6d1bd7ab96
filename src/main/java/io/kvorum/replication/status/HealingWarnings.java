package io.kvorum.replication.status;

import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.text.NodeNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Warnings about nodes whose files are damaged, or that have healed themselves within a day. */
public final class HealingWarnings {
    private HealingWarnings() {}

    /** Derives the warnings from the statuses of the nodes that responded, given by node id. */
    public static List<String> of(Map<String, NodeStatus> statuses, long nowMillis) {
        List<String> warnings = new ArrayList<>();
        for (String id : statuses.keySet().stream().sorted(NodeNames.ORDER).toList()) {
            HealingStatus healing = Objects.requireNonNullElse(statuses.get(id).healing(), HealingStatus.INTACT);
            if (!healing.damagedSources().isEmpty()) {
                String sources = NodeNames.format(healing.damagedSources());
                warnings.add(id + " does not serve some keys, because " + sources
                        + " cannot read them and may hold their latest writes. Start " + sources
                        + " once with --salvage, which gives those writes up.");
            }
            if (healing.damaged()) {
                warnings.add(id + " has damaged files, and serves what it can read. "
                        + (healing.obstacle() == null
                                ? "It is checking whether it can heal itself."
                                : "It does not heal itself, because " + healing.obstacle()
                                        + ". See \"A file is corrupt\" in the runbook."));
            } else if (HealingStatus.isRecent(healing.healedMillis(), nowMillis)) {
                warnings.add(id + " found damaged files and healed itself at "
                        + Instant.ofEpochSecond(healing.healedMillis() / 1_000) + ". Check its disk.");
            }
        }
        return warnings;
    }
}
