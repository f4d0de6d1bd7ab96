package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationSettings;

/** The settings and services that all views of one node share. */
record WatchContext(
        ReplicationSettings settings,
        WatchPorts cluster,
        WatchClock clock,
        Scheduler scheduler,
        ReadScheduler reads,
        WatchMemory memory) {}
