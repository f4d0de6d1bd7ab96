package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.paxos.voters.VoteGate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a round sends both its steps as {@linkplain Step#combined one}. Such a round can no longer tell its client that nothing
 * was written if the other replicas turn out to be gone. So it is for a home whose replicas all take writes, and which is busy or has
 * clients that can repeat theirs. Used on the coordinator's loop.
 */
final class Combining {
    /** A round that has waited so long for one particular replica starts over in two steps. */
    static final long PATIENCE_MILLIS = 200;

    /** With three replicas, the home and any other one are a majority. */
    private static final int REPLICAS = 3;

    private static final long PAUSE_MILLIS = 1_000;
    private static final long PROBE_MILLIS = 10_000;

    /** A TTL counts from the home's clock alone, so a clock that is further ahead would cut it short. */
    private static final long MAX_AHEAD_MILLIS = 2;

    /** By so much the home's own vote may take longer than a peer's, before two steps without the home count as faster. */
    private static final long MAX_BEHIND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final String self;
    private final int minBusyKeys;
    private final ReplicationPorts ports;
    private final PaxosPorts rounds;
    private final KeyQueues queues;

    /** The nodes that have accepted a write, and failed no step since. */
    private final Set<String> healthy = new HashSet<>();

    /** The nodes whose build knows combined steps. */
    private final Set<String> capable = new HashSet<>();

    private final Map<String, Long> nextProbeNanos = new HashMap<>();
    private long pausedUntilNanos;

    /** How long the last vote of a peer took that needed its disk. */
    private long peerVoteNanos;

    /** Whether this node's last such vote was about as fast. */
    private boolean keepsUp = true;

    Combining(ReplicationSettings settings, ReplicationPorts ports, PaxosPorts rounds, KeyQueues queues) {
        this.self = settings.self();
        this.minBusyKeys = settings.busy().writes();
        this.ports = ports;
        this.rounds = rounds;
        this.queues = queues;
        this.pausedUntilNanos = ports.clock().nanoTime();
        capable.add(self);
    }

    boolean suits(String key, Change change, VoteGate.Electorate electorate) {
        List<String> nodes = electorate.nodes();
        if (electorate.layout().isMoving()
                || electorate.layout().spec().n() != REPLICAS
                || nodes.size() != REPLICAS
                || !nodes.get(0).equals(self)
                || !isWorthwhile(change)
                || !ports.isOver(pausedUntilNanos)) {
            return false;
        }
        boolean all = true;
        for (String node : nodes) {
            if (!healthy.contains(node)
                    || !ports.replicas().isUp(node)
                    || ports.replicas().suspects(node)) {
                return false;
            }
            if (!capable.contains(node)) {
                probe(node, Step.probe(electorate.list(), key));
                all = false;
            }
        }
        return all;
    }

    /** A busy node saves calls. Any other saves only time, and none if its disk is slow, which a round of two steps can do without. */
    private boolean isWorthwhile(Change change) {
        return queues.busyKeys() >= minBusyKeys || (change.isRepeatable() && keepsUp);
    }

    private void probe(String node, Step probe) {
        Long due = nextProbeNanos.get(node);
        if (due == null || ports.isOver(due)) {
            nextProbeNanos.put(node, ports.nanosIn(PROBE_MILLIS));
            rounds.understands(node, probe).onSuccess(understood -> {
                if (understood) {
                    capable.add(node);
                }
            });
        }
    }

    /** To be told every vote, and how long it took. */
    void heard(String node, Step step, Vote vote, long tookNanos) {
        if (vote.isYes()) {
            if (!step.isRead()) {
                timed(node, tookNanos);
            }
            if (vote.clockMillis() - ports.clock().wallMillis() > MAX_AHEAD_MILLIS) {
                healthy.remove(node);
            } else if (step.record() != null) {
                healthy.add(node);
            }
        } else if (vote.failure() != null && !step.borrowsTurn()) {
            healthy.remove(node);
            if (step.isCombined() && ReplicaFailures.is(vote.failure(), FailureCode.INVALID_REQUEST)) {
                // The node was downgraded.
                capable.remove(node);
            }
        }
    }

    private void timed(String node, long tookNanos) {
        if (node.equals(self)) {
            keepsUp = tookNanos <= peerVoteNanos + MAX_BEHIND_NANOS;
        } else {
            peerVoteNanos = tookNanos;
        }
    }

    /** A round has run out of patience, and the next ones probably would. */
    void pause() {
        // A disk that hangs casts no vote that could show it.
        keepsUp = false;
        pausedUntilNanos = ports.nanosIn(PAUSE_MILLIS);
    }
}
