package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Acceptor;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Needed;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;

/** What one request wants of a key through all its rounds, and what each of them writes. Pure. */
final class Proposal {
    /** What a round writes that finds nothing and changes nothing. No actor has this name, and the dot never names a value. */
    private static final Dot NOTHING = new Dot("none", 1);

    private final WriteRequest request;
    private final Dot dot;
    /** Until when the copies of a plain write may show themselves that was sent before its rounds; else 0. */
    private final long sentUntilMillis;
    /** Made once: a dot names one value, with one end. */
    private Sibling own;
    /** The value whose end {@link #own} changes. */
    private Dot repeated;

    private Proposal(WriteRequest request, Dot dot, Sibling sent) {
        this.request = request;
        this.dot = dot;
        this.own = sent;
        this.sentUntilMillis = sent == null ? 0 : Needed.until(sent.expiresMillis(), sent.timestamp());
    }

    /** Of a read, which changes nothing. */
    static Proposal unchanged() {
        return new Proposal(null, null, null);
    }

    /** Of a write that no replica has seen yet. */
    static Proposal of(WriteRequest request, Dot fresh) {
        return new Proposal(request, fresh, null);
    }

    /** Of a plain write that some replicas hold, and that others refused because the key is reserved. */
    static Proposal ofSent(WriteRequest request, Sibling sent) {
        return new Proposal(request, sent.dot(), sent);
    }

    /** Whether the request changes a key whose last write is this; null when there is none. */
    boolean changes(Sibling last) {
        Sibling value = last == null || last.isTombstone() ? null : last;
        return request != null && request.holdsFor(value) && (value != null || !request.changesEnd());
    }

    /** Whether some replica may hold the write. */
    boolean mayBeWritten() {
        return own != null;
    }

    /** Whether the key's last write is that of this request. */
    boolean standsIn(Versioned state) {
        return state.last() != null && state.last().dot().equals(dot);
    }

    /**
     * What a round writes.
     *
     * @param found the join of what a majority held when it promised
     * @param floorMillis the highest promise floor of that majority
     * @throws KvorumException OUTCOME_UNKNOWN when an earlier attempt may have taken effect, and has been replaced since
     */
    Versioned next(Versioned found, HybridTimestamp round, long nowMillis, long floorMillis) {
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
            return found.afterRound(round, own(last, round, nowMillis));
        }
        return found.afterRound(round, last == null ? new Sibling(NOTHING, round, null) : last);
    }

    /** Until when a plain write of the key could show itself again: one that the round found, or this request's own first attempt. */
    long plainUntilMillis(Versioned found) {
        return Math.max(sentUntilMillis, ReservedKeys.plainUntilMillis(found));
    }

    /** The state that a write without a condition would have made in this round, had not a later one replaced it at once. */
    Versioned replacedAt(HybridTimestamp round, long nowMillis) {
        return Versioned.empty().afterRound(round, own(null, round, nowMillis));
    }

    private Sibling own(Sibling last, HybridTimestamp round, long nowMillis) {
        if (own == null) {
            repeated = request.changesEnd() ? last.dot() : null;
            Value value = repeated == null ? request.value() : last.value();
            Attributes beside = repeated == null ? request.attributes() : last.attributes();
            own = new Sibling(
                    dot,
                    round,
                    value,
                    request.expiry() == null ? beside : request.expiry().beside(beside, nowMillis));
        } else if (repeated != null && !repeated.equals(last.dot())) {
            throw crossed();
        }
        return own;
    }

    private static KvorumException crossed() {
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                "Another write of the key crossed this one, which may or may not have stood before it; read the key and decide anew");
    }
}
