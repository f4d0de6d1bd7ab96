package io.kvorum.replication.transfer;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.trust.Duty;
import io.kvorum.replication.trust.FileTrust;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import java.util.Optional;

/**
 * Keeps a node from serving reads of key ranges that it is still receiving. Its "not found" would otherwise count
 * toward a quorum in place of a replica that has the key. The gate also enforces the table in {@link Duty}.
 * Only the coordinator's event loop closes and opens the gate, but any thread may query it.
 */
public final class ReadGate {
    /** A placeholder for the settled epoch of a node that has lost its data. */
    static final long NEVER = -1;

    private final String self;

    private volatile State state =
            new State(null, null, NEVER, SkippedEpochs.NOTHING, new FileTrust.Confirmed(), KeyRanges.NONE);
    private volatile boolean trustsLeavers;
    private volatile boolean guardsSiblings;
    private volatile KeyRanges accepted = KeyRanges.ALL;

    private long generation;

    /**
     * The gate's state. It is replaced as a whole, because a reader of separate fields could see a combination that
     * never existed.
     *
     * @param among the nodes of the ring under which this node held its keys before it began to receive; null if
     *     {@code held} is null
     * @param held the keys that this node is known to hold; null if it holds all that it should
     * @param settled while this node lacks keys, the last epoch at which it held them all
     * @param passedOver the epochs whose keys this node may never have received
     * @param vouched the keys that this node serves while it is not confirmed
     */
    private record State(
            RingMembers among,
            KeyRanges held,
            long settled,
            SkippedEpochs passedOver,
            FileTrust trust,
            KeyRanges vouched) {
        boolean allows(Duty duty, String key) {
            Duty.Extent extent = duty.extentIn(trust);
            return extent == Duty.Extent.ALL || (extent == Duty.Extent.VOUCHED && vouched.contains(key));
        }

        State holding(RingMembers nowAmong, KeyRanges nowHeld, long nowSettled) {
            return new State(nowAmong, nowHeld, nowSettled, passedOver, trust, vouched);
        }
    }

    /**
     * The keys that this node serves.
     *
     * @param among see {@link io.kvorum.replication.KeysResponse}
     * @param ranges null if the node holds all that it should
     * @param generation increases whenever the node may have begun to serve more keys than before
     */
    public record Held(RingMembers among, KeyRanges ranges, long generation) {}

    public ReadGate(String self) {
        this.self = self;
    }

    /**
     * Restricts reads to the keys that this node replicates on the given ring.
     *
     * @param settled the epoch of the last topology under which this node held all its keys, or {@link #NEVER}
     */
    void close(Ring heldRing, long settled) {
        generation += state.held == null ? 0 : 1;
        state = state.holding(heldRing.members(), heldRing.rangesOf(self), settled);
    }

    void open() {
        generation += state.held == null ? 0 : 1;
        state = state.holding(null, null, NEVER);
    }

    /** Also allows reads of the given ranges, while other ranges are still being received. */
    void open(KeyRanges received) {
        if (state.held != null && !received.minus(state.held).isEmpty()) {
            generation++;
            state = state.holding(state.among, state.held.plus(received), state.settled);
        }
    }

    /** Notes that a switch has given this node more keys, which it already holds. */
    void gained() {
        generation++;
    }

    void trustLeavers(boolean trusts) {
        trustsLeavers = trusts;
    }

    /**
     * Whether a switch has just removed nodes whose requests may still be in flight. Meanwhile, their old records are
     * accepted and nothing is purged.
     */
    public boolean trustsLeavers() {
        return trustsLeavers;
    }

    /** Notes that this node keeps siblings, and that its files may hold siblings that the other nodes have purged. */
    public void guardSiblings() {
        guardsSiblings = true;
    }

    /**
     * Why this node must not write a key that has values; empty if it may. The written record would carry those values
     * to other nodes unchecked.
     */
    public Optional<KvorumException> writeRefusal(String key) {
        return guardsSiblings && !state.allows(Duty.WRITE_SIBLINGS, key)
                ? Optional.of(new KvorumException(
                        FailureCode.NOT_READY,
                        "Node " + self + " may have started with outdated data, and has yet to check for keys that"
                                + " were deleted while it was offline. Use another node"))
                : Optional.empty();
    }

    /** Restricts the keys of which other nodes may store copies here, because purges of the rest do not ask this node. */
    public void acceptOnly(KeyRanges ranges) {
        accepted = ranges.equals(KeyRanges.ALL) ? KeyRanges.ALL : ranges;
    }

    /** Why another node must not store a copy of the key here; empty if it may. */
    @SuppressWarnings("ReferenceEquality") // saves hashing the key on a node that replicates all keys
    public Optional<KvorumException> copyRefusal(String key) {
        KeyRanges ranges = accepted;
        return ranges == KeyRanges.ALL || ranges.contains(key)
                ? Optional.empty()
                : Optional.of(new KvorumException(
                        FailureCode.INVALID_REQUEST, "Node " + self + " is not a replica of this key"));
    }

    /** Whether this node is receiving all its keys, and has none of them yet. */
    public boolean holdsNothing() {
        return KeyRanges.NONE.equals(state.held);
    }

    /** Adds to the epochs that this node has skipped. */
    void passOver(SkippedEpochs epochs) {
        state = new State(
                state.among, state.held, state.settled, state.passedOver.with(epochs), state.trust, state.vouched);
    }

    /** Blocks all reads until {@link #trust} is called. */
    public void unconfirmed() {
        trust(FileTrust.atStart(false), KeyRanges.NONE);
    }

    /** Sets how far this node trusts its files, and which ranges other replicas have vouched for. */
    public void trust(FileTrust trust, KeyRanges vouched) {
        KeyRanges served = state.vouched;
        if (trust.isConfirmed()) {
            generation += isConfirmed() || served.isEmpty() ? 0 : 1;
        } else {
            served = Duty.READ.extentIn(trust) == Duty.Extent.NONE ? KeyRanges.NONE : vouched;
            generation += served.equals(state.vouched) ? 0 : 1;
        }
        state = new State(state.among, state.held, state.settled, state.passedOver, trust, served);
    }

    /** Whether this node trusts its files enough to perform the duty for all keys. */
    public boolean allows(Duty duty) {
        return duty.extentIn(state.trust) == Duty.Extent.ALL;
    }

    /** Whether this node trusts its files enough to serve reads of at least some keys. */
    public boolean servesAnyKey() {
        State now = state;
        return now.trust.isConfirmed() || !now.vouched.isEmpty();
    }

    /** Whether reads of at least some keys are refused. */
    public boolean isClosed() {
        State now = state;
        return now.held != null || !now.trust.isConfirmed();
    }

    /** Whether it has been determined if this node still holds what it once acknowledged. */
    public boolean isConfirmed() {
        return state.trust.isConfirmed();
    }

    /** How completely this node holds the keys that changes of the member list up to the given epoch assigned to it. */
    public TransferPage.State stateSince(long epoch) {
        State now = state;
        if (now.held != null && now.settled < epoch) {
            return now.settled == NEVER ? TransferPage.State.RECEIVING : TransferPage.State.GAINING;
        }
        return now.passedOver.contains(epoch) ? TransferPage.State.PASSED_OVER : TransferPage.State.WHOLE;
    }

    /** Why this node's record of the key must not count toward a quorum read; empty if it may. */
    public Optional<KvorumException> refusal(String key) {
        State now = state;
        if (!now.allows(Duty.READ, key)) {
            return Optional.of(unconfirmedRefusal());
        }
        if (now.held == null || now.held.contains(key)) {
            return Optional.empty();
        }
        return Optional.of(
                new KvorumException(FailureCode.NOT_READY, "Node " + self + " is still receiving this key range"));
    }

    /**
     * The keys that this node serves. Call this on the coordinator's event loop.
     *
     * @throws KvorumException NOT_READY while the node may serve no reads at all
     */
    public Held held() {
        State now = state;
        if (now.trust.isConfirmed()) {
            return new Held(now.among, now.held, generation);
        }
        if (now.vouched.isEmpty()) {
            throw unconfirmedRefusal();
        }
        return new Held(RingMembers.NONE, now.held == null ? now.vouched : now.vouched.within(now.held), generation);
    }

    private KvorumException unconfirmedRefusal() {
        return new KvorumException(
                FailureCode.NOT_READY,
                "Node " + self
                        + " has just started and cannot serve reads until other members verify its data."
                        + " Make sure that the other replicas of its keys, or most of the members, are running");
    }
}
