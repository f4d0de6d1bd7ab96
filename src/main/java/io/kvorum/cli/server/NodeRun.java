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

/** The lifecycle of a node's process, from startup to exit status. It accepts a stop request at any point. Thread-safe. */
final class NodeRun {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);
    private static final int SECOND_SIGNAL = 130;

    /**
     * Limits the shutdown, because no supervisor kills a node that hangs while stopping on its own. An unfinished snapshot loses nothing.
     */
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
        // SIGHUP never forces an exit: a closing terminal may send it twice, and a service manager along with SIGTERM.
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
        // A volume may report that it is full only on fsync, and may have space again at the next start.
        running.failure().onFailure(failure -> stop(StartFailures.exitStatus(failure)));
    }

    /** The node did not start. */
    void failed(Throwable failure) {
        ended.complete(StartFailures.exitStatus(failure));
    }

    /**
     * Stops the node and ends the run with this status; an unclean stop turns success into an error. Only the first call counts.
     *
     * <p>A node that is still starting is not waited for. Replaying its log may take minutes, and a kill is as safe then as at any other
     * time.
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

    /** Blocks until the run has ended, and returns its exit status. */
    int await() {
        try {
            return ended.join();
        } catch (CompletionException e) {
            LOG.error("The node stopped unexpectedly", e);
            return Exit.ERROR;
        }
    }
}
