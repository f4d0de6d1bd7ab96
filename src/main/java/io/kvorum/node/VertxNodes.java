package io.kvorum.node;

import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The nodes of one Vert.x instance, each from the beginning of its start to the end of its stop. Thread-safe.
 *
 * <p>Their ids differ, because a node's event bus addresses consist of its id. Other members of a clustered Vert.x do not
 * matter, because these addresses are local.
 *
 * <p>Vert.x closes by running its close hooks and then undeploying all verticles at once. A node's verticles must stop in
 * order, and after the verticles that use the node. So this hook undeploys the application and then stops the nodes.
 */
final class VertxNodes implements Shareable, Closeable {
    private final Vertx vertx;
    private final LocalMap<String, Boolean> ids;
    private final Map<String, Node> nodes = new HashMap<>();
    private boolean isClosing;

    private VertxNodes(Vertx vertx) {
        this.vertx = vertx;
        this.ids = vertx.sharedData().getLocalMap("kvorum-node-ids");
    }

    static VertxNodes of(Vertx vertx) {
        // Verticles with class loaders of their own have different classes of this name, and share only the ids.
        return vertx.sharedData()
                .<Integer, VertxNodes>getLocalMap("kvorum-nodes")
                .computeIfAbsent(System.identityHashCode(VertxNodes.class), first -> {
                    VertxNodes created = new VertxNodes(vertx);
                    VertxContexts.addCloseHook(vertx, created);
                    return created;
                });
    }

    /** Creates a node if its id is free, and otherwise fails without calling {@code create}. */
    synchronized Future<Node> add(String id, Supplier<Node> create) {
        if (isClosing) {
            return Future.failedFuture(new IllegalStateException("Cannot start node " + id + ": Vert.x is closing"));
        }
        if (ids.putIfAbsent(id, true) != null) {
            return Future.failedFuture(new IllegalStateException("A node with the id \"" + id
                    + "\" is already running in this Vert.x instance. Give each node its own node.id, or wait until"
                    + " the other has stopped. A verticle that starts a node must have only one instance"));
        }
        try {
            Node node = create.get();
            nodes.put(id, node);
            return Future.succeededFuture(node);
        } catch (RuntimeException e) {
            ids.remove(id);
            return Future.failedFuture(e);
        }
    }

    synchronized void remove(String id) {
        nodes.remove(id);
        ids.remove(id);
    }

    synchronized boolean isClosing() {
        return isClosing;
    }

    @Override
    public void close(Completable<Void> closed) {
        List<Node> running = beginClosing();
        if (running.isEmpty()) {
            closed.succeed();
            return;
        }
        long limitMillis = running.stream()
                .mapToLong(node -> node.timers().applicationStopMillis())
                .max()
                .orElseThrow();
        Supplier<Future<?>> stopNodes =
                () -> Future.join(running.stream().map(Node::stop).toList());
        Node.apart(vertx, () -> ApplicationShutdown.run(vertx, limitMillis, stopNodes))
                .onComplete(closed);
    }

    private synchronized List<Node> beginClosing() {
        isClosing = true;
        return List.copyOf(nodes.values());
    }
}
