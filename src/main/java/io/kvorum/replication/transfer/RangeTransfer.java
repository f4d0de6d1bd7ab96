package io.kvorum.replication.transfer;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Scope;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.TopologyStore;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.walk.CopyPace;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The entry point of this package. It decides which key ranges this node pulls after a change of the topology, and
 * keeps the node from serving reads of those ranges meanwhile. Used on the coordinator's event loop.
 */
public final class RangeTransfer implements Subsystem, TopologyListener {
    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final QuorumSpec configured;
    private final ReadGate readGate;
    private final Ports ports;
    private Topology settled;
    /** The last settled list that is known to be on disk. */
    private Topology saved;

    private boolean saving;
    private boolean awaitsEndOfMove;
    /** The last move whose switch this node has processed since it started. */
    private Move switched;

    private Topology current;
    private Ring currentRing;
    private TransferRun run;
    /** The lifetime of {@link #run} and of its task. */
    private Scope running;
    /** The progress of the latest run. */
    private TransferProgress progress;
    /** The placement under which the run's ranges are this node's. */
    private Placement runPlacement;

    private Scheduler.Cancellable endOfTrust = () -> {};
    private Runnable whenSettled = () -> {};
    /** The nodes that had left when the run began. A node that leaves later may be the only holder of some records. */
    private List<MemberEntry> departedBefore = List.of();

    /**
     * The ports that a transfer uses.
     *
     * @param store keeps the settled topology across restarts
     * @param merge merges records into this node's storage. Completes when they are on disk, and fails if one was
     *     refused
     * @param inheritHorizon adopts a source's purge horizon, and completes when that is on disk
     * @param hasNeverRun yields whether a departed node is known to hold nothing, because no member has ever heard it
     * @param renewActor makes this node mint under a new actor from the next write on
     * @param backoff how long to wait before a failed source is asked again
     * @param digests gives the digests of this node and of a source that has made an offer
     */
    public record Ports(
            TopologyStore store,
            TransferSource source,
            Function<List<Record>, Future<Void>> merge,
            Function<Member, Future<Void>> inheritHorizon,
            Function<String, Future<Boolean>> hasNeverRun,
            Runnable renewActor,
            Backoff backoff,
            TransferListener listener,
            Function<Member, Differences.Ports> digests,
            CopyPositionsFile positions,
            CopyPace pace) {
        Ports reportingFailures(Consumer<Throwable> whenFailed) {
            return new Ports(
                    store,
                    (from, request, cursor) -> source.next(from, request, cursor)
                            .onFailure(whenFailed::accept)
                            .onSuccess(page -> {
                                if (page.isIncomplete()) {
                                    whenFailed.accept(new IllegalStateException(
                                            "Node " + from.id() + " lacks some of its records"));
                                }
                            }),
                    records -> merge.apply(records).onFailure(whenFailed::accept),
                    inheritHorizon,
                    hasNeverRun,
                    renewActor,
                    backoff,
                    listener,
                    digests,
                    positions,
                    pace);
        }

        Ports withMerge(Function<List<Record>, Future<Void>> other) {
            return new Ports(
                    store,
                    source,
                    other,
                    inheritHorizon,
                    hasNeverRun,
                    renewActor,
                    backoff,
                    listener,
                    digests,
                    positions,
                    pace);
        }
    }

    /**
     * Creates the subsystem without starting a transfer.
     *
     * @param configured N, W and R, until a move changes them
     * @param settled the settled topology, as stored on disk
     */
    public RangeTransfer(
            BackgroundContext context, QuorumSpec configured, Topology settled, ReadGate readGate, Ports ports) {
        this.context = context;
        this.settings = context.settings();
        this.running = context.scope().child();
        this.configured = configured;
        this.settled = settled;
        this.saved = settled;
        this.switched = settled.layout().last();
        this.current = settled;
        this.readGate = readGate;
        this.ports = ports;
    }

    /** Sets the listener that is called when {@link #isSettled} may have become true. */
    public void onSettled(Runnable listener) {
        whenSettled = listener;
    }

    /** The ports, which the copies of a move share. */
    public Ports ports() {
        return ports;
    }

    /**
     * Fetches what the given members hold in some of this node's ranges and this node lacks, while it keeps serving them.
     * Completes when every one of those members has delivered all its records there.
     *
     * @param merge stores a page, like {@link Ports#merge}
     * @param whenFailed told of each page that could not be fetched or stored, or is incomplete. The pull retries until the scope closes
     */
    public Future<Void> fetchMissing(
            Scope parent,
            TaskKind kind,
            KeyRanges ranges,
            Collection<String> from,
            Function<List<Record>, Future<Void>> merge,
            Consumer<Throwable> whenFailed) {
        return parent.inChild(scope -> {
            TransferProgress shared = new TransferProgress(context.in(scope), kind, currentRing::rangesOf, ports);
            shared.want(ranges, ranges);
            Ports reporting = ports.withMerge(merge).reportingFailures(whenFailed);
            List<Future<Void>> pulls = new ArrayList<>();
            for (Member source : current.members()) {
                KeyRanges held = currentRing.rangesOf(source.id()).within(ranges);
                if (from.contains(source.id()) && !source.id().equals(settings.self()) && !held.isEmpty()) {
                    TransferRequest request = new TransferRequest(
                            settings.self(), currentRing.members(), RingMembers.NONE, current.epoch(), held);
                    TransferRun.Sources one =
                            new TransferRun.Sources(new TransferRun.Wanted(request, held, shared), List.of(source), 1);
                    pulls.add(Future.future(
                            done -> new TransferRun(scope, one, reporting, this::member, done::complete).start()));
                }
            }
            return Future.all(pulls).mapEmpty();
        });
    }

    private Member member(String id) {
        return current.find(id).orElse(null);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        // The epochs skipped before a restart are not persisted, so assume that every possible epoch was skipped.
        readGate.passOver(SkippedEpochs.between(settings.self(), settled.settledAt(), settled));
        changed(inForce, ring, ring);
    }

    /**
     * Requests all of this node's ranges as if it had never held any, after a loss of data. Only {@link #save} persists
     * the loss.
     */
    public void lost() {
        endRun();
        settled = settled.without(settings.self());
        saved = settled;
        changed(current, currentRing, currentRing);
    }

    /** Completes when the disk records which ranges this node is known to hold. */
    public Future<Void> save() {
        return ports.store().save(settled);
    }

    /**
     * Whether this node may purge tombstones, or agree to a purge. Purges do not consult departed nodes, and records
     * that those nodes still deliver may be older than the tombstones.
     */
    public boolean allowsPurge() {
        return readGate.isConfirmed()
                && !readGate.trustsLeavers()
                && !current.layout().isMoving()
                && (run == null || !run.asksDeparted())
                && !restartWouldAskDeparted();
    }

    /**
     * Whether a restart would pull from a departed node. A finished transfer starts again after a restart, unless the
     * disk records that it finished.
     */
    private boolean restartWouldAskDeparted() {
        String self = settings.self();
        return !saved.equals(settled)
                && Holdings.of(self, Holdings.sinceSwitch(self, saved, current), current).sources().stream()
                        .anyMatch(source -> !current.isMember(source.id()));
    }

    /** Whether this node has lost its data, so that a key that it is still receiving may lack acknowledged writes. */
    public boolean isRebuilding() {
        return awaitsEndOfMove || !settled.knows(settings.self());
    }

    /** Whether a source of the ranges that this node is still receiving is gone, or will never have all their records. */
    public boolean missesSource() {
        return run != null && !run.isReceived() && run.missesSource();
    }

    /** The sources without which this node cannot finish receiving its ranges. */
    public Set<String> awaited() {
        return run == null || run.isReceived() ? Set.of() : run.awaited();
    }

    /** The sources whose bad blocks keep this node from serving some keys, in the order of their ids. */
    public List<String> damagedSources() {
        return run == null || run.isReceived() ? List.of() : run.damagedSources();
    }

    /** Whether no page can still be in transit to this node from a source that matters. */
    public boolean isAtRest(Predicate<String> matters) {
        return readGate.isConfirmed() && (run == null || run.isOver(matters)) && !restartWouldAskDeparted();
    }

    /** Whether this node holds its ranges, and its disk records that for the current members and layout. */
    public boolean isSettled() {
        return !readGate.isClosed()
                && saved.lastKnown(settings.self()).isPresent()
                && saved.hasApplied(settings.self()) == current.hasApplied(settings.self())
                && saved.lastChange() == current.lastChange()
                && saved.layout().equals(current.layout());
    }

    /**
     * Whether this node cannot tell what it holds of the current move, and therefore serves no reads until the move has
     * ended.
     */
    public boolean awaitsEndOfMove() {
        return awaitsEndOfMove;
    }

    /** Retries saving the settled list if an earlier save failed and a move or a purge is waiting for it. */
    @Override
    public void tick() {
        if (!saving
                && !saved.equals(settled)
                && !readGate.isClosed()
                && (current.layout().version() > 0
                        || !current.joining().isEmpty()
                        || (settings.retention().isLimited() && restartWouldAskDeparted()))) {
            saveSettled();
        }
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        Move underWay = current.layout().next();
        current = after;
        currentRing = now;
        String self = settings.self();
        Topology base = Holdings.sinceSwitch(self, settled, after);
        noteSwitch(underWay, now);
        awaitsEndOfMove = after.layout().leadsTo(self) && after.isNode(self) && !hasAllSinceMoveBegan(base);
        if (awaitsEndOfMove) {
            // The switch may already have been elected, in which case later writes are not on the nodes that this node
            // would ask.
            endRun();
            readGate.close(now.placement().ring(after.epoch(), RingMembers.NONE), ReadGate.NEVER);
        } else if (after.hasApplied(self)) {
            endRun();
            settle(after);
        } else if (Holdings.hasGone(self, base, after)) {
            go(base, after);
        } else {
            receive(base, after, now);
        }
    }

    /**
     * False if this node has lost its data or its settled list. Its report then calls the move off, or it learns of the
     * switch.
     */
    private boolean hasAllSinceMoveBegan(Topology base) {
        String self = settings.self();
        return current.hasApplied(self)
                ? base.hasApplied(self)
                : !Holdings.of(self, base, current).held().isEmpty();
    }

    /**
     * Processes a new switch. The keys that a switch assigns to this node have already been copied, so no transfer
     * begins, and the actor must be renewed here instead.
     */
    private void noteSwitch(Move underWayOrNull, Ring now) {
        Move last = current.layout().last();
        if (last == null || last.equals(switched)) {
            return;
        }
        switched = last;
        // Only for a move that this node saw running: a node that starts on an empty disk learns of a switch that may
        // be days old.
        if (last.equals(underWayOrNull) && !last.leaving().isEmpty()) {
            readGate.trustLeavers(true);
            endOfTrust.cancel();
            // Outside the scope, because the trust must also end on a node that is stopping.
            endOfTrust = context.ports()
                    .scheduler()
                    .after(settings.retention().underWayMillis(), () -> readGate.trustLeavers(false));
        }
        if (!now.rangesOf(settings.self())
                .minus(settledPlacement().rangesOf(settings.self(), settled.ringMembers()))
                .isEmpty()) {
            ports.renewActor().run();
            readGate.gained();
        }
    }

    private Placement settledPlacement() {
        return new Placement(
                settled.layout().quorumOr(configured).n(),
                currentRing.placement().vnodes());
    }

    /**
     * The ranges that moves may have given this node while they went on without it. Until it has pulled them, it lacks
     * even writes that all replicas acknowledged, and the promise floor of their purges.
     */
    private KeyRanges gainedInAbsence() {
        String self = settings.self();
        return Holdings.wasAbsent(self, settled, current)
                ? currentRing
                        .rangesOf(self)
                        .minus(settledPlacement().rangesOf(self, Holdings.throughAbsence(self, settled, current)))
                : KeyRanges.NONE;
    }

    private void endRun() {
        running = running.renew();
        run = null;
    }

    /**
     * Starts pulling the ranges that this node lacks, or settles if it lacks none.
     *
     * @param base the list under which this node holds its ranges
     */
    private void receive(Topology base, Topology after, Ring now) {
        Placement placement = now.placement();
        boolean hasLost = !base.knows(settings.self());
        Holdings holdings = Holdings.of(settings.self(), base, after);
        if (hasLost && holdings.sources().isEmpty() && after.joining().isEmpty()) {
            // The node is either alone or about to learn the members. It would then ask them, so the loss must not be
            // cleared yet. Joining nodes prove that it really is alone, and they wait until it has settled.
            return;
        }
        readGate.passOver(holdings.passedOver());
        if (hasLost) {
            readGate.passOver(SkippedEpochs.byLoss(settings.self(), after));
        }
        // With fewer than N nodes, no node replaces a leaver, so too few of a write's W replicas could remain. Each
        // remaining node therefore pulls all that the others have, even for keys that it held throughout, and keeps
        // serving those keys meanwhile.
        boolean unreplaced =
                now.nodes().size() < Math.min(placement.n(), holdings.held().size());
        RingMembers complete = unreplaced ? RingMembers.NONE : holdings.held();
        KeyRanges gained = gainedInAbsence();
        KeyRanges wanted = complete.equals(now.members())
                ? gained
                : now.rangesOf(settings.self())
                        .minus(placement.rangesOf(settings.self(), complete))
                        .plus(gained);
        TransferRequest request = new TransferRequest(
                settings.self(),
                now.members(),
                complete,
                holdings.since(),
                after.layout().version() == 0 ? null : wanted);
        List<MemberEntry> departed =
                after.entries().stream().filter(entry -> !entry.isMember()).toList();
        boolean isUnderWay = run != null && !run.isReceived();
        if (isUnderWay && run.request().equals(request) && departed.equals(departedBefore)) {
            return;
        }
        if (!wanted.isEmpty()) {
            running = running.renew();
            closeGate(placement.ring(after.epoch(), holdings.held()), gained, hasLost ? ReadGate.NEVER : base.epoch());
            // This node may have held and removed these keys before. Under the same actor, its next write would replace
            // its own earlier writes, which other nodes still have.
            ports.renewActor().run();
            departedBefore = departed;
            pull(request, holdings.sources(), wanted, hasLost);
        } else {
            // A finished run's background pulls remain valid as long as this node's ranges are the same.
            if (run != null && !(run.isReceived() && isRunFor(now))) {
                endRun();
            }
            settle(after);
        }
    }

    private boolean isRunFor(Ring ring) {
        return run.request().members().equals(ring.members()) && runPlacement.equals(ring.placement());
    }

    /** Restricts reads to this node's ranges on the given ring, apart from those that it gained in its absence. */
    private void closeGate(Ring held, KeyRanges gained, long settledEpoch) {
        if (gained.isEmpty()) {
            readGate.close(held, settledEpoch);
        } else {
            // No ring describes the remaining ranges.
            readGate.close(held.placement().ring(current.epoch(), RingMembers.NONE), settledEpoch);
            readGate.open(held.rangesOf(settings.self()).minus(gained));
        }
    }

    /** Handles this node's departure. It is no longer a member, and receives nothing. */
    private void go(Topology base, Topology after) {
        String self = settings.self();
        endRun();
        readGate.passOver(SkippedEpochs.byGoing(self, base, after));
        // A list without this node tells the next start that its data is lost, so that it requests everything if it
        // rejoins.
        settle(Holdings.wentLacking(self, base, after) ? settled.without(self) : after);
    }

    private void pull(TransferRequest request, List<Member> candidates, KeyRanges wanted, boolean hasLost) {
        // A node that lost data was itself one of the W replicas.
        int mayMiss = Math.max(0, w() - (hasLost ? 2 : 1));
        PossibleHolders holders = new PossibleHolders(settings.self(), current, currentRing.placement(), mayMiss);
        List<Member> sources = hasLost ? candidates : sourcesOfChange(candidates, holders, wanted);
        int needed = sources.isEmpty() ? 0 : Math.max(1, sources.size() - mayMiss);
        ports.listener()
                .started(
                        current,
                        wanted.share(),
                        sources.stream().map(Member::id).toList(),
                        needed);
        BiPredicate<String, TransferPage> suffices = (source, last) -> {
            KeyRanges received =
                    holders.gave(source, last.state(), last.unreadable()).within(wanted);
            readGate.open(received);
            return received.equals(wanted);
        };
        // A node that lost data no longer knows which purges it agreed to, and departed nodes may still hold the purged
        // values.
        boolean avoidsDeparted = hasLost
                && settings.retention().isLimited()
                && currentRing.placement().n() > 1;
        progress = new TransferProgress(
                context.in(running), hasLost ? TaskKind.REBUILD : TaskKind.TRANSFER, holders::rangesOf, ports);
        progress.want(wanted, KeyRanges.NONE);
        TransferRun.Wanted all = new TransferRun.Wanted(request, wanted, progress);
        TransferRun.Sources successors = w() > 1 || avoidsDeparted ? successors(all, sources) : null;
        run = new TransferRun(running, all, sources, needed, successors, suffices, ports, this::member, this::received);
        runPlacement = currentRing.placement();
        if (avoidsDeparted && successors != null) {
            run.deferDeparted();
        }
        run.start();
    }

    /**
     * Leaves out the members that cannot hold any of the wanted keys. All are asked if no recent change explains why
     * this node lacks the keys, as when two clusters have merged.
     */
    private List<Member> sourcesOfChange(List<Member> candidates, PossibleHolders holders, KeyRanges wanted) {
        if (current.lastChange() <= Math.max(1, current.settledAt())
                && !Holdings.wasAbsent(settings.self(), settled, current)) {
            return candidates;
        }
        return candidates.stream()
                .filter(source -> !current.isMember(source.id()) || holders.mayHold(source.id(), wanted))
                .toList();
    }

    /**
     * The members that can stand in for unresponsive departed nodes; null if there are none.
     *
     * <p>Each of the W replicas with an acknowledged write is either still a member or has a successor, which also has
     * the write once it holds all its ranges under the current list. One of those W may be this node. So W - 1 other
     * members have the write once they all hold their ranges, and any set of all but W - 2 of the members includes one
     * of them. With W = 1 no other member need have the write, and the departed node may be its only holder.
     */
    private TransferRun.Sources successors(TransferRun.Wanted all, List<Member> sources) {
        TransferRequest request = all.request();
        TransferRequest settledNow =
                new TransferRequest(request.node(), request.members(), request.held(), current.epoch(), request.keys());
        List<Member> members =
                sources.stream().filter(source -> current.isMember(source.id())).toList();
        return members.isEmpty()
                ? null
                : new TransferRun.Sources(
                        new TransferRun.Wanted(settledNow, all.ranges(), all.progress()),
                        members,
                        Math.max(1, members.size() - Math.max(0, w() - 2)));
    }

    /**
     * The W for transfers: every write that this many replicas acknowledged must arrive. If tombstones are purged, that
     * includes all writes to a majority, because a node on old files treats such a write's absence here as evidence of
     * a purge.
     */
    private int w() {
        QuorumSpec spec = current.layout().quorumOr(configured);
        return settings.retention().isLimited() ? Math.min(spec.w(), spec.majority()) : spec.w();
    }

    private void received() {
        ports.listener().finished(current, run.records());
        progress.finish();
        settle(current);
    }

    private void settle(Topology topology) {
        readGate.open();
        if (!topology.equals(settled)) {
            settled = topology;
            saveSettled();
        }
    }

    private void saveSettled() {
        Topology topology = settled;
        saving = true;
        ports.store().save(topology).onComplete((done, failure) -> {
            saving = false;
            if (failure != null) {
                ports.listener().notSaved(failure);
            } else if (topology.equals(settled)) {
                saved = topology;
                whenSettled.run();
            }
        });
    }
}
