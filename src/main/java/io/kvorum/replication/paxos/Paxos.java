package io.kvorum.replication.paxos;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.Hints;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.paxos.voters.VoteGate;
import io.kvorum.replication.paxos.voters.VoterMonitor;
import io.kvorum.ring.Ring;
import io.kvorum.version.HybridClock;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/** The entry to this folder: this node as proposer and as acceptor of rounds, and its voter lists. */
public final class Paxos implements Subsystem, TopologyListener {
    private static final long FIRST_PAUSE_MILLIS = 2;
    private static final long MAX_PAUSE_MILLIS = 200;

    private final VoterMonitor voters;
    private final VoteGate gate;
    private final LocalAcceptor acceptor;
    private final LentTurns lent;
    private final BorrowedTurns borrowed;
    private final Proposer proposer;

    /**
     * @param stored what this node is as a voter; null when it is a new one
     * @param layout the one that the coordinator goes by
     */
    public Paxos(
            VoterMonitor.Host host,
            VoterState stored,
            ReplicationPorts ports,
            PaxosPorts rounds,
            Supplier<Layout> layout,
            Hints hints,
            LargeReads largeReads) {
        ReplicationSettings settings = host.settings();
        Members members = host.members();
        voters = new VoterMonitor(host, stored, rounds);
        gate = new VoteGate(voters, members.membership()::layout, members.readGate());
        KeyQueues queues = new KeyQueues(ports);
        PeerSuspicion suspicion = new PeerSuspicion(ports);
        lent = new LentTurns(queues, ports, this::isTurnInUseElsewhere);
        acceptor = new LocalAcceptor(gate, lent, rounds::take);
        HybridClock time =
                new HybridClock(ports.clock()::wallMillis, settings.retention().maxSkewMillis());
        Backoff pauses = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS, host.entropy());
        Combining combining = new Combining(settings, ports, rounds, queues);
        PaxosRound.Shared shared = new PaxosRound.Shared(
                settings, ports, rounds, members, gate, acceptor, queues, combining, hints, time, pauses);
        borrowed = new BorrowedTurns(shared, layout, suspicion);
        proposer = new Proposer(shared, layout, largeReads, suspicion, borrowed);
    }

    private Future<Boolean> isTurnInUseElsewhere(String key) {
        return borrowed.isInUseElsewhere(key);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        voters.advance();
    }

    @Override
    public void tick() {
        voters.beat();
    }

    @Override
    public void stop() {
        voters.stop();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        voters.advance();
    }

    /** Votes on the steps of another node's rounds, in their order. */
    public Future<List<Vote>> cast(List<Step> steps) {
        return acceptor.cast(steps);
    }

    /** Completes when the key's turn is that of the node which asks. */
    public Future<Void> lendTurn(String key, long deadlineNanos) {
        return lent.lend(key, deadlineNanos);
    }

    /** Whether a round of the key runs here in a borrowed turn. */
    public boolean usesTurn(String key) {
        return borrowed.isInUse(key);
    }

    public Proposer proposer() {
        return proposer;
    }

    public VoterMonitor voters() {
        return voters;
    }

    public VoteGate gate() {
        return gate;
    }
}
