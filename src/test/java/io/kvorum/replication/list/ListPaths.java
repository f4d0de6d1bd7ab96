package io.kvorum.replication.list;

import io.kvorum.replication.Coordinator;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.ring.Ring;
import io.kvorum.testing.NoPaxos;
import io.kvorum.testing.RecordedEvents;
import io.kvorum.testing.Rings;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import java.util.function.Supplier;

/** Makes the lists of node1, whose replicas and time are played by the test. */
final class ListPaths {
    private ListPaths() {}

    static ListPath over(InstantReplicas replicas, VirtualTime time, Supplier<Ring> ring) {
        ReplicationSettings settings = new ReplicationSettings(
                "node1", ConflictPolicy.SIBLINGS, RepairMode.ASYNC, 1_000, 100, () -> 100_000_000, Retention.FOR_EVER);
        ReplicationPorts ports = new ReplicationPorts(replicas, time.clock(), time.scheduler(), new RecordedEvents());
        Supplier<Layout> layout = () -> new Layout(ring.get(), Rings.DEFAULT_QUORUM);
        Coordinator coordinator =
                new Coordinator(settings, ports, layout, null, new NoPaxos(), new LargeReads(() -> Long.MAX_VALUE));
        return new ListPath(settings, ports, layout, coordinator);
    }
}
