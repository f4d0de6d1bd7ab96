package io.kvorum.replication.repair;

import io.kvorum.cluster.Member;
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
        compareAfterSwitch(after.layout().last(), before, now);
        after.departed().stream().filter(id -> !after.isReplica(id)).forEach(hintedHandoff::forget);
        hintedHandoff.dropReservedOfFormerReplicas(before, now, joinedByMove(after, before));
    }

    /**
     * Makes the members due to which a switch has just given keys. They may have missed writes during the move, while
     * anti-entropy covered only the former layout. If members have left, all are due anyway.
     */
    private void compareAfterSwitch(Move lastOrNull, Ring before, Ring now) {
        if (lastOrNull == null) {
            return;
        }
        boolean hasSameZones = before.nodes().stream()
                .allMatch(id -> before.members().zoneOf(id).equals(now.members().zoneOf(id)));
        if (!hasSameZones || !before.placement().equals(now.placement())) {
            antiEntropy.missedByAll();
        }
        lastOrNull.joining().stream()
                .map(Member::id)
                .filter(id -> !before.members().contains(id))
                .forEach(antiEntropy::missed);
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
