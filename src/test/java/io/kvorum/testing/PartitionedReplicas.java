package io.kvorum.testing;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.PeerHealth;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Minted;
import io.kvorum.replication.Replicas;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Record;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The {@link Replicas} of one node in a {@link SimulatedCluster}. Local calls go straight to the node's store, and remote calls pass
 * through the {@link Firewall}. Each network hop and each fsync takes a millisecond. If a request or its response is dropped, the call
 * fails at its deadline with an unknown outcome.
 */
final class PartitionedReplicas implements Replicas {
    private static final long NETWORK_DELAY_MILLIS = 1;
    private static final long FSYNC_MILLIS = 1;

    private final String self;
    private final SimulatedCluster cluster;
    private final VirtualTime time;

    /** This node's failure detector for each peer. */
    private final Map<String, PeerHealth> health = new TreeMap<>();

    PartitionedReplicas(String self, SimulatedCluster cluster) {
        this.self = self;
        this.cluster = cluster;
        this.time = cluster.time();
    }

    @Override
    public Future<Minted> mint(WriteRequest request) {
        Promise<Minted> minted = Promise.promise();
        time.scheduler().after(0, () -> {
            try {
                Record record = cluster.store(self).write(request);
                Promise<Void> durable = Promise.promise();
                time.scheduler().after(FSYNC_MILLIS, durable::complete);
                minted.complete(new Minted(record, record.versioned().maxTimestamp(), durable.future()));
            } catch (KvorumException refused) {
                minted.fail(refused);
            }
        });
        return minted.future();
    }

    @Override
    public Future<Void> store(String node, Record record, long deadlineNanos) {
        return call(node, deadlineNanos, () -> {
            Promise<Void> durable = Promise.promise();
            cluster.store(node).merge(record);
            time.scheduler().after(FSYNC_MILLIS, durable::complete);
            return durable.future();
        });
    }

    @Override
    public Future<Record> fetch(String node, String key, DigestedRecord held, long deadlineNanos) {
        return call(
                node,
                deadlineNanos,
                () -> Future.succeededFuture(cluster.store(node).get(key)));
    }

    @Override
    public Future<KeysResponse> keys(String node, KeysRequest request, long deadlineNanos) {
        throw new AssertionError("Unexpected call: this cluster does not support listing keys");
    }

    @Override
    public Future<Void> repair(String node, String key, long deadlineNanos) {
        throw new AssertionError("Unexpected repair: these replicas never refuse an old record");
    }

    @Override
    public Future<WriteAnswer> forward(String node, WriteRequest request) {
        WriteRequest forwarded = Requests.write(
                        request.key(), request.value(), request.options(), request.deadlineNanos(), true)
                .withAttributes(request.attributes());
        return call(
                node, request.deadlineNanos(), () -> cluster.coordinator(node).write(forwarded));
    }

    @Override
    public boolean isUp(String node) {
        if (!node.equals(self)) {
            heartbeat(node);
        }
        return node.equals(self) || health(node).reachable();
    }

    /** Stands in for background pings, which notice that a peer has recovered before the next request needs it. */
    private void heartbeat(String node) {
        boolean isResponsive = !cluster.firewall().isDown(node)
                && !cluster.firewall().isPaused(node)
                && !cluster.firewall().isMuted(node)
                && !cluster.firewall().separates(self, node);
        if (!health(node).reachable() && isResponsive) {
            health(node).succeeded(time.clock().nanoTime());
        }
    }

    private PeerHealth health(String node) {
        return health.computeIfAbsent(node, id -> new PeerHealth(new Backoff(100, 1_000, cluster.entropy())));
    }

    private <T> Future<T> call(String node, long deadlineNanos, Supplier<Future<T>> work) {
        Promise<T> response = Promise.promise();
        if (node.equals(self)) {
            time.scheduler().after(0, () -> perform(work).onComplete(response));
            return response.future();
        }
        if (!health(node).tryAdmitCall(time.clock().nanoTime())) {
            return Future.failedFuture(new KvorumException(FailureCode.UNAVAILABLE, node + " is known to be down"));
        }
        long millis = Math.max(0, (deadlineNanos - time.clock().nanoTime()) / 1_000_000);
        Scheduler.Cancellable deadline = time.scheduler().after(millis, () -> response.tryFail(timeoutFailure(node)));
        time.scheduler()
                .after(
                        NETWORK_DELAY_MILLIS + cluster.firewall().delayMillis(node),
                        () -> deliverRequest(node, work, response));
        return response.future().onComplete(result -> {
            deadline.cancel();
            updateHealth(node, result);
        });
    }

    private static KvorumException timeoutFailure(String node) {
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, node + " did not answer");
    }

    private <T> void deliverRequest(String node, Supplier<Future<T>> work, Promise<T> response) {
        if (cluster.firewall().isDown(node) || cluster.firewall().isDown(self)) {
            response.tryFail(new KvorumException(FailureCode.UNAVAILABLE, node + " refused the connection"));
        } else if (!cluster.firewall().separates(self, node)) {
            cluster.firewall().deliver(node, () -> perform(work).onComplete(result -> time.scheduler()
                    .after(NETWORK_DELAY_MILLIS, () -> deliverResponse(node, result, response))));
        }
    }

    private <T> void deliverResponse(String node, AsyncResult<T> result, Promise<T> response) {
        boolean isDropped = cluster.firewall().isMuted(node)
                || cluster.firewall().isDown(node)
                || cluster.firewall().isDown(self)
                || cluster.firewall().separates(self, node);
        if (isDropped) {
            return;
        }
        if (result.succeeded()) {
            response.tryComplete(result.result());
        } else {
            response.tryFail(result.cause());
        }
    }

    private static <T> Future<T> perform(Supplier<Future<T>> work) {
        try {
            return work.get();
        } catch (KvorumException refused) {
            return Future.failedFuture(refused);
        }
    }

    private void updateHealth(String node, AsyncResult<?> result) {
        boolean isUnreachable = result.cause() instanceof KvorumException known
                && (known.code() == FailureCode.UNAVAILABLE || known.code() == FailureCode.OUTCOME_UNKNOWN);
        if (isUnreachable) {
            health(node).failed(time.clock().nanoTime());
        } else {
            health(node).succeeded(time.clock().nanoTime());
        }
    }
}
