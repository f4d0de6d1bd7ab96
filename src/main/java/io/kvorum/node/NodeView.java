package io.kvorum.node;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Lives;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.Layout;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.Ring;

/**
 * What the coordinator shows to the other parts of its node, whatever thread they run on. A new topology is shown, with its ring,
 * once the read gate is in step with it: whoever knows it finds no keys open that this node has yet to receive.
 */
public final class NodeView {
    private final ReadGate readGate;
    private volatile Layout layout;
    private volatile Lives lives;
    private volatile Levels levels;

    /**
     * Nothing is known yet.
     *
     * @param n replicas of each key
     */
    public NodeView(String node, int n) {
        this.readGate = new ReadGate(node, n);
    }

    /** Which keys this node may answer reads of. */
    public ReadGate readGate() {
        return readGate;
    }

    /** The topology in force, null before it is known. */
    public Topology topology() {
        Layout shown = layout;
        return shown == null ? null : shown.topology();
    }

    /** The ring in force; to be asked once the topology is known. */
    Ring ring() {
        return layout.ring();
    }

    /** The node's life and those it knows, null before they are known. */
    public Lives lives() {
        return lives;
    }

    /** The levels that the node speaks and uses, and what it heard of the others', null before they are known. */
    public Levels levels() {
        return levels;
    }

    /** To be called when the read gate has moved. */
    void show(Layout inForce) {
        layout = inForce;
    }

    void show(Lives inForce) {
        lives = inForce;
    }

    void show(Levels inForce) {
        levels = inForce;
    }
}
