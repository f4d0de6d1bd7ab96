package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.walk.CopyPace;

/** The settings and services that all views of one node share. */
record WatchContext(
        ReplicationSettings settings,
        WatchPorts cluster,
        WatchClock clock,
        Scheduler scheduler,
        ReadScheduler reads,
        WatchMemory memory,
        CopyPace pace) {}
