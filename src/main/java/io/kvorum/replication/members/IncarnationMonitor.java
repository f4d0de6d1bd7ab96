package io.kvorum.replication.members;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Rejoin;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.port.Entropy;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Detects whether this node's disk was replaced or rolled back, by comparing its incarnation with the incarnation that
 * other nodes remember. In turn, it remembers the other nodes' incarnations. Used on the coordinator's event loop.
 */
public final class IncarnationMonitor implements TopologyListener {
    private final String self;
    private final QuorumSpec configured;
    private final Store store;
    private final Entropy entropy;
    private final Consumer<Incarnation> whenBehind;
    private final ReadGate readGate;
    private final Set<String> strangers = new TreeSet<>();
    /**
     * Members that have reported what they knew of this node before this start, and knew nothing that this node has
     * lost.
     */
    private final Set<String> witnesses = new TreeSet<>();
    /** Members that know of this start. */
    private final Set<String> informed = new TreeSet<>();

    private final Vouchers vouchers;

    /** The current ring; null unless purges may have done without members, so that one voucher may not suffice. */
    private Supplier<Ring> ring;

    /** Whether a member that remembers this node may yet respond to the first calls after the start. */
    private boolean awaitsFirstResponses;

    /** The member list on disk when this node started. */
    private final Topology atStart;

    /** Nodes that have reported what they know of this node. Cleared once all members have done so. */
    private final Set<String> heard = new TreeSet<>();

    private boolean heardAll;

    /**
     * Whether the files are being checked only because the nodes that have responded cannot vouch for them: they have
     * joined later or lost their data, or the replicas have changed.
     */
    private boolean quarantineIsPrecaution;

    /**
     * Whether the member list on disk may be later than the files, which nobody has vouched for yet. The next start could
     * not tell which members may vouch, so the disk says that the files need a check.
     */
    private boolean listIsLater;

    /** Called when a check of old files begins; null if this node's files cannot hold purged values. */
    private Runnable whenQuarantined;

    /** Called when this node rejoins with its files; null if no value is ever purged. */
    private Runnable whenRejoined;

    /** The change that is about to take this node back, while its member list is being saved; otherwise null. */
    private Rejoin rejoin;

    private boolean advanceDue;

    /** Whether {@link #incarnations} has changes that are not on disk. */
    private boolean unsaved;

    private Topology topology;
    private Incarnations incarnations;
    private boolean confirmed;
    /** Whether this node has been without any key range since it started. */
    private boolean hasHeldNothing;

    private boolean actorSettled;
    private boolean lossUnsaved;
    private boolean saving;
    /** Why the last save failed; null if it succeeded. */
    private Throwable saveFailure;

    private Promise<Void> nextSave;
    private Future<Void> saved = Future.succeededFuture();

    /** Persists the incarnations, and publishes them to the code that responds to calls. */
    public interface Store {
        /** Completes when the incarnations are on disk. */
        Future<Void> save(Incarnations incarnations);

        /** Completes when the disk records which data this node lacks. */
        Future<Void> saveLoss();

        /** Publishes the current incarnations. Called before they are on disk. */
        void publish(Incarnations incarnations);

        /** Reports that another node has restarted, or has been heard from for the first time. */
        void heardOfStart(String node);
    }

    /**
     * Creates the monitor in the unconfirmed state.
     *
     * @param incarnations as stored on disk, including this start
     * @param configured N, W and R, until a move changes them
     * @param readGate stays closed until this node is known to hold what it should, or known not to
     * @param whenBehind called on a loss of data, with the incarnation that other nodes remember. It renews the actor
     *     and requests the missing data
     */
    public IncarnationMonitor(
            String self,
            Topology topology,
            Incarnations incarnations,
            QuorumSpec configured,
            Store store,
            Entropy entropy,
            ReadGate readGate,
            Consumer<Incarnation> whenBehind) {
        this.self = self;
        this.topology = topology;
        this.atStart = topology;
        this.vouchers = new Vouchers(self, topology);
        this.incarnations = incarnations;
        this.configured = configured;
        this.store = store;
        this.entropy = entropy;
        this.whenBehind = whenBehind;
        this.readGate = readGate;
        updateGate();
    }

    /**
     * Publishes the incarnations. Call this once, before this node responds to any request.
     *
     * @param lostRecords whether recovery had to leave records out
     */
    public Future<Void> start(boolean lostRecords) {
        store.publish(incarnations);
        if (lostRecords) {
            return behind(incarnations.own());
        }
        decide();
        return Future.succeededFuture();
    }

    public Incarnations incarnations() {
        return incarnations;
    }

    /**
     * Whether this node knows the state of its data: either other nodes have confirmed that it holds what it should, or
     * it knows that it does not.
     */
    public boolean isConfirmed() {
        return confirmed && !incarnations.isQuarantined();
    }

    /**
     * Whether every member has been heard from since this start. Until then, some member may still know that this
     * node's files are old.
     */
    public boolean hasHeardAll() {
        return heardAll;
    }

    /**
     * Enables the check of old files. Files that turn out to be old then keep this node unconfirmed until the listener
     * calls {@link #endQuarantine}.
     */
    public void onQuarantine(Runnable listener) {
        whenQuarantined = listener;
    }

    /** Enables the check for a node that rejoins. Even files that were new at this start can be old by then. */
    public void onRejoin(Runnable listener) {
        whenRejoined = listener;
    }

    /**
     * Makes this node allow for members that have missed purges; see {@link Vouchers}. Requires {@link #onQuarantine}.
     *
     * @param currentRing supplies the ring of the current member list
     */
    public void expectSkippedMembers(Supplier<Ring> currentRing) {
        ring = currentRing;
    }

    /**
     * Keeps members that never knew this node from confirming it before the others have had time to respond. A member on
     * an empty disk would otherwise take records from old files just before they are recognized.
     */
    public void awaitFirstResponses(Future<?> timeIsUp) {
        awaitsFirstResponses = true;
        timeIsUp.onComplete(ended -> {
            awaitsFirstResponses = false;
            decide();
        });
    }

    /**
     * Notes the digest of another node's member list, and the levels that it states. This method must be cheap, because
     * it runs for every response.
     */
    public void hearList(String node, String digest, String levels) {
        if (ring != null && awaitsVouchers()) {
            vouchers.hear(node, digest, SpokenLevels.parse(levels).requires() >= Level.INDEPENDENT_RANGES.number());
            decide();
        }
    }

    private boolean awaitsVouchers() {
        return !confirmed || quarantineIsPrecaution;
    }

    /** Completes when this member list may replace the one on disk. Fails if a doubt about the files cannot be saved. */
    Future<Void> beforeSaving(Topology next) {
        rejoin = rejoinBy(next);
        if (rejoin != null) {
            unsaved = true;
            return requireSaved();
        }
        if (ring == null || isConfirmed() || vouchers.hasSameReplicas(next)) {
            return Future.succeededFuture();
        }
        if (!incarnations.isQuarantined() && !listIsLater) {
            if (vouchers.formMajority(next)) {
                return Future.succeededFuture();
            }
            listIsLater = true;
            unsaved = true;
        }
        return requireSaved();
    }

    /**
     * Completes when the disk may say that this node uses the next level. The check of old files goes by the level that they
     * used, which a later start could not tell otherwise. The data directory already requires the next level, so no build
     * below level 7 reads the note.
     */
    Future<Void> beforeUsing(int present, int next) {
        if (isConfirmed() || next < Level.INDEPENDENT_RANGES.number()) {
            return Future.succeededFuture();
        }
        if (incarnations.uncheckedLevel() == 0) {
            incarnations = incarnations.withUncheckedLevel(present);
            unsaved = true;
        }
        return requireSaved();
    }

    /** Returns null unless the list takes this node back with files that may hold purged values. */
    private Rejoin rejoinBy(Topology next) {
        Rejoin change = new Rejoin(self, topology, next);
        boolean mayHoldOldValues = whenQuarantined != null || topology.knows(self);
        return whenRejoined != null && mayHoldOldValues && change.bringsOldFiles() ? change : null;
    }

    private Future<Void> requireSaved() {
        return flush().compose(
                        done -> saveFailure == null ? Future.succeededFuture() : Future.failedFuture(saveFailure));
    }

    public void endQuarantine() {
        listIsLater = false;
        quarantineIsPrecaution = false;
        keep(incarnations.withQuarantine(false));
        updateGate();
    }

    private void updateGate() {
        if (isConfirmed()) {
            readGate.confirmed();
        } else {
            readGate.unconfirmed();
            readGate.vouchedFor(
                    incarnations.isQuarantined() && !quarantineIsPrecaution ? KeyRanges.NONE : vouchers.sharedRanges());
        }
    }

    /**
     * Advances this node's incarnation, and yields whether that succeeded. Other nodes learn of the advance only once
     * it is on disk, so a crash does not look like a loss of data.
     */
    public Future<Boolean> advance() {
        Incarnation before = incarnations.own();
        advanceDue = true;
        return keep(incarnations)
                .map(saved ->
                        incarnations.own().follows(before) && incarnations.own().isSameStart(before));
    }

    /** Completes when the other nodes' advances are on disk, or saving them has failed. */
    public Future<Void> flush() {
        return unsaved ? keep(incarnations) : saved;
    }

    /**
     * Whether this node may keep using its storage's actor, because the actor has lost no dot or is new since this
     * start. Until then, a write must renew the actor.
     */
    public boolean isActorSettled() {
        return actorSettled;
    }

    /** Notes that storage will take a new actor before it mints again. */
    public void actorRenewed() {
        actorSettled = true;
    }

    /**
     * Whether this node has ever heard from another node, or does not need to. Otherwise it relies on its
     * configuration, and its disk may have been replaced. Members may have joined since, and now replicate keys that
     * this node considers its own.
     */
    public boolean isAcquainted() {
        return confirmed || incarnations.knowAnybody();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        topology = after;
        if (rejoin != null) {
            quarantineIsPrecaution = false;
            keep(rejoin.mark(incarnations, configured.n()));
            rejoin = null;
            updateGate();
            whenRejoined.run();
        }
        decide();
    }

    /**
     * Whether the incarnations stated in a call must be passed to {@link #hear}. Once everything is decided, calls that
     * state nothing new can be skipped. This method must be cheap, because it runs for every call.
     */
    public boolean isNews(String node, String incarnation, String knows) {
        return !confirmed || !actorSettled || !heardAll || !incarnations.agree(node, incarnation, knows);
    }

    /**
     * Processes the incarnations that another node stated in a call.
     *
     * @param incarnation that node's own incarnation; null if not stated
     * @param knows the incarnation that it remembers of this node; null if none
     * @return completes when everything new is on disk, or saving it has failed. Never fails
     */
    public Future<Void> hear(String node, String incarnation, String knows) {
        Future<Void> remembered = saved;
        Incarnation theirs = parsed(incarnation);
        if (theirs != null) {
            Incarnations more = incarnations.heard(node, theirs);
            Incarnation before = parsed(incarnations.knownText(node));
            if (before != null && theirs.isSameStart(before)) {
                // Busy members advance every few seconds, and no request should wait for the disk because of that.
                unsaved |= theirs.follows(before);
                incarnations = more;
                store.publish(more);
            } else if (!more.equals(incarnations)) {
                remembered = keep(more);
                store.heardOfStart(node);
            }
        }
        if (!heardAll) {
            heard.add(node);
        }
        Incarnation ours = parsed(knows);
        if (ours != null && incarnations.isBehind(ours)) {
            return rolledBack(ours);
        }
        boolean knewEarlier = ours != null
                && incarnations.own().follows(ours)
                && !incarnations.own().isSameStart(ours);
        if (!actorSettled) {
            if (knewEarlier || knows == null) {
                witnesses.add(node);
            } else if (incarnations.own().equals(ours)) {
                informed.add(node);
            }
        }
        if (knewEarlier) {
            vouchers.add(node);
        } else if (!confirmed && !vouchers.contains(node)) {
            strangers.add(node);
            if (!atStart.isNode(node) && beginQuarantine()) {
                quarantineIsPrecaution = true;
                remembered = keep(incarnations);
                whenQuarantined.run();
            }
        }
        decide();
        return remembered;
    }

    /**
     * Confirms the node if enough members have vouched for it, and otherwise serves the ranges that they cover. The files
     * are checked as a precaution in two cases. If a majority has responded but cannot vouch, the remaining members may be
     * down for long. If replicas have changed, a fellow replica's word covers no range.
     */
    private void countVouchers() {
        if (ring == null) {
            vouchedFor();
            return;
        }
        long vouched = vouchers.count(topology, ring.get());
        if (vouchers.coverAllKeys(topology)) {
            vouchedFor();
            return;
        }
        long responded = vouched + strangers.stream().filter(topology::isMember).count();
        boolean hasMajority = responded >= Vouchers.needed(topology.members().size());
        if (!confirmed && vouched > 0 && (hasMajority || !vouchers.hasOnlyGrown(topology))) {
            if (beginQuarantine()) {
                quarantineIsPrecaution = true;
                keep(incarnations);
                whenQuarantined.run();
            }
            confirm();
        }
        updateGate();
    }

    private void vouchedFor() {
        confirm();
        if (quarantineIsPrecaution) {
            endQuarantine();
        }
    }

    private static Incarnation parsed(String text) {
        if (text == null) {
            return null;
        }
        try {
            return Incarnation.parse(text);
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }

    private Future<Void> rolledBack(Incarnation known) {
        quarantineIsPrecaution = false;
        boolean begins = beginQuarantine();
        updateGate();
        Future<Void> kept = behind(known);
        if (begins) {
            whenQuarantined.run();
        }
        return kept;
    }

    /** Marks the files for a check if checks are enabled and none is running. Returns whether it did. */
    private boolean beginQuarantine() {
        if (whenQuarantined == null || incarnations.isQuarantined()) {
            return false;
        }
        incarnations = incarnations.withQuarantine(true);
        updateGate();
        return true;
    }

    private Future<Void> behind(Incarnation known) {
        Incarnations renewed = incarnations.renewed(known, entropy);
        incarnations = renewed;
        actorRenewed();
        store.publish(renewed);
        whenBehind.accept(known);
        lossUnsaved = true;
        Future<Void> kept = keep(renewed);
        confirm();
        return kept;
    }

    private void decide() {
        if (!heardAll && topology.memberIds().stream().allMatch(id -> id.equals(self) || heard.contains(id))) {
            heardAll = true;
            heard.clear();
        }
        if (!actorSettled
                && topology.members().stream()
                        .map(Member::id)
                        .allMatch(id -> id.equals(self) || (witnesses.contains(id) && informed.contains(id)))) {
            actorSettled = true;
        }
        if (awaitsVouchers() && !vouchers.isEmpty()) {
            countVouchers();
        }
        if (!confirmed && (heardAll || !awaitsFirstResponses)) {
            confirmIfEnough();
        }
    }

    private void confirmIfEnough() {
        long others = topology.members().stream()
                .filter(member -> !member.id().equals(self))
                .count();
        int w = topology.layout().quorumOr(configured).w();
        // A node without ranges hears from each range's possible holders before it serves that range, so a lost zone
        // need not block it. That remains true if its first ranges arrive before it has heard from enough members.
        // A joining node has no ranges either.
        hasHeldNothing |= readGate.holdsNothing();
        long mayMiss = hasHeldNothing || topology.hasApplied(self) ? Math.max(w - 1, (others - 1) / 2) : w - 1;
        // All other members except as many as a write may miss, and more than can have lost their disks together with
        // this node.
        long enough = Math.min(others, Math.max(1, Math.max(w - 1, others - mayMiss)));
        if (strangers.stream().filter(topology::isMember).count() >= enough) {
            confirm();
        }
    }

    private void confirm() {
        if (!confirmed) {
            confirmed = true;
            strangers.clear();
            if (listIsLater && !incarnations.isQuarantined()) {
                listIsLater = false;
                keep(incarnations);
            }
            updateGate();
        }
    }

    private Future<Void> keep(Incarnations changed) {
        incarnations = changed;
        store.publish(changed);
        if (saving) {
            if (nextSave == null) {
                nextSave = Promise.promise();
            }
            saved = nextSave.future();
        } else {
            Promise<Void> promise = Promise.promise();
            saved = promise.future();
            save(promise);
        }
        return saved;
    }

    /** Retries saving a loss that could not be written to disk. Call this periodically. */
    public void saveLossAgain() {
        if (lossUnsaved && !saving) {
            keep(incarnations);
        }
    }

    /**
     * Saves a loss first and the new incarnation second, because in the other order a crash in between would hide the
     * loss. A failing disk blocks no caller: whatever is not saved now will be reported again after the next start.
     */
    private void save(Promise<Void> promise) {
        saving = true;
        if (isConfirmed()) {
            incarnations = incarnations.withUncheckedLevel(0);
        }
        Incarnations due = (advanceDue ? incarnations.advanced() : incarnations)
                .withQuarantine(incarnations.isQuarantined() || listIsLater);
        Incarnations changed = rejoin == null ? due : rejoin.mark(due, configured.n());
        advanceDue = false;
        unsaved = false;
        boolean withLoss = lossUnsaved;
        lossUnsaved = false;
        Future<Void> before = withLoss ? store.saveLoss() : Future.succeededFuture();
        before.compose(kept -> store.save(changed)).onComplete(done -> {
            saving = false;
            saveFailure = done.cause();
            lossUnsaved |= withLoss && done.failed();
            unsaved |= done.failed();
            if (done.succeeded() && changed.own().follows(incarnations.own())) {
                incarnations = incarnations.advanced();
                store.publish(incarnations);
            }
            promise.complete();
            if (nextSave != null) {
                Promise<Void> next = nextSave;
                nextSave = null;
                save(next);
            }
        });
    }
}
