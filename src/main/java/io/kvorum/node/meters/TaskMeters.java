package io.kvorum.node.meters;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.replication.task.TaskKind;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/**
 * The metrics of long tasks, with one series for each kind. Of several tasks of a kind they show the one that is worst
 * off, so that none can hide another's stall.
 */
public final class TaskMeters {
    private final MeterRegistry registry;
    private final Supplier<List<TaskStatus>> tasks;
    private final String kind;

    private TaskMeters(MeterRegistry registry, Supplier<List<TaskStatus>> tasks, String kind) {
        this.registry = registry;
        this.tasks = tasks;
        this.kind = kind;
    }

    /** Registers the metrics. Scrapes call the suppliers from any thread. */
    public static void register(
            MeterRegistry registry, Supplier<List<TaskStatus>> tasks, Supplier<OptionalLong> limit) {
        for (TaskKind kind : TaskKind.values()) {
            new TaskMeters(registry, tasks, kind.wireName()).registerKind();
        }
        Gauge.builder(
                        "kvorum.task.limit.bytes.per.second",
                        () -> limit.get().stream().asDoubleStream().findAny().orElse(Double.NaN))
                .description("The rate limit of long tasks; NaN without one")
                .register(registry);
    }

    private void registerKind() {
        gauge("kvorum.task.running", "Long tasks of this kind", () -> figures(task -> 1)
                .sum());
        gauge(
                "kvorum.task.done.ratio",
                "The share of the task that is done; NaN if unknown",
                () -> figures(TaskStatus::done).min().orElse(Double.NaN));
        gauge("kvorum.task.bytes.per.second", "The recent rate of the tasks", () -> figures(TaskStatus::bytesPerSecond)
                .sum());
        gauge(
                "kvorum.task.left.seconds",
                "The task's estimated time left; NaN if unknown",
                () -> figures(TaskStatus::secondsLeft).max().orElse(Double.NaN));
        gauge(
                "kvorum.task.idle.seconds",
                "How long the task has made no progress",
                () -> figures(TaskStatus::idleSeconds).max().orElse(0));
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).tag("kind", kind).register(registry);
    }

    private DoubleStream figures(Function<TaskStatus, Number> figureOrNull) {
        return tasks.get().stream()
                .filter(task -> task.kind().equals(kind))
                .map(figureOrNull)
                .filter(Objects::nonNull)
                .mapToDouble(Number::doubleValue);
    }
}
