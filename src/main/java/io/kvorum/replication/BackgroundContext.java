package io.kvorum.replication;

import io.kvorum.replication.task.Tasks;

/**
 * The surroundings that all background work shares. It holds no subsystem: each class names those that it uses, and the
 * part of the storage that it needs, so that its dependencies stay visible.
 *
 * @param scope ends the work. Timers belong here, because those of {@code ports} would outlive the work
 */
public record BackgroundContext(ReplicationSettings settings, ReplicationPorts ports, Tasks tasks, Scope scope) {
    /** The same surroundings, for work with a shorter lifetime. */
    public BackgroundContext in(Scope child) {
        return new BackgroundContext(settings, ports, tasks, child);
    }
}
