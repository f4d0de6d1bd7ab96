package io.kvorum.replication.repair;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.paxos.Paxos;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;

/** The entry to this folder: all background work that brings replicas together or removes records. */
public final class Repair implements Subsystem {
    private final Host host;
    private final AntiEntropy antiEntropy;
    private final Redelivery redelivery;
    private final OpenPromises openPromises;
    private final Cleanup cleanup;
    private final TombstonePurge tombstones;
    private final Forgetting forgetting;
    private final ExpiredValueSweep sweep;
    private final ReservedKeyPurge reservedKeys;

    /** Leads to the other members. */
    public interface Nodes extends TombstonePurge.Nodes {
        /** Yields what {@link ReservedPurgeRequest} says. */
        Future<List<Boolean>> purge(Member member, ReservedPurgeRequest request);
    }

    /** The node that is repaired. */
    public record Host(
            Members members,
            RangeTransfer transfer,
            Paxos paxos,
            Coordinator coordinator,
            RepairStorage storage,
            Nodes peers,
            BucketDigests.Source buckets) {}

    /** @param backoff how long to wait before a hint is sent again */
    public Repair(ReplicationSettings settings, ReplicationPorts ports, Host host, Backoff backoff) {
        this.host = host;
        RepairStorage storage = host.storage();
        Membership membership = host.members().membership();
        TombstonePurge.Nodes all = (node, request, deadlineNanos) ->
                node.equals(settings.self()) ? purge(request) : host.peers().purge(node, request, deadlineNanos);
        antiEntropy = new AntiEntropy(settings, ports, storage::walk, host.buckets(), membership::ring);
        redelivery = new Redelivery(
                settings, ports, node -> membership.topology().isReplica(node), backoff, antiEntropy::missed);
        openPromises = new OpenPromises(ports.scheduler(), host.paxos().proposer()::rewrite);
        cleanup = new Cleanup(settings, ports, storage::walk, this::giveAway, membership::layout);
        tombstones = new TombstonePurge(settings, ports, storage::tombstones, all, membership::layout);
        forgetting = new Forgetting(settings, ports, storage::ended, storage::forget, membership::layout);
        reservedKeys = new ReservedKeyPurge(settings, ports, host);
        sweep = new ExpiredValueSweep(settings.retention(), ports, reservedKeys::mayRemove, storage);
    }

    private Future<Boolean> giveAway(Replicas.Held held) {
        return host.paxos().gate().keeps(held.record())
                ? Future.succeededFuture(false)
                : host.storage().remove(held);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        antiEntropy.start();
        cleanup.start();
        tombstones.start();
        forgetting.start();
        sweep.start();
        reservedKeys.start();
    }

    @Override
    public void stop() {
        antiEntropy.stop();
        cleanup.stop();
        tombstones.stop();
        forgetting.stop();
        sweep.stop();
        reservedKeys.stop();
        openPromises.stop();
    }

    /** Those that hear of a change of members, in their order. */
    public List<TopologyListener> listeners() {
        return List.of(antiEntropy, cleanup, (after, before, now) -> after.departed().stream()
                .filter(id -> !after.isReplica(id))
                .forEach(redelivery::forget));
    }

    /** Answers a member, this node included, as {@link PurgeRequest} says. */
    public Future<List<Boolean>> purge(PurgeRequest request) {
        return host.transfer().allowsPurge() ? host.storage().purge(request) : Future.succeededFuture();
    }

    /** Answers a member as {@link ReservedPurgeRequest} says. */
    public Future<List<Boolean>> purge(ReservedPurgeRequest request) {
        return reservedKeys.answer(request);
    }

    /** Takes in a page of a key range. Its source may have been the only one to hold that, so the replicas are compared afterwards. */
    public Future<Void> receive(List<Record> records) {
        return host.storage().receive(records).onSuccess(received -> {
            if (!records.isEmpty()) {
                antiEntropy.received();
            }
        });
    }

    /** See {@link OpenPromises#settle}. */
    public Future<?> settle(String key) {
        return openPromises.settle(key);
    }

    /** Records that have ended and are still here. Callable from any thread. */
    public long endedRecords() {
        return forgetting.waiting();
    }

    public Redelivery redelivery() {
        return redelivery;
    }

    public AntiEntropy antiEntropy() {
        return antiEntropy;
    }
}
