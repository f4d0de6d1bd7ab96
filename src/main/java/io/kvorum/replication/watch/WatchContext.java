package io.kvorum.replication.watch;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.ring.KeyRanges;
import java.util.Map;

/** The settings and services that all views of one node share. */
record WatchContext(
        ReplicationSettings settings,
        WatchPorts cluster,
        WatchClock clock,
        Scheduler scheduler,
        ReadScheduler reads,
        WatchMemory memory) {
    /**
     * Whether every acknowledged write is on at least one of the given members.
     *
     * @param holding the members, each with the key ranges that it serves
     */
    boolean covers(Layout layout, Map<String, KeyRanges> holding) {
        return layout.isCoveredBy(holding, QuorumSpec::monotonicR);
    }
}
