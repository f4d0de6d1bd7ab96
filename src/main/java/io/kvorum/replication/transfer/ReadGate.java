package io.kvorum.replication.transfer;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;

/**
 * Keeps a node that is still receiving key ranges from answering reads of them: its "never heard of it" would count
 * against replicas that know better. Closed and opened on the coordinator's loop alone, asked from any thread.
 */
public final class ReadGate {
    /** Instead of an epoch: this node lost its data. */
    static final long NEVER = -1;

    private final String self;

    private volatile State state = new State(null, null, NEVER, SkippedEpochs.NOTHING, true);
    private volatile boolean trustsLeavers;
    private volatile boolean guardsSiblings;
    private long generation;

    /**
     * Replaced as a whole: a reader of one part after the other could see a gate that there never was.
     *
     * @param among the nodes of the ring by which this node held its keys before it began to receive; null with {@code held}
     * @param held the keys that this node is known to hold; null when it holds all that it should
     * @param settled epoch until which this node held all its keys, while it does not
     * @param passedOver epochs of which this node may never have received what they gave it
     * @param confirmed whether it is known if this node holds what it once acknowledged
     */
    private record State(
            RingMembers among, KeyRanges held, long settled, SkippedEpochs passedOver, boolean confirmed) {}

    /**
     * Which keys this node answers.
     *
     * @param among see {@link io.kvorum.replication.HeldKeys}
     * @param ranges null when the node holds all that it should
     * @param generation grows whenever the node may have come to answer more keys than before
     */
    public record Held(RingMembers among, KeyRanges ranges, long generation) {}

    public ReadGate(String self) {
        this.self = self;
    }

    /**
     * Only keys of which this node is a replica on this ring are answered.
     *
     * @param settled epoch of the last topology by which this node held all its keys, or {@link #NEVER}
     */
    void close(Ring heldRing, long settled) {
        generation += state.held == null ? 0 : 1;
        state = new State(heldRing.members(), heldRing.rangesOf(self), settled, state.passedOver, state.confirmed);
    }

    void open() {
        generation += state.held == null ? 0 : 1;
        state = new State(null, null, NEVER, state.passedOver, state.confirmed);
    }

    /** These keys are answered too, while others are still being received. */
    void open(KeyRanges received) {
        if (state.held != null && !received.minus(state.held).isEmpty()) {
            generation++;
            state = new State(state.among, state.held.plus(received), state.settled, state.passedOver, state.confirmed);
        }
    }

    /** A switch has given this node more keys, which it holds already. */
    void gained() {
        generation++;
    }

    void trustLeavers(boolean trusts) {
        trustsLeavers = trusts;
    }

    /** Whether a switch has just let nodes go, whose requests may still be under way. Their old records are taken, and none is purged. */
    public boolean trustsLeavers() {
        return trustsLeavers;
    }

    /** This node keeps siblings, and its files may hold some that the others have purged. */
    public void guardSiblings() {
        guardsSiblings = true;
    }

    /** Why this node must not write a key that has values, which the record would carry to other nodes unchecked; null when it may. */
    public KvorumException writeRefusal() {
        return guardsSiblings && !state.confirmed
                ? new KvorumException(
                        FailureCode.NOT_READY,
                        "Node " + self + " may have started with outdated data, and has yet to check for keys that"
                                + " were deleted while it was offline. Use another node")
                : null;
    }

    /** Whether this node is receiving all its keys, and has none of them yet. */
    public boolean holdsNothing() {
        return KeyRanges.NONE.equals(state.held);
    }

    /** These are added to what was passed over before. */
    void passOver(SkippedEpochs epochs) {
        state = new State(state.among, state.held, state.settled, state.passedOver.with(epochs), state.confirmed);
    }

    /** Nothing is answered before {@link #confirmed}. */
    public void unconfirmed() {
        state = new State(state.among, state.held, state.settled, state.passedOver, false);
    }

    /** It is known now whether this node holds what it once acknowledged. */
    public void confirmed() {
        state = new State(state.among, state.held, state.settled, state.passedOver, true);
    }

    /** Whether some keys are not answered. */
    public boolean isClosed() {
        State now = state;
        return now.held != null || !now.confirmed;
    }

    /** Whether it is known if this node holds what it once acknowledged. */
    public boolean isConfirmed() {
        return state.confirmed;
    }

    /** What this node has of the keys that the changes of the member list up to this epoch gave it. */
    public TransferPage.State stateSince(long epoch) {
        State now = state;
        if (now.held != null && now.settled < epoch) {
            return TransferPage.State.RECEIVING;
        }
        return now.passedOver.contains(epoch) ? TransferPage.State.PASSED_OVER : TransferPage.State.WHOLE;
    }

    /** Why this node's state of the key is no answer to a quorum read; null when it is one. */
    public KvorumException refusal(String key) {
        State now = state;
        if (!now.confirmed) {
            return unconfirmedRefusal();
        }
        if (now.held == null || now.held.contains(key)) {
            return null;
        }
        return new KvorumException(FailureCode.NOT_READY, "Node " + self + " is still receiving this key range");
    }

    /**
     * Which keys this node answers; to be asked on the coordinator's loop.
     *
     * @throws KvorumException NOT_READY while it may answer reads of no key
     */
    public Held held() {
        State now = state;
        if (!now.confirmed) {
            throw unconfirmedRefusal();
        }
        return new Held(now.among, now.held, generation);
    }

    private KvorumException unconfirmedRefusal() {
        return new KvorumException(
                FailureCode.NOT_READY,
                "Node " + self
                        + " has just started and cannot serve reads until another member verifies its data."
                        + " Make sure that at least one other member is running");
    }
}
