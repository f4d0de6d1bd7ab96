package io.kvorum.node.state;

import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.NodeHealth;
import io.kvorum.cluster.OldFilesStatus;
import io.kvorum.cluster.Topology;
import io.kvorum.http.health.ServingCheck;
import io.kvorum.replication.Layout;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.storage.engine.WriteProgress;
import io.kvorum.storage.quota.Quotas;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * What the coordinator shows to the other parts of its node, whatever thread they run on. A new topology is shown, with its layout,
 * once the read gate is in step with it: whoever knows it finds no keys open that this node has yet to receive.
 */
public final class NodeView {
    private final String node;
    private final ReadGate readGate;
    private final ServingCheck serving;
    private final NodeHealth health;
    private volatile Supplier<WriteProgress> store = () -> WriteProgress.IDLE;
    private volatile Supplier<Quotas> quotas = () -> Quotas.NONE;
    private volatile Supplier<SortedMap<String, Long>> setAside = Collections::emptySortedMap;
    private volatile Topology topology;
    private volatile Layout layout;
    private volatile Incarnations incarnations;
    private volatile Levels levels;

    /** Nothing is known yet. */
    public NodeView(String node) {
        this(node, new NodeHealth());
    }

    public NodeView(String node, NodeHealth health) {
        this.health = health;
        this.node = node;
        this.readGate = new ReadGate(node);
        this.serving = new ServingCheck(node, readGate, () -> topology);
    }

    /** Which keys this node may answer reads of. */
    public ReadGate readGate() {
        return readGate;
    }

    /** Whether the cluster can count on this node. */
    public ServingCheck serving() {
        return serving;
    }

    public NodeHealth health() {
        return health;
    }

    /** To be called when the store is open. It is not asked over the bus, because it may hang. */
    public void watch(Supplier<WriteProgress> ofStore) {
        store = ofStore;
    }

    public WriteProgress writeProgress() {
        return store.get();
    }

    /** To be called when the store is open. */
    public void watchQuotas(Supplier<Quotas> ofStore) {
        quotas = ofStore;
    }

    public Quotas quotas() {
        return quotas.get();
    }

    /** To be called when the disk is open, with the number of records by the path of their set-aside file. */
    public void watchSetAside(Supplier<SortedMap<String, Long>> ofDisk) {
        setAside = ofDisk;
    }

    public OldFilesStatus oldFiles() {
        Incarnations known = incarnations;
        return OldFilesStatus.of(known != null && known.isQuarantined(), setAside.get());
    }

    /** Whether keys are on their way to this node, or to others by a move. Scripts wait for the end of that before the next change. */
    public boolean isTransferring() {
        Topology known = topology;
        return readGate.isClosed()
                || (known != null && (known.isJoining(node) || known.layout().isMoving()));
    }

    /** The topology in force, null before it is known. */
    public Topology topology() {
        return topology;
    }

    /** The layout in force, null before it is known; never older than a {@link #topology} that was read before. */
    public Layout layout() {
        return layout;
    }

    /** The node's life and those it knows, null before they are known. */
    public Incarnations incarnations() {
        return incarnations;
    }

    /** The levels that the node speaks and uses, and what it heard of the others', null before they are known. */
    public Levels levels() {
        return levels;
    }

    /** To be called when the read gate has moved. */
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
