package io.kvorum.replication.repair;

import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.ring.Ring;
import java.util.List;

/** The entry to this package: the background work that brings a replica up to date after it has missed writes. */
public record Repair(AntiEntropy antiEntropy, HintedHandoff hintedHandoff, OpenPromises openPromises)
        implements Subsystem, TopologyListener {
    @Override
    public void start(Topology inForce, Ring ring) {
        antiEntropy.follow(inForce);
        antiEntropy.start();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        antiEntropy.changed(after, before, now);
        if (after.layout().last() != null && copies(now) > copies(before)) {
            // The new replicas may have missed writes during the move, and replace no replica that would hand them
            // over.
            antiEntropy.missedByAll();
        }
        after.departed().stream().filter(id -> !after.isReplica(id)).forEach(hintedHandoff::forget);
        hintedHandoff.dropReservedOfFormerReplicas(before, now, joinedByMove(after, before));
    }

    private static int copies(Ring ring) {
        return Math.min(ring.placement().n(), ring.nodes().size());
    }

    /** The members that the last switch added to the earlier ring. */
    private static List<String> joinedByMove(Topology after, Ring before) {
        Move last = after.layout().last();
        return last == null
                ? List.of()
                : after.entries().stream()
                        .filter(entry -> entry.changedAt() == last.epoch()
                                && last.joining().contains(entry.member()))
                        .map(MemberEntry::id)
                        .filter(id -> !before.nodes().contains(id))
                        .toList();
    }
}
