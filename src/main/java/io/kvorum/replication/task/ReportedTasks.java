package io.kvorum.replication.task;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.port.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The backups and restores that commands have recently reported to this node. They are only shown, and take no part of
 * the node's rate limit, so no account can slow a rebuild by reporting. Used on the coordinator's loop, but
 * {@link #statuses} is callable from any thread.
 */
public final class ReportedTasks {
    /** How often a command reports. */
    public static final long REPORT_MILLIS = 3_000;

    /** A command that has missed this many reports has been killed, or reports to another node. */
    private static final long EXPIRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5 * REPORT_MILLIS);

    static final int MAX_TASKS = 32;

    private final Clock clock;
    private volatile List<Report> reports = List.of();

    private record Report(String account, TaskStatus status, long nanos) {
        boolean isOf(String id) {
            return status.command().id().equals(id);
        }
    }

    public ReportedTasks(Clock clock) {
        this.clock = clock;
    }

    /**
     * Replaces the last report of the same command. If there are too many, the account with the most loses one, so that
     * no account can crowd out another.
     */
    public void put(String account, TaskStatus status) {
        List<Report> all = allBut(status.command().id());
        all.add(new Report(account, status, clock.nanoTime()));
        if (all.size() > MAX_TASKS) {
            List<String> accounts = all.stream().map(Report::account).toList();
            Comparator<Report> byCount = Comparator.comparing(one -> Collections.frequency(accounts, one.account()));
            all.remove(Collections.max(all, byCount));
        }
        reports = List.copyOf(all);
    }

    /** Forgets a command that has ended. */
    public void remove(String id) {
        reports = List.copyOf(allBut(id));
    }

    private List<Report> allBut(String id) {
        List<Report> others = new ArrayList<>(recent());
        others.removeIf(report -> report.isOf(id));
        return others;
    }

    private List<Report> recent() {
        long now = clock.nanoTime();
        return reports.stream()
                .filter(report -> now - report.nanos() < EXPIRY_NANOS)
                .toList();
    }

    /** The last report of each command, in an order that further reports do not change. */
    public List<TaskStatus> statuses() {
        return recent().stream()
                .map(Report::status)
                .sorted(Comparator.comparing(status -> status.command().id()))
                .toList();
    }
}
