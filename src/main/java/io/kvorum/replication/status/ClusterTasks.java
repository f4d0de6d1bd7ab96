package io.kvorum.replication.status;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.text.NodeNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The long tasks of all nodes, and the warnings about those that have stalled. */
public final class ClusterTasks {
    /** Orders the reports of one command by age, as far as their figures show it. */
    private static final Comparator<TaskStatus> FURTHEST = Comparator.comparing(
                    TaskStatus::done, Comparator.nullsFirst(Comparator.<Double>naturalOrder()))
            .thenComparingLong(TaskStatus::idleSeconds);

    private final Map<String, NodeStatus> statuses;
    private final List<Located> tasks = new ArrayList<>();

    private record Located(String node, TaskStatus task) {}

    /**
     * Collects the tasks. Behind a load balancer a command reports to several nodes, but it is shown only at one.
     *
     * @param statuses the statuses of the nodes that responded, by id
     */
    public ClusterTasks(Map<String, NodeStatus> statuses) {
        this.statuses = statuses;
        Map<String, Located> commands = new HashMap<>();
        for (String node : statuses.keySet().stream().sorted(NodeNames.ORDER).toList()) {
            for (TaskStatus task : Objects.requireNonNullElse(statuses.get(node).tasks(), List.<TaskStatus>of())) {
                Located found = new Located(node, task);
                tasks.add(found);
                if (task.command() != null) {
                    commands.merge(task.command().id(), found, ClusterTasks::furthest);
                }
            }
        }
        tasks.removeIf(one -> one.task().command() != null
                && !one.equals(commands.get(one.task().command().id())));
    }

    private static Located furthest(Located one, Located other) {
        return FURTHEST.compare(other.task(), one.task()) > 0 ? other : one;
    }

    /** Returns a node's tasks, or null if it did not respond or its version does not report them. */
    public List<TaskStatus> of(String node) {
        NodeStatus status = statuses.get(node);
        return status == null || status.tasks() == null
                ? null
                : tasks.stream()
                        .filter(one -> one.node().equals(node))
                        .map(Located::task)
                        .toList();
    }

    /** One warning for each kind of task that has stalled. */
    public List<String> warnings() {
        return tasks.stream()
                .filter(one -> one.task().isStalled())
                .collect(Collectors.groupingBy(one -> one.task().kind(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(this::warning)
                .toList();
    }

    private String warning(List<Located> alike) {
        TaskStatus first = alike.get(0).task();
        long seconds =
                alike.stream().mapToLong(one -> one.task().idleSeconds()).min().orElseThrow();
        boolean isCommand = first.command() != null;
        Set<String> places = alike.stream()
                .map(one -> one.task().command() == null
                        ? one.node()
                        : one.task().command().address())
                .collect(Collectors.toSet());
        return "The " + first.kind().replace('_', '-') + " task " + (isCommand ? "run from " : "on ")
                + NodeNames.format(places) + " has made no progress for " + seconds / 60 + " minutes. "
                + (isCommand ? "Check the command's output, and the file or pipe that it uses." : remedy(places));
    }

    private String remedy(Set<String> nodes) {
        Set<String> missed = nodes.stream()
                .map(node -> statuses.get(node).unreachable())
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .collect(Collectors.toSet());
        return missed.isEmpty()
                ? "Look for the cause in the log."
                : "It may be waiting for " + NodeNames.format(missed) + ", which cannot be reached.";
    }
}
