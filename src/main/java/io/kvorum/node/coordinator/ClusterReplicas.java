package io.kvorum.node.coordinator;

import io.kvorum.peer.PeerReplicas;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Minted;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The implementation of {@link Replicas} that routes each call to local storage or to a peer, depending on the node
 * that it addresses.
 */
public final class ClusterReplicas implements Replicas {
    private final String self;
    private final OwnStorage storage;
    private final PeerReplicas peers;
    private final Function<String, Future<?>> settle;
    private final Supplier<Quotas> quotas;

    /**
     * Creates the router.
     *
     * @param settle called with a key whose copy a replica refused because of a Paxos promise
     */
    public ClusterReplicas(
            String self,
            OwnStorage storage,
            PeerReplicas peers,
            Function<String, Future<?>> settle,
            Supplier<Quotas> quotas) {
        this.quotas = quotas;
        this.settle = settle;
        this.self = self;
        this.storage = storage;
        this.peers = peers;
    }

    @Override
    public Future<Minted> mint(WriteRequest request) {
        return storage.mint(request);
    }

    @Override
    public Future<Void> store(String node, Record record, long deadlineNanos) {
        return node.equals(self) ? storage.store(record) : peers.store(node, record, deadlineNanos);
    }

    @Override
    public Future<Void> copy(String node, Record record, long deadlineNanos) {
        return store(node, record, deadlineNanos)
                .recover(failure -> ReplicaFailures.isReserved(failure)
                        ? settle.apply(record.key()).transform(ended -> Future.failedFuture(failure))
                        : Future.failedFuture(failure));
    }

    @Override
    public Future<Record> fetch(String node, String key, DigestedRecord held, long deadlineNanos) {
        return node.equals(self) ? storage.fetch(key, deadlineNanos) : peers.fetch(node, key, held, deadlineNanos);
    }

    @Override
    public Future<Lookup> lookup(String key, long maxBytes, boolean digested, long deadlineNanos) {
        return storage.lookup(key, maxBytes, digested, deadlineNanos);
    }

    @Override
    public Future<KeysResponse> keys(String node, KeysRequest request, long deadlineNanos) {
        return node.equals(self) ? storage.keys(request, deadlineNanos) : peers.keys(node, request, deadlineNanos);
    }

    @Override
    public Quotas quotas() {
        return quotas.get();
    }

    @Override
    public Future<WriteAnswer> forward(String node, WriteRequest request) {
        return peers.forward(node, request);
    }

    @Override
    public Future<Void> repair(String node, String key, long deadlineNanos) {
        return peers.repair(node, key, deadlineNanos);
    }

    @Override
    public boolean isUp(String node) {
        return node.equals(self) || peers.isUp(node);
    }

    @Override
    public boolean suspects(String node) {
        return !node.equals(self) && peers.suspects(node);
    }

    @Override
    public boolean hasLeft(String node) {
        return !node.equals(self) && peers.hasLeft(node);
    }

    @Override
    public boolean isSick(String node) {
        return peers.isSick(node);
    }

    @Override
    public boolean hasSlowDisk(String node) {
        return peers.hasSlowDisk(node);
    }

    @Override
    public void probe(String node) {
        peers.probe(node);
    }
}
