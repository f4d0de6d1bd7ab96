package io.kvorum.replication.status;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.cluster.status.QuotaStatus;
import io.kvorum.text.ListFormat;
import io.kvorum.text.NodeNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Warnings about nodes that are otherwise healthy, concerning their quotas, failed reloads, old files and purges. */
public final class NodeWarnings {
    private NodeWarnings() {}

    /** Derives the warnings from the statuses of the nodes that responded, given by node id. */
    public static List<String> of(Map<String, NodeStatus> statuses, Predicate<String> isMember) {
        SortedMap<String, List<QuotaStatus>> quotas = new TreeMap<>();
        statuses.forEach((id, status) -> {
            if (status.quotas() != null) {
                quotas.put(id, status.quotas());
            }
        });
        List<String> warnings = new ArrayList<>(usedUp(quotas));
        differing(quotas).ifPresent(warnings::add);
        failedReloads(statuses).ifPresent(warnings::add);
        warnings.addAll(oldFiles(statuses));
        heldBack(statuses, isMember).ifPresent(warnings::add);
        return warnings;
    }

    /** The warnings about excluded members, given the nodes that responded. The task of a returned member shows its progress. */
    public static List<String> excluded(List<String> members, Set<String> responding) {
        return members.stream()
                .map(
                        id -> id + " is excluded because it was unreachable for too long. "
                                + (responding.contains(id)
                                        ? "It is back, and serves again once it has checked its data."
                                        : "Deleted and expired keys are purged without it, and it will check its data when it returns."))
                .toList();
    }

    /** The warning about tombstones that members hold back. It ends with their return, although the figures lag. */
    private static Optional<String> heldBack(Map<String, NodeStatus> statuses, Predicate<String> isMember) {
        Set<String> down = new TreeSet<>();
        long total = 0;
        long most = 0;
        for (NodeStatus status : statuses.values()) {
            if (status.heldBackBytes() != null && status.heldBackBytes() > 0 && status.unreachable() != null) {
                status.unreachable().stream().filter(isMember).forEach(down::add);
                total += status.heldBackBytes();
                most = Math.max(most, status.heldBackBytes());
            }
        }
        if (down.isEmpty()) {
            return Optional.empty();
        }
        boolean isOne = down.size() == 1;
        return Optional.of("Deleted and expired keys cannot be purged while " + NodeNames.format(down)
                + (isOne ? " is" : " are") + " unreachable. They take " + size(total) + " so far, and up to "
                + size(most) + " on one node. Start "
                + (isOne ? "that node. If it is" : "those nodes. If they are")
                + " gone for good, add replacements first, and then use \"kvorum cluster leave\".");
    }

    private static String size(long bytes) {
        long kib = (bytes + 1_023) / 1_024;
        return kib < 10_240 ? kib + " KiB" : kib / 1_024 + " MiB";
    }

    /** The warnings about old files. Nodes that have set nothing aside so far share one. */
    private static List<String> oldFiles(Map<String, NodeStatus> statuses) {
        List<String> warnings = new ArrayList<>();
        List<String> checking = new ArrayList<>();
        for (String id : statuses.keySet().stream().sorted(NodeNames.ORDER).toList()) {
            OldFilesStatus status = statuses.get(id).oldFiles();
            if (status != null && status.setAsideKeys() > 0) {
                warnings.add(setAside(id, status));
            } else if (status != null && status.checking()) {
                checking.add(id);
            }
        }
        if (!checking.isEmpty()) {
            warnings.add(0, checking(checking));
        }
        return warnings;
    }

    private static String checking(List<String> ids) {
        return NodeNames.format(ids) + " may have outdated data, and "
                + (ids.size() == 1 ? "serves no reads until it has" : "serve no reads until they have")
                + " checked it against the other replicas. If this persists, make sure that every member is running, and read "
                + (ids.size() == 1 ? "its log." : "their logs.");
    }

    /** The warning about set-aside keys. It names their files only after the check, because the check appends to them. */
    private static String setAside(String id, OldFilesStatus status) {
        String keys = status.setAsideKeys() == 1 ? "1 key" : status.setAsideKeys() + " keys";
        if (status.checking()) {
            return checking(List.of(id)) + " It has set aside " + keys + " so far.";
        }
        return id + " has set aside " + keys + " from outdated data in " + ListFormat.format(status.setAsideFiles())
                + ". Most such keys were deleted on purpose. List them with \"kvorum restore FILE --dry-run\", restore any"
                + " that you need with \"kvorum restore FILE --key KEY\", and then delete the file.";
    }

    private static List<String> usedUp(SortedMap<String, List<QuotaStatus>> quotas) {
        Map<String, List<String>> nodesByPrefix = new TreeMap<>();
        quotas.forEach((id, ofNode) -> ofNode.stream()
                // A quota of 0 forbids growth on purpose.
                .filter(quota -> quota.full() && quota.limitBytes() > 0)
                .forEach(quota -> nodesByPrefix
                        .computeIfAbsent(quota.prefix(), first -> new ArrayList<>())
                        .add(id)));
        return nodesByPrefix.entrySet().stream()
                .map(full -> name(full.getKey()) + " is used up on " + NodeNames.format(full.getValue())
                        + ", so writes that need more space are rejected. Delete keys or increase storage.quotas.")
                .toList();
    }

    /**
     * The warning about quotas that differ between nodes. It names only the first difference, because one remedy fixes
     * them all.
     */
    private static Optional<String> differing(SortedMap<String, List<QuotaStatus>> quotas) {
        return quotas.values().stream()
                .flatMap(List::stream)
                .map(QuotaStatus::prefix)
                .distinct()
                .flatMap(prefix -> difference(prefix, quotas).stream())
                .findFirst();
    }

    private static Optional<String> difference(String prefix, SortedMap<String, List<QuotaStatus>> quotas) {
        Map<String, List<String>> nodesByLimit = new LinkedHashMap<>();
        quotas.forEach((id, ofNode) -> nodesByLimit
                .computeIfAbsent(limit(prefix, ofNode), first -> new ArrayList<>())
                .add(id));
        if (nodesByLimit.size() == 1) {
            return Optional.empty();
        }
        String limits = nodesByLimit.entrySet().stream()
                .map(group -> NodeNames.join(group.getValue()) + ": " + group.getKey())
                .collect(Collectors.joining("; "));
        return Optional.of(
                name(prefix) + " differs between nodes (" + limits + "). Give all nodes the same storage.quotas.");
    }

    /** The limit as configured, because the same percentage is a different number of bytes on each node. */
    private static String limit(String prefix, List<QuotaStatus> ofNode) {
        return ofNode.stream()
                .filter(quota -> quota.prefix().equals(prefix))
                .map(quota -> quota.percent() == null ? quota.limitBytes() + " bytes" : quota.percent() + "%")
                .findFirst()
                .orElse("no quota");
    }

    private static String name(String prefix) {
        return prefix.isEmpty() ? "The quota for all keys" : "The quota for prefix \"" + prefix + "\"";
    }

    private static Optional<String> failedReloads(Map<String, NodeStatus> statuses) {
        List<String> ids = statuses.entrySet().stream()
                .filter(node ->
                        node.getValue().staleFiles() != null && node.getValue().staleFiles() > 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "A configuration, account, secret or certificate file failed to reload on "
                                + NodeNames.format(ids)
                                + ", so its previous contents still apply. Search the log for \"Reload failed\", and correct the file.");
    }
}
