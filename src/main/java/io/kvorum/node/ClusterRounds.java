package io.kvorum.node;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Backoff;
import io.kvorum.config.KvorumConfig;
import io.kvorum.peer.PeerReplicas;
import io.kvorum.port.Entropy;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.paxos.KeyQueues;
import io.kvorum.replication.paxos.LocalAcceptor;
import io.kvorum.replication.paxos.RoundPorts;
import io.kvorum.replication.paxos.voters.Voters;
import io.kvorum.request.ReadAnswer;
import io.kvorum.version.Dot;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Leads rounds to every voter of the cluster: this node in its storage, the others over the wire. */
final class ClusterRounds implements RoundPorts {
    private static final long FIRST_PAUSE_MILLIS = 2;
    private static final long MAX_PAUSE_MILLIS = 200;

    private final String self;
    private final Voters voters;
    private final ClockWatch clocks;
    private final OwnStorage storage;
    private final KeyQueues queues;
    private final LocalAcceptor own;
    private final PeerReplicas peers;
    private final Backoff pauses;
    private final BooleanSupplier purgesReservedKeys;

    ClusterRounds(
            KvorumConfig config,
            Voters voters,
            ClockWatch clocks,
            KeyQueues queues,
            OwnStorage storage,
            PeerReplicas peers,
            BooleanSupplier purgesReservedKeys,
            Entropy entropy) {
        this.purgesReservedKeys = purgesReservedKeys;
        this.self = config.node().id();
        this.voters = voters;
        this.clocks = clocks;
        this.storage = storage;
        this.queues = queues;
        this.own = new LocalAcceptor(
                voters, queues, steps -> storage.take(steps, config.limits().batchBytes()));
        this.peers = peers;
        this.pauses = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS, entropy);
    }

    /** Votes on the steps of another node's rounds. */
    Future<List<Vote>> cast(CoordinatorMessages.CastVotes asked) {
        return own.cast(asked.steps());
    }

    @Override
    public Voters.Electorate electorate(String key) {
        clocks.requireTimeForRound();
        return voters.of(key);
    }

    @Override
    public Future<Vote> vote(String node, Step step, long deadlineNanos) {
        return node.equals(self)
                ? own.cast(List.of(step)).map(votes -> votes.get(0))
                : peers.vote(node, step, deadlineNanos);
    }

    @Override
    public Future<Dot> mintDot(String key) {
        return storage.mintDot(key);
    }

    @Override
    public Future<ReadAnswer> forwardRead(String node, String key, long deadlineNanos) {
        return peers.forwardRead(node, key, deadlineNanos);
    }

    @Override
    public KeyQueues queues() {
        return queues;
    }

    @Override
    public boolean purgesReservedKeys() {
        return purgesReservedKeys.getAsBoolean();
    }

    @Override
    public long pauseMillis(int failedRounds) {
        return pauses.delayMillis(failedRounds);
    }
}
