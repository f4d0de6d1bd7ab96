package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Acceptor;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Needed;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;

/**
 * What one request without an id, or one batch of such adds, wants of a key through all its rounds, and what each of them writes. Pure.
 *
 * <p>Some writes are made from the value that a round finds: a sum, a take, a new or a kept expiry. If a retry finds another value, the
 * write is outdated. That round writes what it found, after which the write can never take effect, and the request may begin anew.
 */
final class Proposal implements Change {
    /** Null for a read, and for adds. */
    private final WriteRequest request;

    private final AddBatch adds;
    /** Of adds, null until it is known which of them writes last. */
    private Dot dot;
    /** Until when the copies of a plain write may show themselves that was sent before its rounds; else 0. */
    private final long sentUntilMillis;
    /** Made once: a dot names one value, with one end. */
    private Sibling own;
    /** The value that stood when {@link #own} was made; null for none. */
    private Sibling base;

    private Proposal(WriteRequest request, AddBatch adds, Dot dot, Sibling sent) {
        this.request = request;
        this.adds = adds;
        this.dot = dot;
        this.own = sent;
        this.sentUntilMillis = sent == null ? 0 : Needed.until(sent.expiresMillis(), sent.timestamp());
    }

    /** Of a read, which changes nothing. */
    static Proposal unchanged() {
        return new Proposal(null, null, null, null);
    }

    /** Of a write that no replica has seen yet. */
    static Proposal of(WriteRequest request, Dot fresh) {
        return new Proposal(request, null, fresh, null);
    }

    /** Of adds that no replica has seen yet. */
    static Proposal ofAdds(AddBatch adds) {
        return new Proposal(null, adds, null, null);
    }

    /** Of a plain write that some replicas hold, and that others refused because the key is reserved. */
    static Proposal ofSent(WriteRequest request, Sibling sent) {
        return new Proposal(request, null, sent.dot(), sent);
    }

    @Override
    public boolean changes(Sibling last) {
        Sibling value = Effects.valueOf(last);
        if (isMadeFromBase()) {
            return isBase(value);
        }
        return adds != null ? adds.changes(value) : request != null && request.changes(value);
    }

    private boolean isMadeFromBase() {
        return own != null && (adds != null || request.dependsOnValue());
    }

    private boolean isBase(Sibling value) {
        return value == null ? base == null : (base != null && value.dot().equals(base.dot()));
    }

    /** Whether the request has to begin anew, now that a majority holds this state. Its write has not taken effect, and never will. */
    boolean isOutdatedIn(Versioned decided) {
        return isMadeFromBase() && !standsIn(decided);
    }

    /** What the client is shown of a state in which its write stands: a take shows the value that it deleted. */
    Versioned shown(Versioned decided) {
        return request.isTake() ? decided.afterRound(decided.maxTimestamp(), base) : decided;
    }

    @Override
    public void waitFor(Waits.Cause cause) {
        if (adds != null) {
            adds.waitFor(cause);
        } else if (request != null) {
            request.waits().waitFor(cause);
        }
    }

    @Override
    public boolean mayBeWritten() {
        return own != null;
    }

    @Override
    public boolean standsIn(Versioned state) {
        return state.last() != null && state.last().dot().equals(dot);
    }

    /** @throws KvorumException OUTCOME_UNKNOWN when an earlier attempt may have taken effect, and has been replaced since */
    @Override
    public Versioned next(Versioned found, HybridTimestamp round, long nowMillis, long floorMillis) {
        Sibling last = found.shownAt(nowMillis).last();
        if (standsIn(found)) {
            return found.afterRound(round, last);
        }
        if (mayBeWritten() && found.context().covers(dot)) {
            throw crossed();
        }
        if (mayBeWritten() && Acceptor.isBelowFloor(own.timestamp(), floorMillis)) {
            throw crossed();
        }
        if (changes(last)) {
            requireWanted();
            return found.afterRound(round, own(last, round, nowMillis));
        }
        return found.afterRound(round, last == null ? new Sibling(Dot.NONE, round, null) : last);
    }

    @Override
    public long plainUntilMillis(Versioned found) {
        return Math.max(sentUntilMillis, ReservedKeys.plainUntilMillis(found));
    }

    /** The state that a write without a condition would have made in this round, had not a later one replaced it at once. */
    Versioned replacedAt(HybridTimestamp round, long nowMillis) {
        return Versioned.empty().afterRound(round, own(null, round, nowMillis));
    }

    private Sibling own(Sibling last, HybridTimestamp round, long nowMillis) {
        if (own == null) {
            base = Effects.valueOf(last);
            own = adds != null
                    ? adds.propose(base, round, nowMillis)
                    : Effects.written(request, base, dot, round, nowMillis);
            dot = own.dot();
        }
        return own;
    }

    /** Each round gives the write a later timestamp, with which it could undo what its caller has written since. */
    private void requireWanted() {
        String abandoned = request == null ? null : request.abandonment().reason();
        if (abandoned != null && mayBeWritten()) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN, abandoned + ". The write may or may not have been applied");
        }
        if (abandoned != null) {
            request.abandonment().check();
        }
    }

    private static KvorumException crossed() {
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                "This write overlapped with another write to the same key, and may or may not have been applied. Read the key"
                        + " before you retry");
    }
}
