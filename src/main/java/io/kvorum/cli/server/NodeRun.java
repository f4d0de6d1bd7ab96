package io.kvorum.cli.server;

import io.kvorum.cli.process.Signals;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.node.Node;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of a node, from before it starts to its exit status. Whoever tells it to stop is heard all the time. May be used
 * from any thread.
 */
final class NodeRun {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);
    private static final int SECOND_SIGNAL = 130;

    /** No supervisor kills a node that hangs while it stops by itself. An unfinished snapshot loses nothing. */
    private static final long STOP_MINUTES = 10;

    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    private final AtomicBoolean terminated = new AtomicBoolean();
    private Node node;
    private boolean stopping;

    private NodeRun() {}

    /** A run that ends when the process is told to stop. */
    static NodeRun begin() {
        NodeRun run = new NodeRun();
        Signals.onTermination(run::terminate);
        // A terminal that is closed may say so twice, and a service manager beside its SIGTERM: this one never forces
        // the end.
        Signals.onHangUp(() -> run.stop(Exit.OK));
        return run;
    }

    private void terminate() {
        if (terminated.getAndSet(true)) {
            LOG.warn("Received a second signal: exiting immediately, without a clean shutdown");
            Runtime.getRuntime().halt(SECOND_SIGNAL);
        }
        stop(Exit.OK);
    }

    /** From now on the node is stopped gracefully. */
    void started(Node running) {
        synchronized (this) {
            node = running;
        }
        // A volume may find only at an fsync that it is full, and have room at the next start.
        running.failure().onFailure(failure -> stop(StartFailures.exitStatus(failure)));
    }

    /** The node did not start. */
    void failed(Throwable failure) {
        ended.complete(StartFailures.exitStatus(failure));
    }

    /**
     * Stops the node, once, and ends the run with this status or, when it did not stop cleanly, with that of an error. A node that
     * still starts is left as it is: reading its log may take minutes, and a kill harms it no more than it harms any other.
     */
    synchronized void stop(int status) {
        if (stopping) {
            return;
        }
        stopping = true;
        if (node == null) {
            LOG.info("Received a stop signal during startup; exiting immediately. No data was lost");
            ended.complete(status);
            return;
        }
        node.stop().timeout(STOP_MINUTES, TimeUnit.MINUTES).onComplete(stopped -> {
            if (stopped.failed()) {
                LOG.error("The node did not stop cleanly", stopped.cause());
            } else {
                LOG.info("Stopped cleanly");
            }
            ended.complete(stopped.failed() && status == Exit.OK ? Exit.ERROR : status);
        });
    }

    /** Blocks until the run has ended; yields its exit status. */
    int await() {
        try {
            return ended.join();
        } catch (CompletionException e) {
            LOG.error("The node stopped unexpectedly", e);
            return Exit.ERROR;
        }
    }
}
