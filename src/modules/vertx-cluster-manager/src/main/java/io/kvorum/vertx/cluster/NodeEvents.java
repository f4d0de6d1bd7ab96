package io.kvorum.vertx.cluster;

import io.vertx.core.spi.cluster.NodeListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports joins and leaves on a thread of its own, because Vert.x blocks while it handles them. Each member picks the heir of a dead one
 * from {@link #nodes()}, so that shows the members as of the event being handled.
 */
final class NodeEvents {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);

    private final ExecutorService executor = Executors.newSingleThreadExecutor(NodeEvents::newThread);
    private volatile NodeListener listener;
    private volatile List<String> nodes = List.of();

    static Thread newThread(Runnable work) {
        Thread created = new Thread(work, "kvorum-cluster-manager");
        created.setDaemon(true);
        return created;
    }

    void listener(NodeListener next) {
        listener = next;
    }

    List<String> nodes() {
        return nodes;
    }

    void report(MemberList.Change change) {
        execute(() -> {
            nodes = change.members();
            NodeListener current = listener;
            if (current != null && change.isJoin()) {
                current.nodeAdded(change.id());
            } else if (current != null) {
                current.nodeLeft(change.id());
            }
        });
    }

    /** Runs a task after the events so far, unless the member has left. */
    synchronized void execute(Runnable task) {
        if (executor.isShutdown()) {
            return;
        }
        executor.execute(() -> {
            try {
                if (!executor.isShutdown()) {
                    task.run();
                }
            } catch (RuntimeException e) {
                if (!executor.isShutdown()) {
                    LOG.error("A listener of the Vert.x cluster's members failed", e);
                }
            }
        });
    }

    /** Drops the events that are waiting: a member that has left must take over no verticles. */
    synchronized void close() {
        executor.shutdown();
    }

    /** Lets a failover in progress finish, so that its verticles are not deployed twice, and interrupts it if it takes too long. */
    void awaitClosed(Duration limit) {
        try {
            if (executor.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        executor.shutdownNow();
    }
}
