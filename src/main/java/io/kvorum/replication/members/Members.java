package io.kvorum.replication.members;

import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Entropy;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyStore;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.Map;

/** The entry to this folder: the member list, and what this node knows of the members' incarnations, levels and clocks. */
public final class Members implements Subsystem {
    private final StartingState start;
    private final Ports ports;
    private final ReadGate readGate;
    private final Membership membership;
    private final IncarnationMonitor incarnationMonitor;
    private final LevelMonitor levels;
    private final ClockMonitor clocks;
    private final LocalMember local;
    private final StartupGate startup;
    /** Completes when a loss that recovery found is on disk. */
    private Future<Void> remembered;

    /** This node's disk, the other members, and the other parts of this node. */
    public interface Ports extends TopologyStore, IncarnationMonitor.Store, LevelMonitor.Ports, ClockMonitor.Ports {
        /** This node has lost data, for others remember this incarnation of it. */
        void behind(Incarnation remembered);

        /** Has this node mint under another actor from the next write on. */
        void renewActor();

        /** Completes when the next start will not be told of the records that recovery left out. */
        Future<Void> forgetLoss();

        /** Pings the members, and tells the one that the configuration names where this node is while none answers. */
        void heartbeat();

        /** What the member list is to say of this node; null while there are members that could not read it. */
        Map<String, String> attributes(Levels levels);
    }

    public Members(
            Member member,
            StartingState start,
            int vnodes,
            ReadGate readGate,
            ClusterClock clock,
            Entropy entropy,
            Ports ports) {
        String self = member.id();
        this.start = start;
        this.ports = ports;
        this.readGate = readGate;
        membership = new Membership(start.topology(), start.quorum(), vnodes, ports);
        incarnationMonitor = new IncarnationMonitor(
                self, start.topology(), start.incarnations(), start.quorum(), ports, entropy, readGate, ports::behind);
        levels = new LevelMonitor(start.topology(), start.levels(), ports);
        clocks = new ClockMonitor(self, clock, start.topology(), ports);
        local = new LocalMember(member, () -> ports.attributes(levels.levels()), membership);
        startup = new StartupGate(ports::pingAll, incarnationMonitor, ports::renewActor);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        if (start.forgotStarts()) {
            // When all nodes were restored from copies, none remembers this start.
            // But some may hold later dots of the actor.
            startup.settleActor();
        }
        remembered = start.lostRecords() && start.alwaysAlone()
                ? startAfterOwnLoss()
                : incarnationMonitor.start(start.lostRecords());
    }

    /**
     * Nobody else has what a node lost that was always alone, so it asks nobody for it: else the first member to come, perhaps
     * at a wrong address, would keep it from answering. Its incarnation stays as it is, so that a member which knows it after all
     * still finds out that it lacks data.
     */
    private Future<Void> startAfterOwnLoss() {
        startup.settleActor();
        return incarnationMonitor.start(false).compose(started -> ports.forgetLoss());
    }

    /** To be called once all subsystems have started; completes when the member list is on disk. */
    public Future<Void> finishStart() {
        levels.advance();
        return remembered
                .compose(done -> ports.save(start.topology()))
                // Not sooner: a node without a member list may come to an older cluster at its next start.
                .onSuccess(saved -> levels.foundedAt(start.foundingLevel()))
                .recover(failure -> ReplicaFailures.is(failure, FailureCode.DISK_FULL)
                        // What the next start reads and adds to it comes to the same list, and reads can be served.
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    @Override
    public void tick() {
        clocks.report();
        ports.heartbeat();
        incarnationMonitor.saveLossAgain();
        levels.advance();
        local.correct();
    }

    /** Whether the data directory was new at this start. */
    public boolean startedEmpty() {
        return start.incarnations().own().starts() == 1 && !start.forgotStarts();
    }

    public ReadGate readGate() {
        return readGate;
    }

    public LocalMember local() {
        return local;
    }

    public Membership membership() {
        return membership;
    }

    public IncarnationMonitor incarnationMonitor() {
        return incarnationMonitor;
    }

    public LevelMonitor levels() {
        return levels;
    }

    public ClockMonitor clocks() {
        return clocks;
    }

    public StartupGate startup() {
        return startup;
    }
}
