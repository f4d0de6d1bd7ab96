package io.kvorum.cli.locks;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A command and the processes that it has started. An orphan no longer shows up as a descendant. Processes are therefore remembered once
 * seen, and unseen orphans are found by an inherited environment variable.
 */
final class ProcessTree {
    private final ProcessHandle command;
    private final String marker;
    private final ProcessStatus own = ProcessStatus.of(ProcessHandle.current());
    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    /** @param marker a {@code NAME=value} that only the environment of this command has */
    ProcessTree(ProcessHandle command, String marker) {
        this.command = command;
        this.marker = marker;
        members.add(command);
    }

    /** The processes as of the last refresh. */
    List<ProcessHandle> members() {
        return List.copyOf(members);
    }

    /** The command while it runs; after that, the processes that it left behind, without their descendants. */
    List<ProcessHandle> leaders() {
        return members.contains(command) ? List.of(command) : roots();
    }

    private List<ProcessHandle> roots() {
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

    /** Removes the orphans that are meant to outlive the command, with their descendants. */
    void dropDaemons() {
        for (ProcessHandle root : roots()) {
            if (!root.equals(command) && isDaemon(root)) {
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
