package io.kvorum.replication.members;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.port.Entropy;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds out whether this node's disk was replaced or rolled back, by what the others remember of it, and remembers for them. Used on
 * the coordinator's event loop.
 */
public final class IncarnationMonitor implements TopologyListener {
    private final String self;
    private final QuorumSpec configured;
    private final Store store;
    private final Entropy entropy;
    private final Consumer<Incarnation> whenBehind;
    private final ReadGate readGate;
    private final Set<String> strangers = new TreeSet<>();
    /** Members that have told what they knew of this node before this start, and knew nothing that it has forgotten. */
    private final Set<String> witnesses = new TreeSet<>();
    /** Members that know of this start. */
    private final Set<String> informed = new TreeSet<>();

    /** Nodes that know how far this start has advanced. */
    private final Set<String> upToDate = new TreeSet<>();

    /** The members when this node started, as far as its disk knew. */
    private final Topology atStart;

    /** Nodes that have told what they know of this one, until all members have. */
    private final Set<String> heard = new TreeSet<>();

    private boolean heardAll;

    /** Whether the files are checked only because the node that spoke first has joined since, and cannot know them. */
    private boolean quarantineIsPrecaution;

    /** Null if this node's files cannot hold purged values. */
    private Runnable whenQuarantined;

    private boolean advanceDue;

    /** Whether the disk lacks something of {@link #incarnations}. */
    private boolean unsaved;

    private Topology topology;
    private Incarnations incarnations;
    private boolean confirmed;
    private boolean actorSettled;
    private boolean lossUnsaved;
    private boolean saving;
    private Promise<Void> nextSave;
    private Future<Void> saved = Future.succeededFuture();

    /** Keeps the lives across restarts, and shows them to those who answer calls. */
    public interface Store {
        /** Completes when they are on disk. */
        Future<Void> save(Incarnations incarnations);

        /** Completes when it is on disk which data this node lacks. */
        Future<Void> saveLoss();

        /** These are in force; called before they are on disk. */
        void publish(Incarnations incarnations);

        /** Another node has started again, or is heard of for the first time. */
        void heardOfStart(String node);
    }

    /**
     * @param incarnations as they are on disk, this start included
     * @param configured N, W and R until a move changes them
     * @param readGate closed until this node holds what it should, or knows that it does not
     * @param whenBehind data were lost, for others remember this life; renews the actor, and asks for what is missing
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
        this.incarnations = incarnations;
        this.configured = configured;
        this.store = store;
        this.entropy = entropy;
        this.whenBehind = whenBehind;
        this.readGate = readGate;
        updateGate();
    }

    /**
     * Shows the lives; to be called once, before this node answers anybody.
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

    /** Whether somebody has seen that this node holds what it should, or it knows that it does not. */
    public boolean isConfirmed() {
        return confirmed && !incarnations.isQuarantined();
    }

    /** Whether every member has been heard since this start. Before that, one of them may still know that this node's files are old. */
    public boolean hasHeardAll() {
        return heardAll;
    }

    /** From now on, files that turn out to be old keep this node unconfirmed until the listener calls {@link #endQuarantine}. */
    public void onQuarantine(Runnable listener) {
        whenQuarantined = listener;
    }

    public void endQuarantine() {
        quarantineIsPrecaution = false;
        keep(incarnations.withQuarantine(false));
        updateGate();
    }

    private void updateGate() {
        if (isConfirmed()) {
            readGate.confirmed();
        } else {
            readGate.unconfirmed();
        }
    }

    /** Advances this node's incarnation, and yields whether it did. Others hear of it only once it is on disk, so a crash is no loss. */
    public Future<Boolean> advance() {
        Incarnation before = incarnations.own();
        advanceDue = true;
        return keep(incarnations)
                .map(saved ->
                        incarnations.own().follows(before) && incarnations.own().isSameStart(before));
    }

    /** Whether every member knows how far this node's incarnation has advanced. */
    public boolean isKnownToAll() {
        return topology.memberIds().stream().allMatch(id -> id.equals(self) || upToDate.contains(id));
    }

    /** Completes when it is on disk how far the others have advanced, as far as the disk takes it. */
    public Future<Void> flush() {
        return unsaved ? keep(incarnations) : saved;
    }

    /**
     * Whether this node may go on under its storage's actor: no dot of it was forgotten, or it is new with this start.
     * Before that, a write must renew it.
     */
    public boolean isActorSettled() {
        return actorSettled;
    }

    /** Storage takes a new actor before it mints again. */
    public void actorRenewed() {
        actorSettled = true;
    }

    /**
     * Whether this node has ever heard from another one, or needs nobody. One that has not goes by the configuration, on a
     * disk that may have been replaced: members may have come since, and be the replicas now of what it takes for its own.
     */
    public boolean isAcquainted() {
        return confirmed || incarnations.knowAnybody();
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        topology = after;
        decide();
    }

    /**
     * Whether what a call told of lives must be heard ({@link #hear}). Cheap, for it is asked with every call: once all is
     * decided, what says nothing new need not.
     */
    public boolean isNews(String node, String incarnation, String knows) {
        return !confirmed
                || !actorSettled
                || !heardAll
                || !incarnations.agree(node, incarnation, knows)
                || !upToDate.contains(node);
    }

    /**
     * Another node told of lives.
     *
     * @param incarnation what it says of itself, null when nothing
     * @param knows what it knows of this node, null when nothing
     * @return completes, and never fails, when all that is new is on disk, as far as the disk takes it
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
        if (incarnations.own().equals(ours)) {
            upToDate.add(node);
        } else {
            upToDate.remove(node);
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
            vouchedFor();
        } else if (!confirmed) {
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
        Future<Void> kept = behind(known);
        if (begins) {
            whenQuarantined.run();
        }
        return kept;
    }

    /** Says whether the files need a check that is not under way yet. */
    private boolean beginQuarantine() {
        if (whenQuarantined == null || incarnations.isQuarantined()) {
            return false;
        }
        incarnations = incarnations.withQuarantine(true);
        updateGate();
        return true;
    }

    private Future<Void> behind(Incarnation known) {
        upToDate.clear();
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
        if (!confirmed) {
            confirmIfEnough();
        }
    }

    private void confirmIfEnough() {
        long others = topology.members().stream()
                .filter(member -> !member.id().equals(self))
                .count();
        int w = topology.layout().quorumOr(configured).w();
        // A node that holds no range yet hears from the possible holders of each before it answers for that, so a lost
        // zone need not stop it.
        long mayMiss = readGate.holdsNothing() ? Math.max(w - 1, (others - 1) / 2) : w - 1;
        // All but those that a write may miss, and more than can have lost their disks together with this node.
        long enough = Math.min(others, Math.max(1, Math.max(w - 1, others - mayMiss)));
        if (strangers.stream().filter(topology::isMember).count() >= enough) {
            confirm();
        }
    }

    private void confirm() {
        if (!confirmed) {
            confirmed = true;
            strangers.clear();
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

    /** To be called now and then: a loss that the disk did not take is tried again. */
    public void saveLossAgain() {
        if (lossUnsaved && !saving) {
            keep(incarnations);
        }
    }

    /**
     * First what was lost, then the new life: in the other order a stop in between would hide the loss. A disk that takes
     * nothing keeps nobody waiting: what is not remembered now is told again after the next start.
     */
    private void save(Promise<Void> promise) {
        saving = true;
        Incarnations changed = advanceDue ? incarnations.advanced() : incarnations;
        advanceDue = false;
        unsaved = false;
        boolean withLoss = lossUnsaved;
        lossUnsaved = false;
        Future<Void> before = withLoss ? store.saveLoss() : Future.succeededFuture();
        before.compose(kept -> store.save(changed)).onComplete(done -> {
            saving = false;
            lossUnsaved |= withLoss && done.failed();
            unsaved |= done.failed();
            if (done.succeeded() && changed.own().follows(incarnations.own())) {
                incarnations = incarnations.advanced();
                upToDate.clear();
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
