package io.kvorum.replication.members;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.ring.Ring;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Tracks which members may still hold keys that they no longer replicate. It keeps the {@link CleanupReports} in step
 * with the member list, and saves them in the background: an outdated file is still true, and only less precise. Used on
 * the coordinator's loop.
 */
public final class FormerReplicas implements Subsystem, TopologyListener {
    private final String self;
    private final Members members;
    private final QuorumSpec configured;
    private final Function<CleanupReports, Future<Void>> store;
    private CleanupReports reports;
    private CleanupReports saved;
    private Future<Void> saving = Future.succeededFuture();

    /** Null until it is first needed. */
    private KeyHolders holders;

    /** Whether the reports or the members have changed since {@link #holders} was built. */
    private boolean isOutdated = true;

    /** Begins with the reports on disk. {@code store} replaces them, and completes when the new ones are on disk. */
    public FormerReplicas(
            String self, StartingState start, Members members, Function<CleanupReports, Future<Void>> store) {
        this.self = self;
        this.members = members;
        this.configured = start.quorum();
        this.store = store;
        this.saved = start.cleanupReports();
        this.reports = saved.asOf(start.topology(), configured);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        changed(inForce, ring, ring);
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        reports = reports.asOf(after, configured);
        isOutdated = true;
    }

    @Override
    public void tick() {
        CleanupReports current = reports;
        if (saving.isComplete() && !current.reports().isEmpty() && !current.equals(saved)) {
            saving = store.apply(current).onSuccess(done -> saved = current);
        }
    }

    /** Whether members report their cleanups. There is no need while each of them replicates every key. */
    public boolean isEnabled() {
        return members.levels().isReached(Level.INDEPENDENT_RANGES)
                && members.membership().ring().nodes().size() > n();
    }

    private int n() {
        return members.membership().ring().placement().n();
    }

    /** The reports, without those that a loss of data has voided. */
    public CleanupReports reports() {
        update(reports.withGenerations(this::generationOf));
        return reports;
    }

    private long generationOf(String id) {
        Incarnations incarnations = members.incarnationMonitor().incarnations();
        String known = id.equals(self) ? incarnations.ownText() : incarnations.knownText(id);
        return known == null ? 0 : Incarnation.parse(known).generation();
    }

    private void update(CleanupReports next) {
        if (!next.equals(reports)) {
            reports = next;
            isOutdated = true;
        }
    }

    /** Adopts what another member knows. */
    public void learn(CleanupReports theirs) {
        update(reports.merge(theirs));
    }

    /** Reports that this node holds only the keys that it replicates now. */
    public void cleanedUp() {
        update(reports.reported(self, generationOf(self), n()));
    }

    public boolean hasCleanedUp() {
        return reports().hasCleanedUp(self, n());
    }

    /** Whether every member is known to hold only the keys that it replicates now. */
    public boolean haveAllCleanedUp() {
        CleanupReports known = reports();
        return known.members().keySet().stream().allMatch(id -> known.hasCleanedUp(id, n()));
    }

    /** The holders under the current member list. Without reports, as below level 7, these are all members. */
    public KeyHolders holders() {
        CleanupReports known = reports();
        if (isOutdated) {
            Topology topology = members.membership().topology();
            Ring ring = members.membership().ring();
            holders = holders == null ? new KeyHolders(topology, ring, known) : holders.after(topology, ring, known);
            isOutdated = false;
        }
        return holders;
    }
}
