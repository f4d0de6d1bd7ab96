package io.kvorum.cli.cluster;

import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tracks the highest progress that each awaited task has reached. A move that is repeatedly aborted always looks busy, so a restarted task
 * counts as progressing only beyond its previous high. For other tasks every step counts, because a slow copy may report the same fraction
 * for a long time.
 */
final class HighestShares {
    private final Map<Name, Mark> marks = new HashMap<>();

    private record Name(String node, String kind) {}

    private record Mark(double highest, boolean isRepeating) {
        Mark after(double share) {
            return share > highest ? new Mark(share, false) : new Mark(highest, isRepeating || share < highest);
        }
    }

    /** Records the running tasks, and returns the time since any of them last made progress. */
    OptionalLong idleSeconds(AwaitedTasks tasks) {
        marks.replaceAll((name, mark) -> hasEnded(name, tasks) ? new Mark(mark.highest(), true) : mark);
        return tasks.byNode().entrySet().stream()
                .flatMap(node -> node.getValue().stream().filter(task -> isAhead(node.getKey(), task)))
                .mapToLong(task -> task.getLong("idleSeconds"))
                .min();
    }

    private static boolean hasEnded(Name name, AwaitedTasks tasks) {
        List<JsonObject> running = tasks.byNode().get(name.node());
        return running != null && running.stream().noneMatch(task -> name.kind().equals(task.getString("kind")));
    }

    private boolean isAhead(String node, JsonObject task) {
        double share = task.getValue("done") instanceof Number done ? done.doubleValue() : 0;
        Mark mark = marks.merge(
                new Name(node, task.getString("kind")), new Mark(share, false), (known, first) -> known.after(share));
        return !mark.isRepeating();
    }
}
