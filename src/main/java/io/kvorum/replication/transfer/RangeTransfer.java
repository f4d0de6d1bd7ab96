package io.kvorum.replication.transfer;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.TopologyStore;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The entry to this folder: decides what this node pulls after a change of the topology, and keeps it from answering reads of that
 * meanwhile. Used on the coordinator's event loop.
 */
public final class RangeTransfer implements Subsystem, TopologyListener {
    private final ReplicationSettings settings;
    private final QuorumSpec configured;
    private final ReadGate readGate;
    private final Ports ports;
    private Topology settled;
    /** The last settled list that is known to be on disk. */
    private Topology saved;

    private boolean saving;
    private boolean awaitsEndOfMove;
    /** The last move whose switch this node has taken note of since it started. */
    private Move switched;

    private Topology current;
    private Ring currentRing;
    private TransferRun run;
    private Scheduler.Cancellable endOfTrust = () -> {};
    private Runnable whenSettled = () -> {};
    /** Who had left when the run began: whoever leaves later may be the only one to have something. */
    private List<MemberEntry> departedBefore = List.of();

    /**
     * What a transfer works with.
     *
     * @param store keeps the settled topology across restarts
     * @param merge takes records into this node's storage; completes when they are on disk, fails when one was refused
     * @param inheritHorizon adopts a source's purge horizon; completes when that is on disk
     * @param renewActor has this node mint under another actor from the next write on
     * @param backoff how long to wait before a source that failed is asked again
     */
    public record Ports(
            TopologyStore store,
            TransferSource source,
            Function<List<Record>, Future<Void>> merge,
            Function<Member, Future<Void>> inheritHorizon,
            Runnable renewActor,
            Scheduler scheduler,
            Backoff backoff,
            TransferListener listener) {}

    /**
     * @param configured N, W and R until a move changes them
     * @param settled as it is on disk
     */
    public RangeTransfer(
            ReplicationSettings settings, QuorumSpec configured, Topology settled, ReadGate readGate, Ports ports) {
        this.settings = settings;
        this.configured = configured;
        this.settled = settled;
        this.saved = settled;
        this.switched = settled.layout().last();
        this.current = settled;
        this.readGate = readGate;
        this.ports = ports;
    }

    /** Sets who hears when {@link #isSettled} may have become true. */
    public void onSettled(Runnable listener) {
        whenSettled = listener;
    }

    private Member member(String id) {
        return current.find(id).orElse(null);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        // What was passed over before a restart is not remembered, so it may be all that there ever was.
        readGate.passOver(SkippedEpochs.between(settings.self(), settled.settledAt(), settled));
        changed(inForce, ring, ring);
    }

    /** This node lost data, and asks for all its ranges as if it had never held any. Only {@link #save} remembers that. */
    public void lost() {
        stop();
        run = null;
        settled = settled.without(settings.self());
        saved = settled;
        changed(current, currentRing, currentRing);
    }

    /** Completes when it is on disk which ranges this node holds, as far as that is known. */
    public Future<Void> save() {
        return ports.store().save(settled);
    }

    /**
     * Whether this node may remove tombstones, or say that they may go. Nobody asks those who have left, and what they still
     * give may be older than the tombstones.
     */
    public boolean allowsPurge() {
        return readGate.isConfirmed()
                && !readGate.trustsLeavers()
                && !current.layout().isMoving()
                && (run == null || !run.asksDeparted())
                && !restartWouldAskDeparted();
    }

    /** A transfer that has ended begins again after a restart, as long as the disk does not say that it has ended. */
    private boolean restartWouldAskDeparted() {
        String self = settings.self();
        return !saved.equals(settled)
                && Holdings.of(self, Holdings.sinceSwitch(self, saved, current), current).sources().stream()
                        .anyMatch(source -> !current.isMember(source.id()));
    }

    /** Whether this node has lost data or one of its sources, so that a key which it is still receiving may lack acknowledged writes. */
    public boolean isRebuilding() {
        return awaitsEndOfMove
                || !settled.knows(settings.self())
                || (run != null && !run.isReceived() && run.missesSource());
    }

    /** The sources without which this node cannot finish receiving its ranges. */
    public Set<String> awaited() {
        return run == null || run.isReceived() ? Set.of() : run.awaited();
    }

    /** Whether this node holds its ranges, and no page of them can be on its way here. */
    public boolean isAtRest() {
        return readGate.isConfirmed() && (run == null || run.isOver()) && !restartWouldAskDeparted();
    }

    /** Whether this node holds its ranges, and its disk says so for the members and the layout in force. */
    public boolean isSettled() {
        return !readGate.isClosed()
                && saved.lastKnown(settings.self()).isPresent()
                && saved.hasApplied(settings.self()) == current.hasApplied(settings.self())
                && saved.lastChange() == current.lastChange()
                && saved.layout().equals(current.layout());
    }

    /** Whether this node cannot tell what it holds of the move under way, and answers no reads until that has ended. */
    public boolean awaitsEndOfMove() {
        return awaitsEndOfMove;
    }

    /** Moves and purges wait for a list that the disk did not take. */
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
    public void stop() {
        if (run != null) {
            run.stop();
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
            // The switch may have been elected already, and writes since then
            // are not where this node would ask for them.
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

    /** False when this node has lost its data or its settled list. Its report calls the move off, or it hears of the switch. */
    private boolean hasAllSinceMoveBegan(Topology base) {
        String self = settings.self();
        return current.hasApplied(self)
                ? base.hasApplied(self)
                : !Holdings.of(self, base, current).held().isEmpty();
    }

    /** A switch gives this node keys that it has copied already, and so begins no transfer that would renew the actor. */
    private void noteSwitch(Move underWayOrNull, Ring now) {
        Move last = current.layout().last();
        if (last == null || last.equals(switched)) {
            return;
        }
        switched = last;
        // A node that starts on an empty disk hears of a switch that may be days old.
        if (last.equals(underWayOrNull) && !last.leaving().isEmpty()) {
            readGate.trustLeavers(true);
            endOfTrust.cancel();
            endOfTrust =
                    ports.scheduler().after(settings.retention().underWayMillis(), () -> readGate.trustLeavers(false));
        }
        Placement before = new Placement(
                settled.layout().quorumOr(configured).n(), now.placement().vnodes());
        if (!now.rangesOf(settings.self())
                .minus(before.rangesOf(settings.self(), settled.ringMembers()))
                .isEmpty()) {
            ports.renewActor().run();
            readGate.gained();
        }
    }

    private void endRun() {
        stop();
        run = null;
    }

    /** @param base the list by which this node holds its ranges */
    private void receive(Topology base, Topology after, Ring now) {
        Placement placement = now.placement();
        boolean hasLost = !base.knows(settings.self());
        Holdings holdings = Holdings.of(settings.self(), base, after);
        if (hasLost && holdings.sources().isEmpty() && after.joining().isEmpty()) {
            // Alone, or about to hear who the members are: then it asks them, so the loss must not be forgotten yet.
            // Joining nodes show that it is alone indeed, and they wait until it has settled.
            return;
        }
        readGate.passOver(holdings.passedOver());
        // Nobody takes the place of a leaver then, and of W replicas that have a write too few would be left: whoever
        // stays takes over all that the others have, also of keys that it held throughout, and answers them meanwhile.
        boolean unreplaced =
                now.nodes().size() < Math.min(placement.n(), holdings.held().size());
        RingMembers complete = unreplaced ? RingMembers.NONE : holdings.held();
        KeyRanges wanted = now.rangesOf(settings.self()).minus(placement.rangesOf(settings.self(), complete));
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
            stop();
            Ring held = placement.ring(after.epoch(), holdings.held());
            readGate.close(held, hasLost ? ReadGate.NEVER : base.epoch());
            // This node may have held such keys before and have removed them. Under the same actor,
            // its next write would replace its own earlier ones, which others still have.
            ports.renewActor().run();
            departedBefore = departed;
            pull(request, holdings.sources(), wanted, hasLost);
        } else {
            // What a finished run still asks for in the background is as good as before while the members are the same.
            if (run != null && !(run.isReceived() && run.request().members().equals(now.members()))) {
                endRun();
            }
            settle(after);
        }
    }

    /** This node is no member any more, and receives nothing. */
    private void go(Topology base, Topology after) {
        String self = settings.self();
        endRun();
        readGate.passOver(SkippedEpochs.byGoing(self, base, after));
        // A list without this node tells the next start that its data is lost: if the node comes back, it asks for all.
        settle(Holdings.wentLacking(self, base, after) ? settled.without(self) : after);
    }

    private void pull(TransferRequest request, List<Member> sources, KeyRanges wanted, boolean hasLost) {
        // A node that lost data was one of the W itself.
        int mayMiss = Math.max(0, w() - (hasLost ? 2 : 1));
        int needed = sources.isEmpty() ? 0 : Math.max(1, sources.size() - mayMiss);
        ports.listener()
                .started(
                        current,
                        wanted.share(),
                        sources.stream().map(Member::id).toList(),
                        needed);
        PossibleHolders holders = new PossibleHolders(settings.self(), current, currentRing.placement(), mayMiss);
        Predicate<String> suffices = source -> {
            KeyRanges received = holders.gave(source).within(wanted);
            readGate.open(received);
            return received.equals(wanted);
        };
        // A node that lost data has forgotten which purges it agreed to, and those who have left may hold the purged
        // values.
        boolean avoidsDeparted = hasLost
                && settings.retention().isLimited()
                && currentRing.placement().n() > 1;
        TransferRun.Sources successors = w() > 1 || avoidsDeparted ? successors(request, sources) : null;
        run = new TransferRun(request, sources, needed, successors, suffices, ports, this::member, this::received);
        if (avoidsDeparted && successors != null) {
            run.deferDeparted();
        }
        run.start();
    }

    /**
     * Who will do when those who left are silent. Each of the W replicas that have an acknowledged write is a member, or left its
     * place to one, which has the write too once it holds all that the list in force gives it. One of these places may be this
     * node's own. So W - 1 other members have the write when they all hold their ranges, and of all but W - 2 of them at least
     * one does. With W = 1 there need be no other: then nobody but the one that left may have it.
     */
    private TransferRun.Sources successors(TransferRequest request, List<Member> sources) {
        List<Member> members =
                sources.stream().filter(source -> current.isMember(source.id())).toList();
        return members.isEmpty()
                ? null
                : new TransferRun.Sources(
                        new TransferRequest(
                                request.node(), request.members(), request.held(), current.epoch(), request.keys()),
                        members,
                        Math.max(1, members.size() - Math.max(0, w() - 2)));
    }

    /**
     * Writes that so many replicas acknowledged must arrive. Where tombstones are purged, that includes all writes of a majority: a node
     * on old files takes it for a sign of a purge if this one lacks such a write.
     */
    private int w() {
        QuorumSpec spec = current.layout().quorumOr(configured);
        return settings.retention().isLimited() ? Math.min(spec.w(), spec.majority()) : spec.w();
    }

    private void received() {
        ports.listener().finished(current, run.records());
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
