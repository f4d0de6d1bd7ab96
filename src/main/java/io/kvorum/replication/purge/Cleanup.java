package io.kvorum.replication.purge;

import io.kvorum.cluster.Topology;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Scope;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.digest.Differences;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Removes the records of keys that a change of members gave to other nodes, so that adding a node frees space on the
 * existing ones. The steps of a {@link CleanupPass}, of which a small store takes only the last:
 *
 * <ol>
 *   <li>The storage begins to note which keys change.
 *   <li>The node compares digests with every current replica ({@link CleanupComparison}).
 *   <li>One scan removes the records that were equal everywhere and have not changed ({@link BulkRemoval}).
 *   <li>For each other record, every replica is asked, and is sent the record if it lacks it ({@link Handover}).
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A record is removed only once each current replica has had it on disk, or a record that supersedes it.
 *   <li>No record is removed under a member list that is no longer current, or during a move. The store's thread decides
 *       that, so whatever this node finds in its store under a later list stays there.
 *   <li>Two nodes therefore never each rely on the other to keep a record: a node adopts the caller's list before it
 *       responds.
 * </ol>
 *
 * <p>A pass keeps no state on disk. The next one finds only the records that are left. Used on the coordinator's loop.
 */
public final class Cleanup implements TopologyListener {
    /** The delay before the first pass, long enough for a new replica to have begun receiving its keys. */
    static final long FIRST_MILLIS = 10_000;

    static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** The longest delay while replicas are unavailable. Finding them so again costs only a few calls. */
    static final long MAX_WAITING_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final Host host;
    private final CleanupProgress progress;
    private long delayMillis = FIRST_MILLIS;
    private Set<String> unavailable = Set.of();
    private boolean hadRecordsLeft;
    /** Lasts until the next change of the member list. */
    private Scope underLayout;

    /**
     * The other parts of the node that the cleanup uses.
     *
     * @param layout gives the current layout, on any thread. Each change of the member list replaces the object
     * @param isConfirmed false while this node's files may be old
     * @param kept gives a test for the records that must stay for now, which any thread may call
     * @param generation gives a number that changes when a member is found to have lost data
     */
    record Host(
            CleanupStorage storage,
            Differences.Ports digests,
            Supplier<Layout> layout,
            BooleanSupplier isConfirmed,
            Supplier<Predicate<Record>> kept,
            ToLongFunction<String> generation) {}

    /** Creates the service, which does nothing before {@link #start}. */
    Cleanup(BackgroundContext context, Host host) {
        this.context = context;
        this.settings = context.settings();
        this.underLayout = context.scope().child();
        this.host = host;
        this.progress = new CleanupProgress(context.tasks());
    }

    /** Abandons any pass, and schedules a first one. Even a restart needs that, because it may bring removed records back. */
    public void start() {
        underLayout = underLayout.renew();
        underLayout.onClose(progress::end);
        delayMillis = FIRST_MILLIS;
        later();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        start();
    }

    private void later() {
        underLayout.after(delayMillis, this::begin);
    }

    private void begin() {
        Layout layout = host.layout().get();
        Ring now = layout.ring();
        // A node that has left keeps its records, because it may be asked for them, or rejoin. During a move this node
        // may be a replica in the next layout, and the end of the move triggers a new pass.
        if (!layout.isMoving()
                && now.nodes().contains(settings.self())
                && now.nodes().size() > now.placement().n()) {
            underLayout
                    .inChild(pass -> new CleanupPass(context.in(pass), host, layout, progress).run(unavailable))
                    .onSuccess(this::ended);
        }
    }

    /** Some records may be left, and more may arrive as hints from nodes that missed a change of members. */
    private void ended(CleanupPass.Outcome outcome) {
        unavailable = outcome.unavailable();
        if (progress.isShown() && !hadRecordsLeft) {
            delayMillis = FIRST_MILLIS;
        }
        hadRecordsLeft = progress.isShown();
        delayMillis = Math.min(outcome.isWaiting() ? MAX_WAITING_MILLIS : MAX_MILLIS, 2 * delayMillis);
        later();
    }
}
