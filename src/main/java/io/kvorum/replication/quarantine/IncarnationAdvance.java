package io.kvorum.replication.quarantine;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.Members;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Advances this node's incarnation every few seconds while its log grows. The members remember the incarnation, and so
 * recognize a copy of the files that was taken while the node ran. Used on the coordinator's loop.
 */
public final class IncarnationAdvance {
    /** While {@link #isWitnessed} holds, every member recognizes files that lack a write of at least this age. */
    public static final long LAG_MILLIS = 5_000;

    /**
     * The interval between advances, each of which rewrites a small file. Two pings must fit into the rest of the lag.
     */
    private static final long EVERY_MILLIS = 3_000;

    private final ReplicationPorts ports;
    private final Members members;
    private final OldFiles.Storage storage;
    private Scheduler.Cancellable next = () -> {};
    private boolean stopped;

    /**
     * The last commit before the current incarnation. {@code coveredNanos} is the latest time at which that was still
     * the log's last commit.
     */
    private long coveredCommit;

    private long coveredNanos;

    /** The value of {@code coveredNanos} for the latest incarnation that all members know. */
    private long witnessedNanos;

    IncarnationAdvance(ReplicationPorts ports, Members members, OldFiles.Storage storage) {
        this.ports = ports;
        this.members = members;
        this.storage = storage;
        // The start was itself a new incarnation.
        this.coveredNanos = ports.clock().nanoTime();
        this.witnessedNanos = ports.nanosIn(-LAG_MILLIS);
    }

    void start() {
        if (!stopped) {
            next = ports.scheduler().after(EVERY_MILLIS, () -> advance().onComplete(done -> start()));
        }
    }

    void stop() {
        stopped = true;
        next.cancel();
    }

    /**
     * Whether there are other members, and all understand advances. Older versions would mistake each advance for a
     * restart.
     */
    private boolean isEnabled() {
        return members.levels().levels().own().requires() >= Level.RETRYABLE_WRITES.number()
                && members.membership().topology().members().size() > 1;
    }

    /**
     * Runs a step of a purge once this node has saved the other members' incarnations. Yields null instead, unless all
     * members know a recent incarnation of this node.
     */
    public <T> Future<T> ifWitnessed(Supplier<Future<T>> purge) {
        return members.incarnationMonitor()
                .flush()
                .compose(saved -> isWitnessed() ? purge.get() : Future.succeededFuture());
    }

    private boolean isWitnessed() {
        noteWitnesses();
        return !isEnabled() || witnessedNanos - ports.nanosIn(-LAG_MILLIS) > 0;
    }

    private void noteWitnesses() {
        if (members.incarnationMonitor().isKnownToAll()) {
            witnessedNanos = coveredNanos;
        }
    }

    private Future<?> advance() {
        IncarnationMonitor incarnationMonitor = members.incarnationMonitor();
        if (!isEnabled() || !incarnationMonitor.isConfirmed()) {
            return Future.succeededFuture();
        }
        noteWitnesses();
        long askedNanos = ports.clock().nanoTime();
        return storage.lastCommit().compose(commit -> {
            Future<Boolean> covered =
                    commit == coveredCommit ? incarnationMonitor.flush().map(true) : incarnationMonitor.advance();
            return covered.onSuccess(isCovered -> {
                if (isCovered) {
                    coveredCommit = commit;
                    coveredNanos = askedNanos;
                }
            });
        });
    }
}
