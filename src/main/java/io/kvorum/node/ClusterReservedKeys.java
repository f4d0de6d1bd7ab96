package io.kvorum.node;

import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.repair.ExpiredValueSweep;
import io.kvorum.replication.repair.RecordWalk;
import io.kvorum.replication.repair.ReservedKeyPurge;
import io.kvorum.replication.repair.ReservedPurgeRequest;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Connects the removal of reserved keys to this node's storage and to the other members. Used on the coordinator's loop. */
final class ClusterReservedKeys implements ReservedKeyPurge.Host {
    private final ReplicationSettings settings;
    private final OwnStorage storage;
    private final Peers peers;
    private final Membership membership;
    private final State state;
    private final Function<String, Future<?>> repair;
    private final ExpiredValueSweep sweep;
    private final ReservedKeyPurge purge;

    /**
     * What the rest of the node knows.
     *
     * @param mayRemove whether the cluster has the level for it, and this node knows the time
     * @param isAtRest whether the voters are the members, all have their keys, and no key range is on its way to this node
     */
    record State(BooleanSupplier mayRemove, BooleanSupplier isAtRest) {}

    ClusterReservedKeys(
            ReplicationSettings settings,
            ReplicationPorts ports,
            OwnStorage storage,
            Peers peers,
            Membership membership,
            State state,
            Function<String, Future<?>> repair) {
        this.settings = settings;
        this.storage = storage;
        this.peers = peers;
        this.membership = membership;
        this.state = state;
        this.repair = repair;
        this.sweep = new ExpiredValueSweep(settings.retention(), ports, this::mayRemove, storage::dropExpiredValues);
        this.purge = new ReservedKeyPurge(settings, ports, this, membership::ring);
    }

    void start() {
        sweep.start();
        purge.start();
    }

    void stop() {
        sweep.stop();
        purge.stop();
    }

    /** Where siblings are kept, promises mean nothing, and such keys go as all others do. */
    private boolean mayRemove() {
        return settings.policy() == ConflictPolicy.LWW && state.mayRemove().getAsBoolean();
    }

    @Override
    public boolean mayPurge() {
        return mayRemove() && state.isAtRest().getAsBoolean();
    }

    /** Answers a member, this node included. */
    Future<List<Boolean>> answer(ReservedPurgeRequest request) {
        return mayPurge()
                ? storage.purge(request).map(answers -> mayPurge() ? answers : null)
                : Future.succeededFuture();
    }

    @Override
    public Future<List<Boolean>> ask(String node, ReservedPurgeRequest request) {
        return node.equals(settings.self())
                ? answer(request)
                : membership
                        .topology()
                        .find(node)
                        .map(member -> peers.ask(member, PeerCalls.PURGE_RESERVED, request))
                        .orElseGet(Future::succeededFuture);
    }

    @Override
    public RecordWalk unusedKeys(long sinceMillis) {
        return storage.unusedReservedKeys(sinceMillis);
    }

    @Override
    public Future<?> repair(String key) {
        return repair.apply(key);
    }
}
