package io.kvorum.replication.repair;

import io.kvorum.cluster.Topology;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.ring.Ring;

/** The entry to this package: the background work that brings a replica up to date after it has missed writes. */
public record Repair(AntiEntropy antiEntropy, HintedHandoff hintedHandoff, OpenPromises openPromises)
        implements Subsystem, TopologyListener {
    @Override
    public void start(Topology inForce, Ring ring) {
        antiEntropy.start();
    }

    @Override
    public void stop() {
        antiEntropy.stop();
        openPromises.stop();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        antiEntropy.changed(after, before, now);
        after.departed().stream().filter(id -> !after.isReplica(id)).forEach(hintedHandoff::forget);
        hintedHandoff.dropReservedOfFormerReplicas(before);
    }
}
