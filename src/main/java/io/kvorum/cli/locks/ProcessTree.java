package io.kvorum.cli.locks;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A command and the processes that it has started. An orphan no longer shows up as a descendant. Processes are therefore remembered once
 * seen, and unseen orphans are found by an inherited environment variable.
 */
final class ProcessTree {
    /** The processes that count whatever they look like. The command is no daemon, even if it calls {@code setsid}. */
    private final List<ProcessHandle> started;

    private final String marker;
    private final ProcessStatus own;
    private final Set<ProcessHandle> members;

    /**
     * @param marker a {@code NAME=value} that only the environment of this command has
     * @param own the status of the process that has started the command
     */
    ProcessTree(List<ProcessHandle> started, String marker, ProcessStatus own) {
        this.started = started;
        this.marker = marker;
        this.own = own;
        this.members = new LinkedHashSet<>(started);
    }

    /** The processes as of the last refresh. */
    List<ProcessHandle> members() {
        return List.copyOf(members);
    }

    /** The command while it runs; after that, the processes that it left behind, without their descendants. */
    List<ProcessHandle> leaders() {
        return members.containsAll(started) ? started : roots();
    }

    /** The processes whose parent is no member. */
    List<ProcessHandle> roots() {
        return members.stream()
                .filter(process -> process.parent().filter(members::contains).isEmpty())
                .toList();
    }

    /** Adds new descendants, and removes processes that have exited. */
    void refresh() {
        members.removeIf(ProcessTree::hasExpired);
        roots().forEach(root -> root.descendants().forEach(members::add));
        members.removeIf(ProcessTree::hasExpired);
    }

    /** As {@link #refresh}, but also finds orphans that were never seen. That reads the environment of every process. */
    void search() {
        ProcessHandle.allProcesses()
                .filter(process -> ProcessStatus.hasVariable(process, marker) && !isDaemon(process))
                .forEach(members::add);
        refresh();
    }

    /** Searches twice, because one search misses a process that starts another and ends meanwhile. */
    boolean isOver() {
        for (int search = 0; search < 2 && members.isEmpty(); search++) {
            search();
        }
        return members.isEmpty();
    }

    void signalAll(Consumer<ProcessHandle> signal) {
        search();
        members.forEach(signal);
    }

    /** Removes the orphans that are meant to outlive the command, with their descendants. */
    void dropDaemons() {
        for (ProcessHandle root : roots()) {
            if (!started.contains(root) && isDaemon(root)) {
                members.remove(root);
                root.descendants().forEach(members::remove);
            }
        }
    }

    boolean isInOwnGroup(ProcessHandle process) {
        return ProcessStatus.of(process).group() == own.group();
    }

    /**
     * Recognizes processes started with {@code setsid} or {@code nohup}. The latter cannot be detected if this process itself runs under
     * {@code nohup}, which all children inherit.
     */
    private boolean isDaemon(ProcessHandle process) {
        ProcessStatus status = ProcessStatus.of(process);
        return status.session() != own.session()
                || (status.ignores(ProcessStatus.SIGHUP) && !own.ignores(ProcessStatus.SIGHUP));
    }

    /** Zombies count as exited, because a container may have no process that reaps orphans. */
    private static boolean hasExpired(ProcessHandle process) {
        return !process.isAlive() || ProcessStatus.of(process).zombie();
    }
}
