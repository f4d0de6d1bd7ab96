package io.kvorum.replication.quarantine;

import io.kvorum.cluster.Incarnation;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.members.IncarnationMonitor;
import io.kvorum.replication.members.Members;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Advances this node's incarnation every few seconds while its log grows. The members remember the incarnation, and so
 * recognize a copy of the files that was taken while the node ran. Used on the coordinator's loop.
 */
public final class IncarnationAdvance {
    /** While {@link #isWitnessed} holds, enough members recognize files that lack a write of at least this age. */
    public static final long LAG_MILLIS = 5_000;

    /**
     * The interval between advances, each of which rewrites a small file. A purge must fit into the rest of the lag.
     */
    private static final long EVERY_MILLIS = 3_000;

    private final String self;
    private final ReplicationPorts ports;
    private final OldFiles.Host host;
    private final Members members;
    private final PurgeStatuses statuses;
    private Scheduler.Cancellable next = () -> {};
    private boolean stopped;

    /**
     * The last commit before the current incarnation. {@code coveredNanos} is the latest time at which that was still
     * the log's last commit.
     */
    private long coveredCommit;

    private long coveredNanos;

    /** The latest incarnation that enough members have saved; null before the first. */
    private Incarnation witnessed;

    /** The value of {@code coveredNanos} for that incarnation. */
    private long witnessedNanos;

    private Future<Boolean> announcement = Future.succeededFuture(false);

    IncarnationAdvance(String self, ReplicationPorts ports, OldFiles.Host host, PurgeStatuses statuses) {
        this.self = self;
        this.ports = ports;
        this.host = host;
        this.members = host.members();
        this.statuses = statuses;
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
     * Runs a step of a purge once enough members have saved a recent incarnation of this node, and yields null if they
     * have not. Enough means that the rest are too few to vouch for old files.
     */
    public <T> Future<T> ifWitnessed(Supplier<Future<T>> purge) {
        if (!isWitnessed() && announcement.isComplete()) {
            announcement = announce();
        }
        Future<?> announced = isWitnessed() ? Future.succeededFuture() : announcement;
        // Nodes of 0.5.0 announce nothing, and rely on each purge to have their incarnations saved.
        return announced
                .compose(done -> members.incarnationMonitor().flush())
                .compose(saved -> isWitnessed() ? purge.get() : Future.succeededFuture());
    }

    /** Advances the incarnation, and yields whether enough members would now recognize all earlier files. */
    public Future<Boolean> advanceNow() {
        return members.incarnationMonitor()
                .advance()
                .compose(advanced -> advanced ? announce() : Future.succeededFuture(false));
    }

    /**
     * Calls the members, which save the incarnation of a caller before they report their status. Yields true as soon as
     * enough of them have, so that a frozen member delays no purge.
     */
    private Future<Boolean> announce() {
        Incarnation own = members.incarnationMonitor().incarnations().own();
        long nanos = coveredNanos;
        Set<String> silent = new TreeSet<>(members.membership().topology().memberIds());
        silent.remove(self);
        Promise<Boolean> enough = Promise.promise();
        List<Future<PurgeStatus>> calls = statuses.reachable().stream()
                .map(member -> statuses.of(member).andThen(status -> {
                    if (status.succeeded()
                            && silent.remove(member.id())
                            && !enough.future().isComplete()
                            && host.formerReplicas().holders().canDoWithout(silent)) {
                        witnessed = own;
                        witnessedNanos = nanos;
                        enough.complete(true);
                    }
                }))
                .toList();
        Future.join(calls).onComplete(ended -> enough.tryComplete(false));
        return enough.future();
    }

    private boolean isWitnessed() {
        noteWitnesses();
        return !isEnabled() || witnessedNanos - ports.nanosIn(-LAG_MILLIS) > 0;
    }

    /** An incarnation covers more time for as long as the log does not grow. */
    private void noteWitnesses() {
        if (members.incarnationMonitor().incarnations().own().equals(witnessed)) {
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
        return host.storage().lastCommit().compose(commit -> {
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
