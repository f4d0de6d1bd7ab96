package io.kvorum.node.state;

import io.kvorum.cluster.Claim;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.NodeHealth;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.FuturePromises;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.PublishedState;
import io.kvorum.http.health.ServingCheck;
import io.kvorum.replication.Layout;
import io.kvorum.replication.exclusion.MemberSilences;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.paxos.voters.VoterMonitor;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.storage.engine.WriteProgress;
import io.kvorum.storage.quota.Quotas;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The state that the coordinator publishes to the node's other parts, readable from any thread. A new topology and its
 * layout are published only after the read gate has been updated. A thread that sees the topology therefore never finds
 * the gate open for keys that this node has yet to receive.
 */
public final class NodeView implements PublishedState {
    private final String node;
    private final ReadGate readGate;
    private final ServingCheck serving;
    private final NodeHealth health;
    private final MemberSilences silences = new MemberSilences();
    private final LongAdder requests = new LongAdder();
    private final Promise<Void> restartRequired = Promise.promise();
    private final Promise<Void> checkRequired = Promise.promise();
    private final Promise<KvorumException> refusal = Promise.promise();
    private volatile Claim claim;
    private volatile BooleanSupplier isExcluded = () -> false;
    private volatile Supplier<WriteProgress> store = () -> WriteProgress.IDLE;
    private volatile Supplier<Quotas> quotas = () -> Quotas.NONE;
    private volatile Supplier<FuturePromises> futurePromises = () -> FuturePromises.NONE;
    private volatile Supplier<SortedMap<String, Long>> setAside = Collections::emptySortedMap;
    /** Null until the coordinator exists. */
    private volatile VoterMonitor voters;

    private volatile Topology topology;
    private volatile Layout layout;
    private volatile Incarnations incarnations;
    private volatile Levels levels;
    private volatile HealingStatus healing = HealingStatus.INTACT;

    /** Creates a view in which nothing is known yet. */
    public NodeView(String node) {
        this(node, new NodeHealth());
    }

    public NodeView(String node, NodeHealth health) {
        this.health = health;
        this.node = node;
        this.readGate = new ReadGate(node);
        this.serving =
                new ServingCheck(node, readGate, () -> topology, () -> voters != null && voters.isRegainingVote());
    }

    @Override
    public ReadGate readGate() {
        return readGate;
    }

    /** Returns the check of whether the cluster can rely on this node. */
    public ServingCheck serving() {
        return serving;
    }

    public NodeHealth health() {
        return health;
    }

    public MemberSilences silences() {
        return silences;
    }

    @Override
    public void heardFrom(String caller) {
        silences.end(caller);
    }

    @Override
    public void claimedBy(Claim caller) {
        if (claim == null || caller.isProven()) {
            claim = caller;
        }
    }

    /** A node that has called this one by its id before it had a cluster; null if none has. */
    public Claim claim() {
        return claim;
    }

    /** Publishes that the node must stop, because it may not enter the cluster that lists it. */
    public void showRefusal(KvorumException reason) {
        refusal.tryComplete(reason);
    }

    public Future<KvorumException> refusal() {
        return refusal.future();
    }

    /** An excluded node refuses all requests, so its copies have nobody to yield to. */
    @Override
    public void countRequest() {
        if (!isExcluded()) {
            requests.increment();
        }
    }

    /** The number of requests that {@link #countRequest} has counted. */
    public long requests() {
        return requests.sum();
    }

    /** Sets the source of this node's own exclusion, on which its supervisor acts. */
    public void watchExclusion(IncarnationMonitor monitor) {
        isExcluded = monitor::isExcluded;
        monitor.checkRequired().onSuccess(checkRequired::tryComplete);
        monitor.restartRequired().onSuccess(restartRequired::tryComplete);
    }

    @Override
    public boolean isExcluded() {
        return isExcluded.getAsBoolean();
    }

    public Future<Void> checkRequired() {
        return checkRequired.future();
    }

    public Future<Void> restartRequired() {
        return restartRequired.future();
    }

    /**
     * Sets the source of the write progress, once the store is open. It bypasses the bus, because the store may hang.
     */
    public void watch(Supplier<WriteProgress> ofStore) {
        store = ofStore;
    }

    public WriteProgress writeProgress() {
        return store.get();
    }

    /** Sets the source of the quotas, once the store is open. */
    public void watchQuotas(Supplier<Quotas> ofStore) {
        quotas = ofStore;
    }

    public Quotas quotas() {
        return quotas.get();
    }

    /** Sets the source of the promises that lie in the future, once the store is open. */
    public void watchPromises(Supplier<FuturePromises> ofStore) {
        futurePromises = ofStore;
    }

    public FuturePromises futurePromises() {
        return futurePromises.get();
    }

    /** Sets the source of the record count of each set-aside file, by path, once the disk is open. */
    public void watchSetAside(Supplier<SortedMap<String, Long>> ofDisk) {
        setAside = ofDisk;
    }

    /** Sets the source of the node's vote. The read gate must already have been closed for the start. */
    public void watchVote(VoterMonitor monitor) {
        voters = monitor;
    }

    /** Whether the node is an intact member with all its keys and its vote, so that it needs nothing of a healing's copies. */
    public boolean holdsItsData() {
        Topology known = topology;
        return voters != null
                && known != null
                && known.isMember(node)
                && !readGate.isClosed()
                && !voters.lacksVote()
                && !isDamaged();
    }

    @Override
    public boolean isDamaged() {
        return healing.damaged();
    }

    public HealingStatus healing() {
        return healing;
    }

    /** Publishes that the node's files are damaged, which keeps the other members from healing themselves. */
    public synchronized void showDamage(String obstacleOrNull) {
        healing = new HealingStatus(true, obstacleOrNull, healing.healedMillis(), List.of());
    }

    public synchronized void showHealed(long healedMillis) {
        healing = new HealingStatus(healing.damaged(), healing.obstacle(), healedMillis, List.of());
    }

    public OldFilesStatus oldFiles() {
        Incarnations known = incarnations;
        return OldFilesStatus.of(
                known != null && (known.isQuarantined() || known.exclusions().excludes(node)), setAside.get());
    }

    /**
     * Whether keys are being copied to this node, or to other nodes by a move. Scripts wait for this to end before the
     * next change.
     */
    public boolean isTransferring() {
        Topology known = topology;
        return readGate.isClosed()
                || (known != null && (known.isJoining(node) || known.layout().isMoving()));
    }

    @Override
    public Topology topology() {
        return topology;
    }

    @Override
    public Layout layout() {
        return layout;
    }

    @Override
    public Incarnations incarnations() {
        return incarnations;
    }

    @Override
    public Levels levels() {
        return levels;
    }

    /** Publishes a topology and its layout. The read gate must already have been updated. */
    public void show(Topology inForce, Layout ofIt) {
        layout = ofIt;
        topology = inForce;
    }

    public void show(Incarnations inForce) {
        incarnations = inForce;
    }

    public void show(Levels inForce) {
        levels = inForce;
    }
}
